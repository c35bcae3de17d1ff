/** Builds an account that reaches the limits of all features together, for the test and the benchmark of step budgets. */
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  asAccount,
  collectionItemsMax,
  commentLimits,
  dayMs,
  hourMs,
  must,
  roles,
  type Principal,
} from "@holdfast/base";
import { decide, evolveBatch } from "@holdfast/domain";
import type { CommandOutcome, DomainCommand } from "@holdfast/domain/kernel";
import { DecodedRows } from "@holdfast/domain/store";
import { writeChanges } from "@holdfast/domain/testing/check-row";
import { createUser, DomainWorld, testChunkSizeBytes, writtenChunks } from "@holdfast/domain/testing/domain-world";
import { CommandSchema } from "@holdfast/proto/master/v1/commands";
import { commandFromWire } from "../../wire/command.ts";

type Kind = NonNullable<NonNullable<MessageInitShape<typeof CommandSchema>["command"]>["case"]>;

/** Ann owns everything. Bob is in 100 groups, and manages her folders. */
export const [annId, bobId] = [1, 2];
/** The name of the outermost folder. */
export const bucket = "data";
/** The number of nested folders, including the bucket. The folder with the files adds one more level. */
const depth = 253;
/** The start of the S3 keys of the files. */
export const keyPrefix = `${"d/".repeat(depth - 1)}wide/`;
/** The two largest unfinished uploads. */
export const uploadIds = { inParts: "a".repeat(32), multipart: "b".repeat(32) } as const;

/** Returns the numbers from 0 to `count - 1`. */
export const range = (count: number): number[] => Array.from({ length: count }, (_, number) => number);

/** The largest set of lifecycle rules. */
export const configuration = {
  transitionMinimumSize: "",
  rules: range(1000).map((number) => ({
    id: String(number),
    isEnabled: true,
    filterForm: 1,
    expirationDays: 1,
    tags: range(10).map((tag) => ({ name: `t${tag}`, value: String(number) })),
  })),
};

/** Returns a command whose other fields have their default values. */
export function commandOf(kind: Kind, fields: object): DomainCommand {
  const defaults =
    emptyCommands.get(kind) ?? commandFromWire(create(CommandSchema, { command: { case: kind, value: {} } as never }));
  emptyCommands.set(kind, defaults);
  return { ...defaults, ...fields };
}
const emptyCommands = new Map<Kind, DomainCommand>();

/**
 * A folder with 19,000 shared files, at the bottom of 253 nested folders that each have shares, links, locks, properties
 * and as many lifecycle rules as are allowed.
 */
export class FullAccount {
  readonly world = new DomainWorld();
  readonly startedAtMs = Date.UTC(2030, 0, 1);
  readonly breadth: number;
  readonly partCount: number;
  readonly rootId: number;
  readonly peopleIds: readonly number[];
  readonly groupIds: readonly number[];
  /** The nested folders, starting with the bucket. */
  readonly folderIds: number[] = [];
  readonly wideId: number;
  /** The first file has the most versions, comments and shares. */
  readonly fileIds: readonly number[];
  readonly trashedId: number;
  readonly linkId: number;
  readonly albumId: number;
  /** All commands share these rows, so that the folders are not encoded again for each of them. */
  #rows = new DecodedRows(this.world.tables);
  #index = 10;

