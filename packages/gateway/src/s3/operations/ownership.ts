/**
 * Serves a bucket's object ownership, and checks the owner that a request expects. An object always belongs to the owner
 * of its bucket. That is at least as safe as each of Amazon's three settings, so all of them are accepted.
 */
import { S3Error } from "../errors.ts";
import type { S3Request } from "../request.ts";
import { childrenNamed, element, field, malformedXml, readDocument, sendDocument, sendEmpty, textOf } from "../xml.ts";

const ownerships = ["BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter"];
const ownershipRule = `must be one of ${ownerships.join(", ")}.`;

/** The header with which CreateBucket sets the object ownership. */
export const ownershipHeader = "x-amz-object-ownership";

/** The header that names the account to which the client expects the bucket to belong. */
export const expectedOwnerHeader = "x-amz-expected-bucket-owner";
/** Like `expectedOwnerHeader`, for the source of a copy. */
export const expectedSourceOwnerHeader = "x-amz-source-expected-bucket-owner";

/** Returns the object ownership that CreateBucket asks for, if any. Errors: InvalidArgument. */
export function ownershipOfHeader({ headers }: S3Request): string | undefined {
  const ownership = headers[ownershipHeader];
  if (ownership === undefined || ownerships.includes(ownership)) return ownership;
  throw new S3Error("InvalidArgument", `${ownershipHeader} ${ownershipRule} Nothing was changed.`);
}

/** Serves GetBucketOwnershipControls. Errors: OwnershipControlsNotFoundError. */
export async function getBucketOwnershipControls({ address, files, response }: S3Request): Promise<void> {
  const { objectOwnership } = (await files.bucket(address.bucket).stat()).settings;
  if (objectOwnership === undefined)
    throw new S3Error("OwnershipControlsNotFoundError", "The bucket has no ownership controls.");
  sendDocument(response, "OwnershipControls", element("Rule", field("ObjectOwnership", objectOwnership)));
}

/** Serves PutBucketOwnershipControls. */
export async function putBucketOwnershipControls(request: S3Request): Promise<void> {
  const [rule, ...others] = childrenNamed(await readDocument(request, "OwnershipControls"), "Rule");
  const objectOwnership = textOf(rule, "ObjectOwnership")?.trim() ?? "";
  if (others.length > 0 || !ownerships.includes(objectOwnership))
    throw malformedXml(`it needs one rule, whose ObjectOwnership ${ownershipRule}`);
  await request.files.bucket(request.address.bucket).configure({ objectOwnership });
  sendEmpty(request.response, 200);
}

/** Serves DeleteBucketOwnershipControls. */
export async function deleteBucketOwnershipControls({ address, files, response }: S3Request): Promise<void> {
  await files.bucket(address.bucket).configure({ objectOwnership: undefined });
  sendEmpty(response, 204);
}

/**
 * Refuses a request if a header names another account than the owner of the bucket. Leading zeros are ignored, because
 * some clients accept only account ids with 12 digits. Errors: AccessDenied, NoSuchBucket.
 */
export async function requireExpectedOwner(request: S3Request, headerName: string, bucket: string): Promise<void> {
  const expected = request.headers[headerName];
  if (expected === undefined || bucket === "") return;
  const { ownerId } = await request.files.bucket(bucket).stat();
  if (expected.replace(/^0+/, "") === String(ownerId)) return;
  throw new S3Error(
    "AccessDenied",
    `The bucket does not belong to the account in ${headerName}. Use the owner ID that ListBuckets returns, or omit the header. Nothing was changed.`,
  );
}
