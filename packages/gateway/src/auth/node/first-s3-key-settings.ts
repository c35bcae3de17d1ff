import { join } from "node:path";
import { isAccessKeyId, isBucketName, runFolderNames, utf8Length } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { writeFileDurably } from "@holdfast/runtime/node";
import { checkCommonPassword } from "@holdfast/runtime/weak-passwords";
import { readSettingsFile, wrongSetting } from "../../node/settings-files.ts";
import type { FirstBucket, FirstS3Key } from "../first-s3-key.ts";

/** The gateway's settings that concern the first S3 key. An empty string means that a setting is not set. */
type FirstS3KeySettings = Readonly<
  Record<
    | `firstS3${"KeyId" | "Secret" | "SecretFile"}`
    | `minioRoot${"User" | "Password"}${"" | "File"}`
    | "firstBuckets"
    | "minioDefaultBuckets"
    | "runDirectory",
    string
  >
>;

/** MinIO requires 8 characters too. */
const secretLengthMin = 8;
const secretBytesMax = 1024;
const strongSecretLengthMin = 16;
const bucketsMax = 100;

/**
 * Reads the first S3 key from Holdfast's own settings or, if they name none, from MinIO's variables. Returns undefined
 * if there is no key. The key reports its outcome in the log, and in `<runDirectory>/start-warnings` for the supervisor
 * to print. Errors: invalidArgument.
 */
export async function readFirstS3Key(values: FirstS3KeySettings, logger: Logger): Promise<FirstS3Key | undefined> {
  const isOwn = [values.firstS3KeyId, values.firstS3Secret, values.firstS3SecretFile].some((value) => value !== "");
  const [idName, secretName] = isOwn
    ? ["HOLDFAST_FIRST_S3_KEY_ID", "HOLDFAST_FIRST_S3_SECRET"]
    : ["MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"];
  const accessKeyId = isOwn ? values.firstS3KeyId : await valueOf(values.minioRootUser, values.minioRootUserFile);
  const secretAccessKey = isOwn
    ? await valueOf(values.firstS3Secret, values.firstS3SecretFile)
    : await valueOf(values.minioRootPassword, values.minioRootPasswordFile);
  if (accessKeyId === "" && secretAccessKey === "") {
    if (values.firstBuckets === "") return undefined;
    throw wrongSetting("--first-buckets requires --first-s3-key-id, because the buckets belong to the key's owner.");
  }
  if (accessKeyId === "" || secretAccessKey === "")
    throw wrongSetting(`Set both ${idName} and ${secretName}, or neither.`);
  if (!isAccessKeyId(accessKeyId))
    throw wrongSetting(`${idName} must have 3 to 128 ASCII characters, without spaces, commas or equals signs.`);
  if (utf8Length(secretAccessKey) < secretLengthMin || utf8Length(secretAccessKey) > secretBytesMax)
    throw wrongSetting(`${secretName} must have ${secretLengthMin} to ${secretBytesMax} characters.`);
  const { buckets, cautions } = parseBuckets(values.firstBuckets || values.minioDefaultBuckets);
  if (isWeak(accessKeyId, secretAccessKey))
    cautions.push(
      `${secretName} is easy to guess. Anyone who guesses it and can reach the S3 port can read and delete its owner's files. Unless this is a test, choose at least ${strongSecretLengthMin} random characters.`,
    );
  const report: FirstS3Key["report"] = async ({ isWorking, warnings }) => {
    const all = isWorking ? [...warnings, ...cautions] : warnings;
    for (const reason of all) logger.warn("gateway.first_s3_key_warning", { reason });
    if (values.runDirectory !== "" && all.length > 0)
      await writeFileDurably(
        join(values.runDirectory, runFolderNames.startWarnings),
        all.map((line) => `${line}\n`).join(""),
      );
  };
  return { accessKeyId, secretAccessKey, isForNewCluster: !isOwn, buckets, report };
}

/** Returns the value of a variable that also has a form ending in `_FILE`, which takes precedence. */
async function valueOf(value: string, file: string): Promise<string> {
  return file === "" ? value : readSettingsFile(file);
}

/** Parses a list such as "uploads,assets:download". The suffix is a policy in the syntax of Bitnami's MinIO image. */
function parseBuckets(list: string): { readonly buckets: readonly FirstBucket[]; readonly cautions: string[] } {
  const items = list.match(/[^\s,;]+/g) ?? [];
  if (items.length > bucketsMax) throw wrongSetting(`At most ${bucketsMax} buckets can be created at the start.`);
  const cautions: string[] = [];
  const buckets = items.map((item) => {
    const [name = "", policy = "none"] = item.split(":");
    if (!isBucketName(name))
      throw wrongSetting(`"${name}" is not a bucket name. Use 3 to 63 lower-case letters, digits, dots and hyphens.`);
    if (policy === "public" || policy === "upload")
      cautions.push(
        `The bucket ${name} does not accept uploads without a key, although its policy is "${policy}". Use presigned URLs for such uploads.`,
      );
    else if (!["none", "private", "download"].includes(policy))
      throw wrongSetting(`"${policy}" is not a policy. Write "${name}:download" or "${name}".`);
    return { name, isPublic: policy === "download" || policy === "public" };
  });
  return { buckets, cautions };
}

function isWeak(accessKeyId: string, secret: string): boolean {
  if (secret.length < strongSecretLengthMin || secret.includes(accessKeyId) || /minio/i.test(secret)) return true;
  return checkCommonPassword(secret, "") !== undefined;
}
