import type { KeyObject } from "node:crypto";

/** Exports a private key as PKCS #8 in PEM. */
export function pemOfKey(key: KeyObject): string {
  return String(key.export({ format: "pem", type: "pkcs8" }));
}

/** Encodes DER bytes as PEM. */
export function pemOf(label: "CERTIFICATE" | "PRIVATE KEY" | "RETIRED SECRET", der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

/** Returns the first block with this label; undefined if there is none. */
export function pemBlock(text: string, label: "CERTIFICATE" | "PRIVATE KEY"): string | undefined {
  const [block] = new RegExp(`-----BEGIN ${label}-----[A-Za-z0-9+/=\\s]+-----END ${label}-----`).exec(text) ?? [];
  return block === undefined ? undefined : `${block}\n`;
}

/** Decodes a PEM block to DER. */
export function derOf(pem: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(Buffer.from(pem.replace(/-----[A-Z ]+-----|\s/g, ""), "base64"));
}
