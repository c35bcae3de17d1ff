import { HoldfastError } from "@holdfast/base";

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

/** Checks `--s3-public-url`, and returns it as `S3Listener.publicUrl`. Errors: invalidArgument. */
export function parseS3PublicUrl(text: string): string {
  if (text === "") return "";
  const url = URL.parse(text);
  // Programs sign the path, and take its first segment for the bucket.
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin;
  throw new HoldfastError(
    "invalidArgument",
    `"${text}" is not an address for S3. Nothing was started; give one without a path, such as https://s3.example.org (--s3-public-url).`,
  );
}
