import { HoldfastError } from "@holdfast/base";

export interface S3Location {
  readonly kind: "s3";
  readonly bucket: string;
  /** The folder within the bucket, without a slash at either end. It is empty for the whole bucket. */
  readonly prefix: string;
  /** These two take precedence over the values in `S3Access`. */
  readonly endpoint?: string;
  readonly region?: string;
}

/** Where a target is. A directory's path may be relative to the current directory. */
export type Location = { readonly kind: "directory"; readonly path: string } | S3Location;

/** Returns whether the text names a bucket rather than a directory. It does not check that the rest is valid. */
export function isS3Location(text: string): boolean {
  return /^s3:/i.test(text);
}

/**
 * Parses a directory's path, or `s3://BUCKET/PREFIX` with an optional `?endpoint=URL&region=REGION`. Nothing is
 * percent-decoded. Throws `invalidArgument`, and does not quote the text, because a URL may contain a password.
 */
export function parseLocation(text: string): Location {
  if (isS3Location(text)) return parseS3Location(text);
  if (text !== "" && !text.includes("\0") && !/^[a-z][a-z\d+.-]+:\/\//i.test(text))
    return { kind: "directory", path: text };
  throw new HoldfastError(
    "invalidArgument",
    "A backup location must be a directory or have the form s3://BUCKET/PREFIX. For a server other than Amazon S3, add ?endpoint=URL.",
  );
}

function parseS3Location(text: string): S3Location {
  const invalid = new HoldfastError(
    "invalidArgument",
    'An S3 location must have the form s3://BUCKET/PREFIX, optionally followed by ?endpoint=URL&region=REGION. It must not contain credentials, or a folder named "." or "..".',
  );
  const [, bucket, path = "", query] = /^s3:\/\/([a-z\d][\w.-]{1,254})(?:\/([^?]*))?(?:\?(.+))?$/i.exec(text) ?? [];
  const folders = path.split("/").filter((folder) => folder !== "");
  if (bucket === undefined || folders.some((folder) => /^\.\.?$|[\p{Cc}\p{Cs}]/u.test(folder))) throw invalid;
  let location: S3Location = { kind: "s3", bucket, prefix: folders.join("/") };
  for (const parameter of query?.split("&") ?? []) {
    const [, name, value] = /^(endpoint|region)=([^@\s]+)$/.exec(parameter) ?? [];
    if (name === undefined) throw invalid;
    location = { ...location, [name]: value };
  }
  return location;
}

/** Returns the text that `parseLocation` turns into this location. */
export function formatLocation(location: Location): string {
  if (location.kind === "directory") return location.path;
  const { bucket, prefix } = location;
  const query = (["endpoint", "region"] as const)
    .flatMap((name) => (location[name] === undefined ? [] : `${name}=${location[name]}`))
    .join("&");
  return `s3://${bucket}${prefix === "" ? "" : "/"}${prefix}${query === "" ? "" : "?"}${query}`;
}
