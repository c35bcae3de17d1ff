import { contentTypeOf } from "./content-type.ts";

/**
 * Returns an object's stored headers as MinIO shows them in events and listings, always with a `content-type`. Each
 * character of a stored value is one byte, which is decoded as UTF-8.
 */
export function userMetadataOf(
  key: string,
  headers: readonly Readonly<Record<"name" | "value", string>>[],
): Readonly<Record<string, string>> {
  const metadata: Record<string, string> = { "content-type": defaultObjectTypeOf(key) };
  for (const { name, value } of headers)
    metadata[name.startsWith("x-amz-") ? capitalised(name) : name] = Buffer.from(value, "latin1").toString();
  return metadata;
}

/** Returns the content type of an S3 object that was stored without one. */
export function defaultObjectTypeOf(key: string): string {
  return key.endsWith("/") ? "application/x-directory" : contentTypeOf(key);
}

/** Writes a header's name as Go does, because clients look up "X-Amz-Meta-Name". */
function capitalised(name: string): string {
  return name.replaceAll(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase());
}