  /** With a `breadth` below 1, the numbers of items are only that fraction of their limits. The depth stays the same. */
  constructor(breadth: number) {
    this.breadth = breadth;
    // With four chunks in each part, an upload has the most chunks that a file may have.
    this.partCount = Math.ceil(8192 * breadth);
    this.world.atMs = this.startedAtMs;
    this.rootId = this.#run(createUser({ isAdmin: true })).entryId;
    this.peopleIds = this.#range(2000).map(
      (number) => this.#run(createUser({ email: `${number}@example.org` })).userId,
    );
    this.groupIds = range(100).map((number) => this.#must("createGroup", { name: `group ${number}` }).userId);
    this.#addMembersAndCredentials();
    const bucketId = this.#must("createBucket", { bucket }).entryId;
    this.#must("setVersioning", { bucket, versioning: { isSuspended: false } });
    // The files are added first and moved down afterwards, because each change at the bottom updates 253 folders.
    this.wideId = this.#must("createFolder", { parentId: bucketId, name: "wide" }).entryId;
    this.fileIds = this.#range(19_000).map((number) => this.#save(`file ${number}`).entryId);
    this.trashedId = this.#fillTrash();
    this.#fillFiles();
    this.albumId = this.#fillAlbum();
    this.#fillUploads();
    this.folderIds.push(bucketId);
    while (this.folderIds.length < depth)
      this.folderIds.push(this.#must("createFolder", { parentId: this.folderIds.at(-1), name: "d" }).entryId);
    this.#must("moveEntry", { entryId: this.wideId, targetParentId: this.folderIds.at(-1), conflict: 1 });
    this.linkId = this.#link(bucketId);
    this.#fillFolders();
    this.#addSeparatePaths(bucketId);
    writeChanges(this.#rows, this.world.tables);
    // The decoded rows would otherwise stay in memory during the measurements.
    this.#rows = new DecodedRows(this.world.tables);
  }

  #addMembersAndCredentials(): void {
    for (const groupId of this.groupIds) this.#must("changeGroupMembers", { groupId, addedIds: [bobId] });
    for (let first = 1; first < this.peopleIds.length; first += 250)
      this.#must("changeGroupMembers", {
        groupId: this.groupIds[0],
        addedIds: this.peopleIds.slice(first, first + 250),
      });
    const credential = () => ({ tokenSha256: this.world.token(), lifetimeMs: 30 * dayMs });
    for (const _ of this.#range(1000)) this.#must("startSession", { ...credential(), channel: "cli" });
    for (const number of range(99)) this.#must("createAppPassword", { ...credential(), name: `app ${number}` });
  }

