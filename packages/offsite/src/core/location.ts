import { HoldfastError } from "@holdfast/base";

export interface S3Location {
  readonly kind: "s3";
  readonly bucket: string;
  /** The folder within the bucket, without a slash at either end. It is empty for the whole bucket. */
  readonly prefix: string;
}

/** Where a target is. A directory's path may be relative to the current directory. */
export type Location = { readonly kind: "directory"; readonly path: string } | S3Location;

/** Returns whether the text names a bucket rather than a directory. It does not check that the rest is valid. */
export function isS3Location(text: string): boolean {
  return /^s3:/i.test(text);
}

/** Parses a directory's path or `s3://BUCKET/PREFIX`. Throws `invalidArgument`. */
export function parseLocation(text: string): Location {
  // The messages do not quote the text, because a URL may contain a password.
  if (!isS3Location(text)) {
    if (text !== "" && !text.includes("\0") && !/^[a-z][a-z\d+.-]+:\/\//i.test(text))
      return { kind: "directory", path: text };
    throw new HoldfastError(
      "invalidArgument",
      "A backup location must be a directory or have the form s3://BUCKET/PREFIX. Specify the URL of an S3 server separately, as its endpoint.",
    );
  }
  const [, bucket, rest = ""] = /^s3:\/\/([a-z\d][\w.-]{1,254})(?:\/(.*))?$/i.exec(text) ?? [];
  const folders = rest.split("/").filter((folder) => folder !== "");
  if (bucket === undefined || folders.some((folder) => /^\.\.?$|[\p{Cc}\p{Cs}]/u.test(folder)))
    throw new HoldfastError(
      "invalidArgument",
      'An S3 location must have the form s3://BUCKET/PREFIX, without a server name or credentials, and without "." or ".." as a folder.',
    );
  return { kind: "s3", bucket, prefix: folders.join("/") };
}

/** Returns the text that `parseLocation` turns into this location. */
export function formatLocation(location: Location): string {
  if (location.kind === "directory") return location.path;
  return `s3://${location.bucket}${location.prefix === "" ? "" : "/"}${location.prefix}`;
}
