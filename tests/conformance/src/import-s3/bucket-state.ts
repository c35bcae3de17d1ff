/** Reads everything that S3 shows about a bucket, with the AWS SDK, which shares no code with the import. */
import { hash } from "node:crypto";
import { S3, S3ServiceException } from "@aws-sdk/client-s3";

/** The URL of an S3 server and a key for it. */
export interface S3Account {
  readonly endpoint: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** Creates a client that sends a checksum only if a request asks for one. */
export function clientOf({ endpoint, accessKeyId, secretAccessKey }: S3Account, region = "us-east-1"): S3 {
  const checksums = {
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
  } as const;
  return new S3({
    endpoint,
    region,
    credentials: { accessKeyId, secretAccessKey },
    forcePathStyle: true,
    ...checksums,
  });
}

/** Ignores the errors for something that does not exist, or that the server does not implement. */
export function unlessMissing(error: unknown): undefined {
  if (error instanceof S3ServiceException && [404, 501].includes(error.$metadata.httpStatusCode ?? 0)) return undefined;
  throw error;
}

const byKey = <T extends { Key?: string | undefined }>(tags: T[] = []) =>
  tags.toSorted((a, b) => ((a.Key ?? "") < (b.Key ?? "") ? -1 : 1));

/** Returns a bucket's versioning, Object Lock configuration, tags and CORS rules. */
export async function settingsOf(s3: S3, Bucket: string) {
  return {
    versioning: (await s3.getBucketVersioning({ Bucket })).Status,
    lock: (await s3.getObjectLockConfiguration({ Bucket }).catch(unlessMissing))?.ObjectLockConfiguration,
    tags: byKey((await s3.getBucketTagging({ Bucket }).catch(unlessMissing))?.TagSet),
    cors: (await s3.getBucketCors({ Bucket }).catch(unlessMissing))?.CORSRules,
  };
}

/** Returns the versions and delete markers of each key, newest first. Version ids and the times of folders are omitted. */
export async function historiesOf(s3: S3, Bucket: string, { hasVersions = true } = {}) {
  const histories: Record<string, { versions: unknown[]; markers: unknown[] }> = {};
  const of = (key: string) => (histories[key] ??= { versions: [], markers: [] });
  const decoded = (text = "") => decodeURIComponent(text.replaceAll("+", " "));
  if (!hasVersions) {
    // Like Amazon S3, Holdfast gives whole seconds in this listing.
    for (const { Key = "", LastModified } of (await s3.listObjectsV2({ Bucket })).Contents ?? [])
      of(Key).versions.push([Key.endsWith("/") || LastModified?.toUTCString(), await versionOf(s3, { Bucket, Key })]);
    return histories;
  }
  for (let position: object | undefined = {}; position !== undefined;) {
    const page: Awaited<ReturnType<typeof list>> = await list(s3, { Bucket, EncodingType: "url", ...position });
    for (const { Key: encoded, VersionId, IsLatest, LastModified } of page.Versions ?? []) {
      const Key = decoded(encoded);
      of(Key).versions.push([
        IsLatest,
        Key.endsWith("/") || LastModified,
        await versionOf(s3, { Bucket, Key, VersionId }),
      ]);
    }
    for (const { Key, IsLatest, LastModified } of page.DeleteMarkers ?? [])
      of(decoded(Key)).markers.push([IsLatest, LastModified]);
    position =
      page.IsTruncated === true
        ? { KeyMarker: decoded(page.NextKeyMarker), VersionIdMarker: page.NextVersionIdMarker }
        : undefined;
  }
  return histories;
}

function list(s3: S3, request: Parameters<S3["listObjectVersions"]>[0]) {
  return s3.listObjectVersions(request);
}

async function versionOf(s3: S3, name: { Bucket: string; Key: string; VersionId?: string | undefined }) {
  const object = await s3.getObject({ ...name, ChecksumMode: "ENABLED" });
  const { ETag, ContentType, ContentEncoding, ContentDisposition, ContentLanguage, CacheControl, ExpiresString } =
    object;
  return {
    sha256: hash("sha256", (await object.Body?.transformToByteArray()) ?? ""),
    headers: [ETag, ContentType, ContentEncoding, ContentDisposition, ContentLanguage, CacheControl, ExpiresString],
    checksums: [object.ChecksumCRC32C, object.ChecksumSHA256],
    metadata: object.Metadata,
    lock: [object.ObjectLockMode, object.ObjectLockRetainUntilDate, object.ObjectLockLegalHoldStatus === "ON"],
    tags: byKey((await s3.getObjectTagging(name).catch(unlessMissing))?.TagSet),
  };
}
