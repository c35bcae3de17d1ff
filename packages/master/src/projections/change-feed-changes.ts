import { create } from "@bufbuild/protobuf";
import { ChangeSchema, type Change } from "@holdfast/proto/master/v1/master";
import type { Entry, Node } from "@holdfast/proto/model/v1/model";
import type { DomainEvent, EventOf } from "../domain/kernel/events.ts";

/** Reads the state right after the batch. */
export interface ChangeLookup {
  readonly entry: (entryId: number) => Entry | undefined;
  readonly node: (nodeId: number) => Node | undefined;
  /** The node of a running or ended drill. */
  readonly nodeOfDrill: (drillId: number) => number | undefined;
}

/** The part of a committed batch that watchers need. */
export interface ChangedBatch {
  readonly events: readonly DomainEvent[];
}

/**
 * The changes that watchers get for a batch: at most one for each entry and node. Events without a visible effect
 * (grants, uploads, passwords) cause no change, and neither does the stepwise deletion of a purged folder's contents.
 */
export function changesOf(batch: ChangedBatch, lookup: ChangeLookup): readonly Change[] {
  const collected = new Collected();
  for (const event of batch.events) {
    collected.note(event);
    const drilled = event.kind === "drillEnded" ? lookup.nodeOfDrill(event.drillId) : undefined;
    if (drilled !== undefined) collected.nodes.add(drilled);
  }
  const changes: Change[] = [];
  for (const [entryId, sourceParentId] of collected.entries) {
    const entry = lookup.entry(entryId);
    if (entry !== undefined) changes.push(entryChange(entry, BigInt(sourceParentId ?? entry.parentId)));
  }
  for (const [entryId, { parentId, ownerId }] of collected.gone) {
    const value = { entryId: BigInt(entryId), parentId: BigInt(parentId), ownerId: BigInt(ownerId) };
    changes.push(create(ChangeSchema, { change: { case: "entryGone", value } }));
  }
  for (const ownerId of collected.emptied)
    changes.push(create(ChangeSchema, { change: { case: "trashGone", value: { ownerId: BigInt(ownerId) } } }));
  for (const nodeId of collected.nodes) {
    const node = lookup.node(nodeId);
    if (node !== undefined) changes.push(create(ChangeSchema, { change: { case: "node", value: { node } } }));
  }
  for (const userId of collected.accounts)
    changes.push(create(ChangeSchema, { change: { case: "account", value: { userId: BigInt(userId) } } }));
  for (const tokenSha256 of collected.sessions)
    changes.push(create(ChangeSchema, { change: { case: "sessionGone", value: { tokenSha256 } } }));
  if (batch.events.some(({ kind }) => kind === "replicationChanged" || kind === "machineChanged"))
    changes.push(create(ChangeSchema, { change: { case: "placement", value: {} } }));
  return changes;
}

function entryChange(entry: Entry, sourceParentId: bigint): Change {
  return {
    $typeName: "holdfast.master.v1.Change",
    change: { case: "entry", value: { $typeName: "holdfast.master.v1.EntryChanged", entry, sourceParentId } },
  };
}

class Collected {
  /** By entry id: the folder before the batch; 0 = the entry is new, undefined = it did not move. */
  readonly entries = new Map<number, number | undefined>();
  readonly gone = new Map<number, { readonly parentId: number; readonly ownerId: number }>();
  /** Owners whose trash was emptied. */
  readonly emptied = new Set<number>();
  readonly nodes = new Set<number>();
  /** Accounts that may do something else now. */
  readonly accounts = new Set<number>();
  /** Hashes of sessions' tokens and of app passwords. */
  readonly sessions: Uint8Array[] = [];

  note(event: DomainEvent): void {
    switch (event.kind) {
      case "folderCreated":
      case "fileCreated":
        this.entries.set(event.entryId, 0);
        return;
      case "versionCommitted":
      case "versionResaved":
      case "versionKept":
      case "versionPurged":
        this.#noteEntry(event.entryId, undefined);
        return;
      case "entryMoved":
      case "entryTrashed":
        this.#noteEntry(event.entryId, event.sourceParentId);
        return;
      case "entryRestored":
        this.#noteEntry(event.entryId, 0);
        return;
      case "entryAdopted":
        this.#noteEntry(event.entryId, undefined);
        return;
      case "userRemoved":
        this.#noteEntry(event.rootEntryId, 0);
        return;
      case "entryPurged":
        this.#noteGone(event);
        return;
      case "trashEmptied":
        this.emptied.add(event.ownerId);
        return;
      case "nodeJoined":
      case "nodeReported":
      case "nodeDown":
      case "nodeUp":
      case "nodeDraining":
      case "nodeDrained":
      case "nodeActivated":
      case "maintenanceStarted":
      case "nodeFailed":
      case "nodeRemoved":
      case "nodeReplaced":
      case "nodeLabelled":
      case "drillStarted":
        this.nodes.add(event.nodeId);
        return;
      case "userReplaced":
      case "userChanged":
      case "userLimitsChanged":
      case "userDisabled":
        this.accounts.add(event.userId);
        return;
      case "sessionEnded":
      case "appPasswordEnded":
        this.sessions.push(event.tokenSha256);
        return;
      default:
    }
  }

  #noteEntry(entryId: number, sourceParentId: number | undefined): void {
    if (!this.entries.has(entryId)) this.entries.set(entryId, sourceParentId);
  }

  #noteGone({ entryId, ownerId }: EventOf<"entryPurged">): void {
    if (ownerId === 0) return;
    this.gone.set(entryId, { parentId: this.entries.get(entryId) ?? 0, ownerId });
    this.entries.delete(entryId);
  }
}
