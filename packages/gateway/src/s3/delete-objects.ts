/** DeleteObject and DeleteObjects. */
import type { ObjectConditions } from "../fs/bucket.ts";
import type { XmlElement } from "../http/xml-parser.ts";
import { etagsOf, requireNullVersion, timeOf } from "./conditions.ts";
import { notImplemented, S3Error, s3ErrorOf } from "./errors.ts";
import type { S3Request } from "./request.ts";
import { childrenNamed, element, field, malformedXml, readDocument, sendDocument, sendEmpty, textOf } from "./xml.ts";

/** For `Operation.obeys`. */
export const deleteConditionHeaders = ["if-match", "x-amz-if-match-size", "x-amz-if-match-last-modified-time"];

const objectsMax = 1000;
const objectFields = new Set(["Key", "VersionId", "ETag", "Size", "LastModifiedTime"]);
const documentLimits = { bytesMax: 2 * 1024 * 1024, elementsMax: 8 * objectsMax };

/** A missing object counts as deleted. */
export async function deleteObject({ address, headers, files, response }: S3Request): Promise<void> {
  requireNullVersion(address.query.get("versionId"));
  const [etag, size, time] = deleteConditionHeaders.map((name) => headers[name]);
  await files.bucket(address.bucket).delete(address.key, conditionsOf(etag, size, time));
  sendEmpty(response, 204);
}

/** Answers 200, with a result for each object. */
export async function deleteObjects(request: S3Request): Promise<void> {
  const root = await readDocument(request, "Delete", documentLimits);
  const objects = childrenNamed(root, "Object").map(objectOf);
  if (objects.length === 0 || objects.length > objectsMax) throw malformedXml(`it names 1 to ${objectsMax} objects.`);
  const isQuiet = textOf(root, "Quiet")?.trim().toLowerCase() === "true";
  // A version that does not exist counts as deleted too.
  const present = objects.filter(({ versionId = "null" }) => versionId === "null");
  const refusals = await request.files.bucket(request.address.bucket).deleteMany(present);
  const refusalByObject = new Map(present.map((object, position) => [object, refusals[position]]));
  const results = objects.map((object) => {
    const which = field("Key", object.key) + field("VersionId", object.versionId);
    const refusal = refusalByObject.get(object);
    if (refusal === undefined) return isQuiet ? "" : element("Deleted", which);
    const { code, message } = s3ErrorOf(refusal);
    return element("Error", which, field("Code", code), field("Message", message));
  });
  sendDocument(request.response, "DeleteResult", results.join(""));
}

function objectOf(object: XmlElement) {
  // It could be a condition.
  for (const child of object.content)
    if (typeof child !== "string" && !objectFields.has(child.name)) throw notImplemented(`${child.name} in a deletion`);
  const key = textOf(object, "Key");
  if (key === undefined || key === "") throw malformedXml("each Object needs a Key.");
  const conditions = conditionsOf(textOf(object, "ETag"), textOf(object, "Size"), textOf(object, "LastModifiedTime"));
  return { key, versionId: textOf(object, "VersionId") || undefined, conditions };
}

function conditionsOf(etag?: string, size?: string, time?: string): ObjectConditions | undefined {
  if (etag === undefined && size === undefined && time === undefined) return undefined;
  const ifModifiedAtMs = timeOf(time);
  if (!/^\d{1,15}$/.test(size ?? "0") || (time !== undefined && ifModifiedAtMs === undefined))
    throw new S3Error("InvalidArgument", "The size or the time in a condition can't be read. Nothing was changed.");
  return { ifMatch: etagsOf(etag), ifSizeBytes: size === undefined ? undefined : Number(size), ifModifiedAtMs };
}
