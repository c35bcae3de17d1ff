/** The part of the access table for unsigned S3 requests. The folder `above` serves as the bucket. */
import { connectS3, publicPolicy, type S3Answer, type S3Client } from "../s3-client.ts";
import { newName, placeNames, type Scene } from "./scene.ts";

/** The key of each entry of a scene. `above` is the bucket itself. */
const keys: Readonly<Record<(typeof placeNames)[number], string>> = {
  folder: "canaryfolder/",
  subfolder: "canaryfolder/canarysubfolder/",
  file: "canaryfolder/canarysubfolder/canaryfile",
  alone: "canaryalone",
  above: "",
  beside: "canarybeside",
  trashed: "canaryfolder/canarytrashed",
  deleted: "canaryfolder/canarydeleted",
};

const publicRead = { headers: { "x-amz-acl": "public-read" } };

/** For each row of the table, the request with which the owner makes something public. */
const publications: Readonly<Record<string, (s3: S3Client, bucket: string) => Promise<unknown>>> = {
  "private bucket": async () => {},
  "policy for the folder": (s3, bucket) =>
    s3.send("PUT", `/${bucket}?policy`, { body: publicPolicy(bucket, keys.folder) }),
  "ACL of the file alone": (s3, bucket) => s3.send("PUT", `/${bucket}/${keys.alone}?acl`, publicRead),
  "ACL of the bucket": (s3, bucket) => s3.send("PUT", `/${bucket}?acl`, publicRead),
};

/**
 * Sets up a row of the table, and returns its cells as an anonymous caller finds them. "r" means that a file can be
 * downloaded or a folder can be listed, "!" that an older version can be read or a change is accepted, and "0" that the
 * caller is told that the key does not exist. "-" means that the answer is the same as for a bucket that does not exist.
 */
export async function anonymousCells(scene: Scene, row: string, origin: string): Promise<readonly string[]> {
  const bucket = newName();
  await scene.api().moveEntry({ entryId: scene.place("above").entryId, targetName: bucket });
  const s3 = await connectS3({ ...scene.edge, caller: scene.owner.caller }, origin);
  await publications[row]?.(s3, bucket);
  const wordsOf = ({ status, text }: S3Answer) => `${status} ${text.replace(/<RequestId>.*<\/RequestId>/, "")}`;
  const unknown = wordsOf(await s3.sendUnsigned("GET", "/no-such-bucket/key"));
  const cells = [];
  for (const name of placeNames) {
    const { kind, olderVersionId } = scene.place(name);
    const target = `/${bucket}/${keys[name]}`;
    const answer = await s3.sendUnsigned("GET", kind === "folder" ? `/${bucket}?prefix=${keys[name]}` : target);
    const forbidden = [
      await s3.sendUnsigned("GET", `${target}?versionId=${olderVersionId}`),
      await s3.sendUnsigned("PUT", target),
      await s3.sendUnsigned("DELETE", target),
    ];
    const letter =
      wordsOf(answer) === unknown ? "-" : ({ "200": "r", "404 NoSuchKey": "0" }[answer.outcome] ?? answer.outcome);
    cells.push(forbidden.some(({ status }) => status < 400) ? "!" : letter);
  }
  return cells;
}
