import type { MachineRow } from "@holdfast/domain/cluster";
import type { DomainEvent } from "@holdfast/domain/kernel";
import { checkAgreement } from "@holdfast/domain/testing/check-agreement";
import { commitFile, DomainWorld } from "@holdfast/domain/testing/domain-world";
import { entryKind, entryTable, lineageOf, versionsOf } from "@holdfast/domain/tree";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import { tableRange } from "../indexes/table-range.ts";
import { listRecoveryRecords, positionAfter, type RecoveryPosition } from "../recovery-records/list-records.ts";
import { applyWithoutLog, recoverFiles } from "../recovery/recover-files.ts";
import { TestMaster } from "./test-master.ts";

const nothing: RecoveryPosition = { versionId: 0, changeNumber: undefined };

/** A cluster, and a machine that follows its recovery records. */
export class History {
  readonly world = new DomainWorld();
  readonly account = this.world.user();
  records: (Label | undefined)[] = [];
  readonly #leader = new TestMaster();
  readonly #batches: (readonly DomainEvent[])[] = [];
  #position = nothing;
  #contentCount = 0;

  constructor() {
    this.world.writer = { folderId: 0, mayLockObjects: true };
  }

  /** Stores a one-byte file whose content differs from every other file's. */
  save(parentId: number, name: string) {
    const inlineContent = Uint8Array.of(++this.#contentCount);
    const { userId } = this.account;
    return this.world.run(
      commitFile({ userId, parentId, name, inlineContent, sizeBytes: 1, conflict: ConflictPolicy.REPLACE }),
    );
  }

  async leader(): Promise<TestMaster> {
    const events = this.world.history.splice(0);
    this.#batches.push(events);
    await applyWithoutLog({ store: this.#leader.store, machine: this.#leader.stateMachine }, events, 1);
    return this.#leader;
  }

  async fetch({ isRewrite = false } = {}): Promise<void> {
    const { store, tables } = await this.leader();
    if (isRewrite) [this.records, this.#position] = [[], nothing];
    for await (const group of listRecoveryRecords(store, this.#position, async () => undefined))
      this.records.push(...group);
    this.#position = positionAfter(tables, this.#position);
  }

  async backUp(): Promise<TestMaster> {
    await this.leader();
    const backup = new TestMaster();
    for (const events of this.#batches)
      await applyWithoutLog({ store: backup.store, machine: backup.stateMachine }, events, 1);
    return backup;
  }

  /** Replays the records on top of a backup. */
  recover(backup: TestMaster): ReturnType<typeof recoverFiles> {
    const { records } = this;
    const read = async function* () {
      yield* records;
    };
    return recoverFiles({ store: backup.store, machine: backup.stateMachine }, read, Date.UTC(2027, 0));
  }

  /** Replays the records on top of a backup, and returns the files. */
  async restore(backup: TestMaster): Promise<string[]> {
    await this.recover(backup);
    return (await filesOf(backup)).map(({ path, contents }) => `${path}=${contents.join()}`).toSorted();
  }
}

/** Checks that the tables of a restored master are consistent with each other. */
export async function checkRestored({ store }: TestMaster): Promise<void> {
  const world = new DomainWorld();
  for (const [key] of world.view.all()) world.view.delete(key);
  for await (const [key, value] of store.range({ start: Uint8Array.of(0), end: Uint8Array.of(0xff) }))
    world.view.set(key, value);
  checkAgreement(world);
}

/** Every file, with the first byte of each of its versions. */
export async function filesOf({ store, tables }: TestMaster) {
  const files = [];
  for await (const [[entryId], entry] of tableRange(store, entryTable)) {
    const lineage = lineageOf(tables, entryId).toReversed();
    if (entry.kind !== entryKind.file || lineage.length === 0) continue;
    const isInTrash = lineage[0]?.trashedAtMs !== 0;
    const path = (isInTrash ? "trash:" : "") + lineage.map(({ name }) => name).join("/");
    const contents = [...versionsOf(tables, entry)].map(({ inlineContent }) => inlineContent[0]);
    files.push({ entryId, path, contents });
  }
  return files;
}

/** The row of a machine that has one master with the same id. */
export function machineWithId(machineId: number): MachineRow {
  return {
    machineId,
    name: `m${machineId}`,
    secretSha256: Uint8Array.of(machineId),
    joinTokenId: 0,
    host: "",
    wantsMaster: true,
    masters: [{ id: machineId, address: "", isLeaving: false }],
    hasGateway: true,
    gatewayUrl: "",
    nodeIds: [],
    isRemoved: false,
    replicationGoal: 0,
  };
}