  #fillTrash(): number {
    const entryIds = this.#range(1000).map((number) => this.#save(`trashed ${number}`).entryId);
    for (const entryId of entryIds) this.#must("trashEntry", { entryId });
    return must(entryIds[0], "the trash is not empty");
  }

  #fillFiles(): void {
    const [entryId = 0] = this.fileIds;
    for (const number of this.#range(9990)) this.#save("file 0", number);
    const text = "word ".repeat(140);
    for (const _ of this.#range(commentLimits.fileCommentsMax - 10)) {
      this.world.atMs += 10_000;
      this.#must("addComment", { entryId, text });
    }
    for (let first = 1; first < this.peopleIds.length; first += 100)
      this.#share(entryId, this.peopleIds.slice(first, first + 100));
    // One person can receive 5,000 shares.
    for (const [number, id] of this.fileIds.entries()) this.#share(id, [bobId + Math.floor(number / 4700)]);
    for (const userId of [annId, bobId]) {
      for (const id of this.fileIds.slice(1, 1000)) this.#must("setStar", { userId, entryId: id, isStarred: true });
      for (const id of this.fileIds.slice(0, 100)) this.#must("recordOpening", { userId, entryId: id });
    }
    this.world.atMs += hourMs;
  }

  /** The links and grantees have only the album's first items, so that adding the next ones is expensive too. */
  #fillAlbum(): number {
    const repeat = (kind: Kind, fields: object, entryIds: readonly number[]): void => {
      const { leftCount } = this.#must(kind, { ...fields, entryIds });
      if (leftCount !== 0) repeat(kind, fields, entryIds.slice(-(leftCount ?? 0)));
    };
    const collectionId = this.#must("addToCollection", { name: "album" }).entryId;
    const entryIds = this.fileIds.slice(1, Math.ceil(collectionItemsMax * this.breadth) - 1);
    repeat("addToCollection", { collectionId }, entryIds);
    const { granteeIds } = this.#must("shareAlbum", { collectionId, granteeIds: this.groupIds.slice(0, 20) });
    const linkIds = range(4).map(() => {
      const link = commandOf("createLink", { tokenSha256: this.world.token() });
      return this.#must("createCollectionLink", { collectionId, link }).linkId;
    });
    for (const receiverId of [...(granteeIds ?? []), ...linkIds])
      repeat("grantCollection", { collectionId, receiverId }, entryIds.slice(0, 40));
    return collectionId;
  }

  #fillUploads(): void {
    const sizes = { partSizeBytes: 4 * testChunkSizeBytes, sizeBytes: 4 * this.partCount * testChunkSizeBytes };
    const start = (uploadId: string) =>
      this.#must("startUpload", { uploadId, parentId: this.wideId, name: uploadId, conflict: 1, ...sizes });
    start(uploadIds.inParts);
    for (const number of this.#range(990)) start(String(number).padStart(32, "0"));
    const upload = { bucket, key: `${keyPrefix}file 0`, uploadId: uploadIds.multipart };
    this.#must("createMultipartUpload", { ...upload, object: { ...upload, etag: "", metadata: new Uint8Array(0) } });
    const content = () => ({
      chunks: writtenChunks((command) => this.#run(command), sizes.partSizeBytes),
      lengthBytes: sizes.partSizeBytes,
      sha256: new Uint8Array(32),
    });
    for (const part of range(this.partCount))
      this.#must("storeUploadPart", { uploadId: uploadIds.inParts, part, ...content() });
    for (const part of range(this.partCount))
      this.#must("storeMultipartSegment", { upload, number: part + 1, writeId: 1, etag: "e".repeat(32), ...content() });
  }

  #fillFolders(): void {
    const propertyChanges = range(128).map((number) => ({
      namespace: "n",
      name: `p${number}`,
      value: "v".repeat(220),
    }));
    let hasRoomForRules = true;
    for (const entryId of this.folderIds) {
      this.#share(entryId, [bobId]);
      for (const _ of this.#range(19)) this.#link(entryId);
      this.#must("setAttributes", { entryId, propertyChanges });
      const rules = entryId === this.folderIds[0] ? configuration.rules : configuration.rules.slice(0, 125);
      hasRoomForRules &&= this.#try(
        commandOf("setLifecycle", { entryId, configuration: { ...configuration, rules } }),
      ).ok;
    }
    for (const entryId of [...this.fileIds.slice(-9000 * this.breadth), ...this.folderIds.slice(1, -1)])
      this.#must("lockEntry", { entryId, token: `lock:${entryId}`, timeoutSeconds: 3600 });
  }

  /** Adds deep paths that have no folder in common, so that reading one of them does not make the next one cheaper. */
  #addSeparatePaths(bucketId: number): void {
    for (const path of this.#range(80)) {
      let parentId = bucketId;
      for (const _ of range(depth - 1)) parentId = this.#must("createFolder", { parentId, name: `p${path}` }).entryId;
      this.#save("file", 1, parentId);
      const { entryId } = this.#save("file", 2, parentId);
      this.#share(parentId, [must(this.peopleIds.at(-1), "there are other people")]);
      this.#link(parentId);
      this.#must("lockEntry", { entryId, token: `lock:${entryId}`, timeoutSeconds: 3600 });
    }
  }

  #range(limit: number): readonly number[] {
    return range(Math.ceil(limit * this.breadth));
  }

  #save(name: string, number = -1, parentId = this.wideId): Required<CommandOutcome> {
    const inlineContent = Uint8Array.of(number, number >> 8);
    return this.#must("commitFile", { parentId, name, conflict: 2, inlineContent, sizeBytes: 2 });
  }

  #share(entryId: number, granteeIds: readonly number[]): void {
    this.#must("setShares", { entryId, granteeIds, role: roles.manager });
  }

  #link(entryId: number): number {
    return (
      this.#must("createLink", { entryId, tokenSha256: this.world.token(), encryptedToken: this.world.token() })
        .linkId ?? 0
    );
  }

  #must(kind: Kind, fields: object): Required<CommandOutcome> {
    return this.#run(commandOf(kind, { userId: annId, ...fields }));
  }

  #run(command: DomainCommand): Required<CommandOutcome> {
    const result = this.#try(command);
    if (!result.ok) throw new Error(`${command.kind} was refused: ${result.error.message}`);
    return result.value.outcome as Required<CommandOutcome>;
  }

  #try(command: DomainCommand) {
    const userId = ("userId" in command && command.userId) || annId;
    const principal: Principal = asAccount(userId);
    const at = { atMs: ++this.world.atMs, actor: `user:${userId}`, index: ++this.#index };
    const result = decide(this.#rows, command, principal, { ...this.world.context, ...at });
    const batch = { ...at, requestId: "", outcome: new Uint8Array(0), sequence: at.index };
    if (result.ok) evolveBatch(this.#rows, { ...batch, events: result.value.events }, at);
    return result;
  }
}
