import { accountEvolvers } from "./accounts/evolve.ts";
import { identityEvolvers } from "./accounts/identities.ts";
import { appPasswordEvolvers } from "./app-passwords/evolve.ts";
import { archiveEvolvers } from "./archives/evolve.ts";
import { evolveReplicaSearchEnded } from "./chunks/availability.ts";
import { chunkEvolvers } from "./chunks/evolve.ts";
import { evolveExtentsMoved } from "./content/compaction.ts";
import { holdForUpload, holdForVersion, releaseForUpload, releaseForVersions } from "./content/holders.ts";
import { evolveDedup } from "./dedup.ts";
import type { DomainEvent, EventBatch } from "./events.ts";
import type { EvolveContext, Evolvers } from "./evolve-context.ts";
import { evolveFeatureLevelRaised } from "./feature-level.ts";
import { fleetEvolvers } from "./fleet/evolve.ts";
import { folderCopyEvolvers } from "./folder-copies/state.ts";
import { machineEvolvers } from "./machines/state.ts";
import { journalChange } from "./namespace/change-journal.ts";
import { evolveVersionChecksummed } from "./namespace/checksums.ts";
import {
  evolveChunksFreed,
  evolveEntryPurged,
  evolveTrashEmptied,
  evolveVersionCommitted,
  evolveVersionKept,
  evolveVersionPurged,
  evolveVersionResaved,
} from "./namespace/evolve-versions.ts";
import { entryEvolvers } from "./namespace/evolve.ts";
import { evolveMessageKept } from "./messages/outbox.ts";
import { signInEvolvers } from "./sign-in/evolve.ts";
import { evolveClusterRecovered } from "./recovery.ts";
import { clusterTable } from "./state.ts";
import type { Tables } from "./tables.ts";
import {
  evolveUploadEnded,
  evolveUploadGivenUp,
  evolveUploadPartDropped,
  evolveUploadPartStored,
  evolveUploadStarted,
} from "./uploads/evolve.ts";
import { evolveVersionsIndexed } from "./versions/eviction-index.ts";
import { evictionEvolvers } from "./versions/eviction.ts";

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
