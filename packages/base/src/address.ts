/** Formats "host:port", with brackets around an IPv6 address. */
export function joinAddress(host: string, port: number): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** Splits "host:port" and removes the brackets from an IPv6 address. */
export function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(":");
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ""), port: Number(address.slice(colon + 1)) };
}

/** A mail server on this port always uses implicit TLS (RFC 8314). */
export const implicitTlsPort = 465;
