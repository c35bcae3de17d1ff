/** Chooses the most expensive values for the fields of any request, so that a new request is covered automatically. */
import type { DescMessage } from "@bufbuild/protobuf";
import { dayMs, hourMs, must, roles, sharedWithMeId } from "@holdfast/base";
import { testChunkSizeBytes } from "@holdfast/domain/testing/domain-world";
import { AccessConsent } from "@holdfast/proto/model/v1/model";
import { annId, bobId, bucket, configuration, keyPrefix, range, uploadIds, type FullAccount } from "./full-account.ts";

/** The fields of a request, and its sender in the plain form of `holdfast.master.v1.Principal`. */
export interface Variant {
  readonly name: string;
  readonly fields: object;
  readonly principal: object;
}

/** Returns a request for each sender and, if the request names a file or folder, for each kind of target. */
export function variantsOf(account: FullAccount, schema: DescMessage): readonly Variant[] {
  const { folderIds, wideId, fileIds, trashedId, linkId, albumId, startedAtMs } = account;
  const top = must(folderIds[0], "there is a bucket");
  const names = schema.fields.map(({ localName }) => localName);
  const hasTarget = names.some((name) => ["entryId", "folderId", "terms", "request"].includes(name));
  const targets = hasTarget
    ? { top, wide: wideId, file: fileIds[0], trashed: trashedId, received: sharedWithMeId, album: albumId }
    : { wide: wideId };
  const special = specialFields(account)[schema.name];
  const person = (userId: number, more = {}) => ({ case: "account", value: { userId, folderId: 0, ...more } });
  const senders = {
    owner: person(annId),
    manager: person(bobId, names.includes("bucket") || names.includes("object") ? { folderId: top } : {}),
    past: person(annId, { atMs: Math.max(startedAtMs, account.world.atMs - 2000) }),
    visitor: { case: "link", value: { entryId: top, linkId, visitorId: 1 } },
  };
  return Object.entries(senders).flatMap(([sender, kind]) =>
    Object.entries(targets).map(([target, entryId = 0]) => {
      const all = Object.entries({ ...usualFields(account, entryId), userId: sender === "manager" ? bobId : annId });
      const fields = Object.fromEntries(all.filter(([name]) => names.includes(name)));
      return { name: `${sender}, ${target}`, fields: { ...fields, ...special }, principal: { kind } };
    }),
  );
}

const key = `${keyPrefix}file 0`;
const object = { bucket, key, etag: "e", metadata: new Uint8Array(0) };
const objects = range(250).map((number) => ({ key: `${keyPrefix}file ${number}` }));
const token = new Uint8Array(32).fill(7);

function usualFields(
  { wideId, rootId, fileIds, peopleIds, groupIds, linkId, albumId, startedAtMs, world }: FullAccount,
  entryId: number,
) {
  const period = { entryId, fromMs: startedAtMs + hourMs, toMs: world.atMs };
  return {
    entryId,
    folderId: entryId,
    parentId: wideId,
    targetParentId: rootId,
    entryIds: fileIds.slice(0, 1000),
    versionId: fileIds[0],
    name: "file 0",
    targetName: "moved",
    conflict: 2,
    text: "file",
    limit: 200,
    withProperties: true,
    withLayout: true,
    bucket,
    key,
    sourceBucket: bucket,
    sourceKey: key,
    target: { ...object, key: `${key} copy` },
    objects,
    configuration,
    tags: configuration.rules.at(-1)?.tags,
    versioning: { isSuspended: true },
    isPublic: true,
    uploadId: uploadIds.inParts,
    upload: { bucket, key, uploadId: uploadIds.multipart },
    granteeId: bobId,
    granteeIds: peopleIds.slice(0, 100),
    role: roles.viewer,
    receiverName: "0@example.org",
    linkId,
    accountId: annId,
    collectionId: albumId,
    receiverId: groupIds[0],
    heirId: peopleIds.at(-1),
    groupId: groupIds[0],
    removedIds: peopleIds.slice(0, 250),
    tokenSha256: token,
    encryptedToken: token,
    token: "lock:new",
    isDeep: true,
    lifetimeMs: dayMs,
    channel: "cli",
    terms: period,
    request: { ...period, periodCount: 10 },
    replacedBeforeMs: world.atMs,
    isKept: true,
    isStarred: true,
    isHidden: true,
    commentId: 1,
    threadId: 1,
    isResolved: true,
  };
}

/** Returns the fields that mean something else in one request, by the name of its message. */
function specialFields({ fileIds, groupIds, partCount }: FullAccount): Readonly<Record<string, object>> {
  const parts = range(partCount).map((number) => ({
    number: number + 1,
    writeId: 1,
    name: "",
    lengthBytes: 4 * testChunkSizeBytes,
  }));

  const ofObject = { versionId: undefined };
  return {
    AddToCollection: { consent: AccessConsent.PUBLIC },
    UnshareAlbum: { granteeId: groupIds[0] },
    CommitFile: { object },
    CommitUpload: { sizeBytes: 4 * partCount * testChunkSizeBytes, sha256: token },
    CompleteMultipartUpload: { object, parts, uploadId: uploadIds.multipart },
    CreateMultipartUpload: { object, uploadId: "c".repeat(32) },
    CreateFolder: { name: "new" },
    StartExtraction: { entryIds: fileIds.slice(0, 200) },
    SetObjectTags: ofObject,
    SetObjectAcl: ofObject,
    SetObjectLock: ofObject,
    GetObjectRequest: ofObject,
    GetMultipartUploadRequest: { limit: 1000 },
    GetPhotoScopeRequest: { isThorough: true },
    JudgeHitsRequest: { versionIds: fileIds.slice(0, 1000) },
    ListFolderRequest: { limit: 16_000 },
    ListObjectsRequest: { limit: 1000 },
    ListObjectVersionsRequest: { limit: 1000 },
    ListTrashRequest: { folderId: 0, limit: 1000, includesTeamFolders: true },
    StartUpload: { uploadId: "c".repeat(32), partSizeBytes: 4 * testChunkSizeBytes },
    CreateTeamFolder: { managerName: "0@example.org" },
    ListActivityRequest: { limit: 50 },
    ResolvePathRequest: { path: `/${bucket}/${key}` },
    SearchCommentsRequest: { text: "word" },
  };
}
