import { must } from "@holdfast/base";
import {
  GetBucketResponseSchema,
  ListBucketsResponseSchema,
  type GetObjectResponse,
} from "@holdfast/proto/master/v1/master";
import { messageOf } from "@holdfast/proto/plain";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { defineCommand, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { ownAccount } from "../../kernel/resources.ts";
import type { Tables } from "../../store/tables.ts";
import { getFileLayout } from "../content/layout.ts";
import { aliveEntry, destination, ownView } from "../entries/access.ts";
import { entryOf } from "../entries/evolve.ts";
import { entryName } from "../entries/lookup.ts";
import { entryKind, entryTable } from "../entries/state.ts";
import { readVersion, writeVersion } from "../entries/versions.ts";
import { accessToPut, bucketNamed, objectNamed, topFolder } from "./access.ts";
import { bucketOf, decideCreateBucket, decideSetBucketSettings, listBuckets, settingsOf } from "./buckets.ts";
import { identifyKey, identifyObject } from "./conditions.ts";
import { decideDeleteBucket, decideDeleteObjects } from "./decide-delete.ts";
import { decideCopyObject, decideSetObjectTags } from "./decide-store.ts";
import { decideIndexKeys, evolveKeysIndexed } from "./key-order.ts";
import { listObjects } from "./list-objects.ts";
import { foreignModifiedAtMs, metadataOf, storedMetadata, summaryOf } from "./metadata.ts";
import { bucketSettingsTable } from "./state.ts";

const currentVersion = { versionId: 0n, readsExtents: true };

function evolveFolderMarked(tables: Tables, event: EventOf<"folderMarked">, context: EvolveContext): void {
  tables.set(entryTable, [event.entryId], {
    ...entryOf(tables, event.entryId),
    isImplied: event.isImplied || undefined,
    objectMetadata: storedMetadata(event.objectMetadata),
    storedAtMs: dateOf(context),
  });
}

function evolveObjectMetadataSet(tables: Tables, event: EventOf<"objectMetadataSet">): void {
  const { entryId, versionId } = event;
  const objectMetadata = storedMetadata(event.objectMetadata);
  if (versionId === 0) return tables.set(entryTable, [entryId], { ...entryOf(tables, entryId), objectMetadata });
  const version = must(readVersion(tables, versionId), "an event changes a version that is there");
  writeVersion(tables, versionId, { ...version, objectMetadata });
}

function evolveBucketSettingsSet(tables: Tables, { entryId, settings }: EventOf<"bucketSettingsSet">): void {
  const hasBucketSettings = settings.length > 0 || undefined;
  if (hasBucketSettings) tables.set(bucketSettingsTable, [entryId], { settings });
  else tables.delete(bucketSettingsTable, [entryId]);
  tables.set(entryTable, [entryId], { ...entryOf(tables, entryId), hasBucketSettings });
}

/** Folders and files as the buckets and objects of S3 (ADR 63). A PUT is a `commitFile` or `commitUpload` with `object`. */
export const objectsFeature = [
  defineCommand("createBucket", {
    since: "objects",
    onFullDisk: "refuse",
    identify: ({ bucket }) => [bucket],
    access: () => ({ top: topFolder, target: destination({ path: "/" }) }),
    decide: decideCreateBucket,
  }),
  defineCommand("deleteBucket", {
    since: "objects",
    onFullDisk: "allow",
    identify: ({ bucket }) => [bucket],
    access: ({ bucket }) => ({ writer: ownAccount, bucket: bucketNamed("change", bucket) }),
    decide: decideDeleteBucket,
  }),
  defineCommand("setBucketSettings", {
    since: "objects",
    onFullDisk: "refuse",
    identify: ({ bucket, replacesTags, replacesCorsRules }) => [bucket, replacesTags, replacesCorsRules],
    access: ({ bucket }) => ({ bucket: bucketNamed("share", bucket) }),
    decide: decideSetBucketSettings,
  }),
  defineCommand("deleteObjects", {
    since: "objects",
    onFullDisk: "allow",
    identify: ({ bucket, objects }) => [
      bucket,
      ...objects.flatMap(({ key, conditions }) => identifyKey(key, conditions)),
    ],
    access: ({ bucket }) => ({ writer: ownAccount, bucket: bucketNamed("read", bucket) }),
    decide: decideDeleteObjects,
  }),
  defineCommand("copyObject", {
    since: "objects",
    onFullDisk: "refuse",
    identify: ({ sourceBucket, sourceKey, target }) => [
      sourceBucket,
      sourceKey,
      ...(target ? identifyObject(target) : []),
    ],
    access: ({ sourceBucket, sourceKey, target }) => ({
      ...accessToPut(target ?? { bucket: "", key: "" }),
      source: objectNamed("read", { bucket: sourceBucket, key: sourceKey }),
    }),
    decide: decideCopyObject,
  }),
  defineCommand("setObjectTags", {
    since: "objects",
    onFullDisk: "refuse",
    identify: ({ bucket, key }) => [bucket, key],
    access: (object) => ({ found: objectNamed("edit", object) }),
    decide: decideSetObjectTags,
  }),
  // Without it a bucket could not be listed, and so not be emptied.
  defineCommand("indexKeys", {
    since: "objects",
    onFullDisk: "allow",
    identify: ({ entryId }) => [entryId],
    access: ({ entryId }) => ({ account: ownAccount, folder: aliveEntry("read", entryId) }),
    decide: (tables, _index, { folder }) => decideIndexKeys(tables, folder),
  }),

  defineEvent("folderMarked", {
    ...unannounced,
    since: "objects",
    evolve: evolveFolderMarked,
    describe: ({ entryId, isImplied }, tables) =>
      `${entryName(tables, entryId)} is ${isImplied ? "an implied" : "a kept"} folder`,
  }),
  defineEvent("objectMetadataSet", {
    ...unannounced,
    since: "objects",
    evolve: evolveObjectMetadataSet,
    describe: ({ entryId }, tables) => `Tags of ${entryName(tables, entryId)} changed`,
  }),
  defineEvent("bucketSettingsSet", {
    ...unannounced,
    since: "objects",
    evolve: evolveBucketSettingsSet,
    describe: ({ entryId }, tables) => `Bucket settings of ${entryName(tables, entryId)} changed`,
  }),
  defineEvent("keysIndexed", {
    ...unannounced,
    since: "objects",
    evolve: evolveKeysIndexed,
    describe: ({ entryId }, tables) => `Entries of ${entryName(tables, entryId)} indexed for S3`,
  }),

  defineQuery("listBuckets", {
    access: () => ({ top: topFolder, view: ownView }),
    *answer(tables, _request, { top, view }) {
      return messageOf(ListBucketsResponseSchema, { buckets: yield* listBuckets(tables, top, view) });
    },
    files: "none",
  }),
  defineQuery("getBucket", {
    access: ({ bucket }) => ({ bucket: bucketNamed("read", bucket) }),
    answer: (tables, _request, { bucket }) =>
      messageOf(GetBucketResponseSchema, { bucket: bucketOf(bucket), settings: settingsOf(tables, bucket) }),
    files: "none",
  }),
  defineQuery("getObject", {
    access: (object) => ({ found: objectNamed("read", object), view: ownView }),
    answer(tables, { withLayout }, context): GetObjectResponse {
      const { entry } = context.found;
      const { etag, sizeBytes, storedAtMs } = summaryOf(entry);
      const modifiedAtMs = foreignModifiedAtMs(entry);
      // Not by `create`, which takes several times as long.
      return {
        $typeName: "holdfast.master.v1.GetObjectResponse",
        etag,
        sizeBytes: BigInt(sizeBytes),
        storedAtMs: BigInt(storedAtMs),
        metadata: metadataOf(tables, entry),
        modifiedAtMs: modifiedAtMs === undefined ? undefined : BigInt(modifiedAtMs),
        layout:
          withLayout && entry.kind === entryKind.file ? getFileLayout(tables, currentVersion, context) : undefined,
      };
    },
    files: "none",
  }),
  defineQuery("listObjects", {
    access: ({ bucket }) => ({ bucket: bucketNamed("read", bucket) }),
    answer: listObjects,
    files: "none",
  }),
];
