/** Where a gateway serves S3. */
export interface S3Listener {
  readonly port: number;
  readonly isSecure: boolean;
  /** `--s3-public-url`, without a slash at the end; empty = none. */
  readonly publicUrl: string;
}

/** The address to give to S3 clients; empty without S3. `driveAddress`: the URL at which their user reaches the page. */
export function s3EndpointOf(listener: S3Listener | undefined, driveAddress: string): string {
  if (listener === undefined) return "";
  const { port, isSecure, publicUrl } = listener;
  return publicUrl || `${isSecure ? "https" : "http"}://${URL.parse(driveAddress)?.hostname ?? "127.0.0.1"}:${port}`;
}
