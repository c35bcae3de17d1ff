import { accountEvolvers } from "./accounts/users/evolve.ts";
import { identityEvolvers } from "./accounts/users/identities.ts";
import { appPasswordEvolvers } from "./accounts/app-passwords/evolve.ts";
import { archiveEvolvers } from "./files/zip/evolve.ts";
import { evolveReplicaSearchEnded } from "./cluster/chunks/availability.ts";
import { chunkEvolvers } from "./cluster/chunks/evolve.ts";
import { evolveExtentsMoved } from "./files/content/compaction.ts";
import { holdForUpload, holdForVersion, releaseForUpload, releaseForVersions } from "./files/content/holders.ts";
import { evolveDedup } from "./kernel/dedup.ts";
import type { DomainEvent, EventBatch } from "./kernel/events.ts";
import type { EvolveContext, Evolvers } from "./kernel/evolve-context.ts";
import { evolveFeatureLevelRaised } from "./kernel/feature-level.ts";
import { fleetEvolvers } from "./cluster/nodes/evolve.ts";
import { folderCopyEvolvers } from "./files/copy/state.ts";
import { machineEvolvers } from "./cluster/machines/state.ts";
import { journalChange } from "./files/entries/change-journal.ts";
import { evolveVersionChecksummed } from "./files/entries/checksums.ts";
import {
  evolveChunksFreed,
  evolveEntryPurged,
  evolveTrashEmptied,
  evolveVersionCommitted,
  evolveVersionKept,
  evolveVersionPurged,
  evolveVersionResaved,
} from "./files/versions/evolve.ts";
import { entryEvolvers } from "./files/entries/evolve.ts";
import { evolveMessageKept } from "./accounts/outbox/outbox.ts";
import { signInEvolvers } from "./accounts/sign-in/evolve.ts";
import { evolveClusterRecovered } from "./cluster/setup/recovery.ts";
import { clusterTable } from "./kernel/state.ts";
import type { Tables } from "./store/tables.ts";
import {
  evolveUploadEnded,
  evolveUploadGivenUp,
  evolveUploadPartDropped,
  evolveUploadPartStored,
  evolveUploadStarted,
} from "./files/uploads/evolve.ts";
import { evolveVersionsIndexed } from "./files/versions/eviction-index.ts";
import { evictionEvolvers } from "./files/versions/eviction.ts";

/** Events after which chunks have other holders. */
const contentEvolvers = {
  versionCommitted: (tables, event, context) => {
    evolveVersionCommitted(tables, event, context);
    holdForVersion(tables, event);
  },
  versionPurged: (tables, event, context) => releaseForVersions(tables, evolveVersionPurged(tables, event), context),
  entryPurged: (tables, event, context) => releaseForVersions(tables, evolveEntryPurged(tables, event), context),
  chunksFreed: (tables, event, context) => releaseForVersions(tables, evolveChunksFreed(tables, event), context),
  extentsMoved: evolveExtentsMoved,
  uploadPartStored: (tables, event, context) => {
    const replaced = evolveUploadPartStored(tables, event);
    holdForUpload(tables, event);
    releaseForUpload(tables, replaced, context);
  },
  uploadPartDropped: (tables, event, context) =>
    releaseForUpload(tables, evolveUploadPartDropped(tables, event), context),
  uploadEnded: (tables, event, context) => releaseForUpload(tables, evolveUploadEnded(tables, event), context),
} satisfies Partial<Evolvers>;

const evolvers: Evolvers = {
  clusterInitialised: (tables, { clusterId, chunkSizeBytes, replication }) =>
    tables.set(clusterTable, [], { clusterId, chunkSizeBytes, replication }),
  clusterRecovered: evolveClusterRecovered,
  replicaSearchEnded: evolveReplicaSearchEnded,
  featureLevelRaised: evolveFeatureLevelRaised,
  ...accountEvolvers,
  ...identityEvolvers,
  ...appPasswordEvolvers,
  ...archiveEvolvers,
  ...signInEvolvers,
  messageKept: evolveMessageKept,
  ...entryEvolvers,
  ...contentEvolvers,
  ...chunkEvolvers,
  ...fleetEvolvers,
  ...machineEvolvers,
  ...folderCopyEvolvers,
  ...evictionEvolvers,
  versionsIndexed: evolveVersionsIndexed,
  versionKept: evolveVersionKept,
  versionResaved: evolveVersionResaved,
  versionChecksummed: evolveVersionChecksummed,
  trashEmptied: evolveTrashEmptied,
  uploadStarted: evolveUploadStarted,
  uploadGivenUp: evolveUploadGivenUp,
};

/**
 * Folds a committed batch into the tables: the only way in which they change. The same batch on the same tables gives
 * the same changes on every master; it can't be refused, so what contradicts the tables is a bug and asserts.
 */
export function evolveBatch(tables: Tables, batch: EventBatch, context: EvolveContext): void {
  const { datedAtMs } = batch;
  const dated = datedAtMs === undefined ? context : { ...context, datedAtMs };
  for (const event of batch.events) evolve(tables, event, dated);
  evolveDedup(tables, batch, context);
}

/** Folds one event. */
export function evolve(tables: Tables, event: DomainEvent, context: EvolveContext): void {
  // The function that is found by a kind takes exactly that kind, which TypeScript cannot see.
  const evolveKind = evolvers[event.kind] as (...parameters: Parameters<typeof evolve>) => void;
  evolveKind(tables, event, context);
  journalChange(tables, event, context);
}
