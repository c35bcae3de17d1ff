/**
 * Server-side encryption with keys that the server manages, which Amazon calls SSE-S3. Holdfast encrypts whole machines
 * instead of single objects, so nothing is stored for an object or a bucket. Either all objects are reported as
 * encrypted, or none are.
 */
import { invalidArgument, S3Error } from "../errors.ts";
import { encryptionHeader, unsupportedKeys } from "../headers.ts";
import type { S3Request } from "../request.ts";
import { childrenNamed, element, field, malformedXml, readDocument, sendDocument, sendEmpty, textOf } from "../xml.ts";

const aes256 = "AES256";
const notEncrypted = "Server-side encryption is not available, because not all machines are known to be encrypted.";
const adviceForCluster =
  "ask your administrator to encrypt every machine (see Admin > Machines > Encryption in the web app)";

/**
 * Checks the encryption that a write asks for, and sets the response header if the cluster is encrypted. Errors:
 * NotImplemented, InvalidArgument, unavailable.
 */
export async function acceptEncryption(request: S3Request): Promise<void> {
  const algorithm = request.headers[encryptionHeader];
  if (algorithm === undefined) return reportEncryption(request);
  await requireAvailable(request, algorithm);
  request.response.setHeader(encryptionHeader, aes256);
}

/** Sets the response header if the cluster is encrypted. */
export async function reportEncryption({ encryption, response }: S3Request): Promise<void> {
  if (await encryption.isReported()) response.setHeader(encryptionHeader, aes256);
}

async function requireAvailable({ encryption, scope }: S3Request, algorithm: string): Promise<void> {
  if (algorithm.startsWith("aws:kms")) throw unsupportedKeys("KMS keys (SSE-KMS)");
  if (algorithm !== aes256)
    throw invalidArgument(
      encryptionHeader,
      algorithm,
      `The encryption algorithm must be ${aes256}. Nothing was changed.`,
    );
  if (await encryption.isConfirmed(scope)) return;
  throw new S3Error(
    "NotImplemented",
    `${notEncrypted} Turn off server-side encryption in your client, or ${adviceForCluster}. Nothing was changed.`,
  );
}

/** Serves GetBucketEncryption. Errors: NoSuchBucket, ServerSideEncryptionConfigurationNotFoundError. */
export async function getBucketEncryption({ address, files, encryption, scope, response }: S3Request): Promise<void> {
  await files.bucket(address.bucket).stat();
  if (!(await encryption.isConfirmed(scope)))
    throw new S3Error(
      "ServerSideEncryptionConfigurationNotFoundError",
      `${notEncrypted} To use it, ${adviceForCluster}.`,
    );
  const byDefault = element("ApplyServerSideEncryptionByDefault", field("SSEAlgorithm", aes256));
  sendDocument(
    response,
    "ServerSideEncryptionConfiguration",
    element("Rule", byDefault, field("BucketKeyEnabled", false)),
  );
}

/** Serves PutBucketEncryption, which succeeds only if it asks for the encryption that every bucket already has. */
export async function putBucketEncryption(request: S3Request): Promise<void> {
  const rules = childrenNamed(await readDocument(request, "ServerSideEncryptionConfiguration"), "Rule");
  const [byDefault, ...others] = rules.flatMap((rule) => childrenNamed(rule, "ApplyServerSideEncryptionByDefault"));
  const algorithm = textOf(byDefault, "SSEAlgorithm")?.trim();
  if (algorithm === undefined || others.length > 0) throw malformedXml("it must have one rule with an SSEAlgorithm.");
  if ((textOf(byDefault, "KMSMasterKeyID") ?? "") !== "") throw unsupportedKeys("KMS keys (SSE-KMS)");
  await request.files.bucket(request.address.bucket).stat();
  await requireAvailable(request, algorithm);
  sendEmpty(request.response, 200);
}

/** Serves DeleteBucketEncryption. As in Amazon S3, the bucket keeps the default encryption. */
export async function deleteBucketEncryption({ address, files, response }: S3Request): Promise<void> {
  await files.bucket(address.bucket).stat();
  sendEmpty(response, 204);
}
