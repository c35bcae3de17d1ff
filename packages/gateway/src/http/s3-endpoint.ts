import { HoldfastError } from "@holdfast/base";

/** Where a gateway serves S3. */
export interface S3Listener {
  readonly port: number;
  readonly isSecure: boolean;
  /** The value of `--s3-public-url` without a trailing slash, or empty if it is not set. */
  readonly publicUrl: string;
}

/** Returns the endpoint URL for S3 clients, or "" if S3 is off. `webAppUrl` provides the default host name. */
export function s3EndpointOf(listener: S3Listener | undefined, webAppUrl: string): string {
  if (listener === undefined) return "";
  const { port, isSecure, publicUrl } = listener;
  return publicUrl || `${isSecure ? "https" : "http"}://${URL.parse(webAppUrl)?.hostname ?? "127.0.0.1"}:${port}`;
}

/** Checks `--s3-public-url`, and returns it as `S3Listener.publicUrl`. Errors: invalidArgument. */
export function parseS3PublicUrl(text: string): string {
  if (text === "") return "";
  const url = URL.parse(text);
  // A path is not allowed, because S3 clients sign it and treat its first segment as the bucket.
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin;
  throw new HoldfastError(
    "invalidArgument",
    `"${text}" is not a valid S3 URL. Nothing was started. Set --s3-public-url to a URL without a path, such as https://s3.example.org.`,
  );
}
