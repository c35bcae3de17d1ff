/**
 * The standard headers that are stored with an object, in addition to `x-amz-meta-*`. A read request can override a
 * stored value with the query parameter `response-NAME`.
 */
export const s3ContentHeaders: readonly string[] = [
  "cache-control",
  "content-disposition",
  "content-encoding",
  "content-language",
  "content-type",
  "expires",
];

/** As in an Amazon bucket that is not a website, this header is stored and returned, but redirects nothing. */
const redirectHeader = "x-amz-website-redirect-location";

/** Whether Holdfast stores a header with an object. The name must be in lower case. */
export function isStoredS3Header(name: string): boolean {
  return name.startsWith("x-amz-meta-") || s3ContentHeaders.includes(name) || name === redirectHeader;
}

/** The value of `x-amz-id-2` and `HostId`. It is constant, because the request id alone identifies a request. */
export const s3HostId = "holdfast";
