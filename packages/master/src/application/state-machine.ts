import { assert, isHoldfastError, must } from "@holdfast/base";
import { formatOfLevel, requireSupportedLevel } from "@holdfast/catalogue/format";
import { progressTable } from "@holdfast/domain/kernel";
import { readerOf, tablesOf, WriteBuffer } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import type { CommittedEntry, LogIndex, SnapshotSupport, StateMachine, StateSnapshot } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { ApplyError } from "./apply-error.ts";
import type { StateHashes } from "./state-hashes.ts";
import { foldEntry, readProgress, type FoldedAhead, type FoldedEntry } from "./fold-entry.ts";
import type { Replacement } from "./projections-store.ts";
import { stateSnapshots } from "./state-snapshots.ts";
import type { AppliedListener } from "./submission.ts";

/** Entries are applied in steps of at most this many rows or entries, so that the event loop is not blocked for long. */
const stepRowsMax = 1024;
const stepEntriesMax = 256;
/** The maximum number of void log entries that are remembered, so that their commands can be reported as failed. */
const voidIndexesMax = 10_000;

export interface ProjectionsOptions {
  /** The store that holds the tables. Only the state machine may write to it. */
  readonly store: KeyValueStore;
  readonly logger: Logger;
  /** Yields to the event loop. */
  readonly pause: () => Promise<void>;
  /**
   * The projections that are called, in this order, for every batch before its changes are written. Each projection may
   * add its own rows.
   */
  readonly projections?: readonly Projection[];
  /**
   * The data format that a build must support to open the store. It is raised before rows in a newer format are
   * written.
   */
  readonly formats?: { readonly format: number; raiseFormat(format: number): Promise<void> };
  /** Records state hashes for the comparison with other masters. */
  readonly hashes?: StateHashes;
  /**
   * The hooks for replacing the whole state with another master's state. If they are omitted, this master cannot
   * receive snapshots.
   */
  readonly replacing?: {
    readonly begin: () => Promise<Replacement>;
    /** Drops all caches in front of the store. */
    readonly forget: () => void;
  };
}

/** Called after a snapshot has replaced the state. The changes up to `index` are not reported individually. */
export type ReplacedListener = (index: number) => void;

/**
 * Derives additional rows from each applied batch. These rows have table tags from 0x60 to 0x7f, and `evolve` never
 * reads them.
 */
export type Projection = (
  view: WriteBuffer,
  applied: Pick<FoldedEntry, "batch" | "tables"> & { readonly index: number },
) => void;

/**
 * Applies committed Raft entries to the tables, in order. Each entry is written atomically with its index and the state
 * hash. Changes are not durable before `flush`; after a power cut they are applied again from the log.
 */
export class ProjectionsStateMachine implements StateMachine {
  private readonly options: ProjectionsOptions;
  private readonly listeners = new Set<AppliedListener>();
  private readonly replacedListeners = new Set<ReplacedListener>();
  private readonly writtenListeners: (() => void)[] = [];
  private readonly voidIndexes = new Set<number>();
  readonly snapshots?: SnapshotSupport;
  private applied: LogIndex;
  private logNeededAfter: LogIndex | undefined;
  private logObsoleteThrough: LogIndex | undefined;
  private rowsSincePause = 0;
  private ahead: { readonly data: Uint8Array; readonly folded: FoldedAhead } | undefined;

  constructor(options: ProjectionsOptions) {
    this.options = options;
    this.applied = readProgress(readerOf(options.store)).appliedIndex as LogIndex;
    const { store, replacing } = options;
    if (replacing === undefined) return;
    this.snapshots = stateSnapshots({
      store,
      replace: replacing.begin,
      onSwap: (index) => {
        replacing.forget();
        this.applied = index;
        this.voidIndexes.clear();
        for (const listener of this.replacedListeners) listener(index);
        for (const listener of this.writtenListeners) listener();
      },
    });
  }

  appliedIndex(): LogIndex {
    return this.applied;
  }

  /** Returns the applied index and the state hash at that index. */
  foldedState(): { readonly index: number; readonly stateHash: Uint8Array } {
    const { appliedIndex, stateHash } = readProgress(readerOf(this.options.store));
    return { index: appliedIndex, stateHash };
  }

  /** Whether this process skipped the entry's events, because they depend on an earlier batch that is missing. */
  isVoid(index: number): boolean {
    return this.voidIndexes.has(index);
  }

  /**
   * Keeps the changes that the leader has computed for a proposed entry. They are reused when an entry with the very
   * same `data` array is applied.
   */
  keepFoldedAhead(data: Uint8Array, folded: FoldedAhead): void {
    this.ahead = { data, folded };
  }

  /** Calls the listener for every applied batch. Returns a function that unsubscribes it. */
  onApplied(listener: AppliedListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Calls the listener whenever a snapshot has replaced the state. Returns a function that unsubscribes it. */
  onReplaced(listener: ReplacedListener): () => void {
    this.replacedListeners.add(listener);
    return () => this.replacedListeners.delete(listener);
  }

  /** Calls the listener whenever a change to the tables or to the applied index becomes visible to readers. */
  onWritten(listener: () => void): void {
    this.writtenListeners.push(listener);
  }

  async apply(entries: readonly CommittedEntry[], throughIndex: LogIndex): Promise<void> {
    let start = 0;
    while (start < entries.length) {
      const { buffer, end } = this.foldStep(entries, start);
      const last = entries[end - 1];
      assert(last !== undefined, "a step folds at least one entry");
      start = end;
      if (start === entries.length) this.advanceAppliedIndex(buffer, throughIndex);
      await this.commit(buffer, start === entries.length ? throughIndex : last.index);
      await this.pauseIfDue(buffer.rowCount());
    }
    if (entries.length === 0 && throughIndex > this.applied) {
      const buffer = new WriteBuffer(this.options.store);
      this.advanceAppliedIndex(buffer, throughIndex);
      await this.commit(buffer, throughIndex);
    }
  }

  async flush(): Promise<void> {
    await this.options.store.write([], { isDurable: true });
  }

  /** Opens a snapshot, and waits until the state that it contains is on disk. */
  async openDurableSnapshot(): Promise<StateSnapshot> {
    const snapshot = await must(this.snapshots, "the state can be copied").open();
    try {
      await this.flush();
      return snapshot;
    } catch (error) {
      await snapshot.close();
      throw error;
    }
  }

  /** Prevents Raft from deleting the entries after this index. Pass undefined if no entries are needed. */
  keepLogAfter(index: number | undefined): void {
    this.logNeededAfter = index as LogIndex | undefined;
  }

  neededAfterIndex(): LogIndex | undefined {
    return this.logNeededAfter;
  }

  /** Makes Raft delete the applied entries up to this index, even if other masters still lack them. */
  dropLogThrough(index: LogIndex): void {
    this.logObsoleteThrough = index;
  }

  obsoleteThroughIndex(): LogIndex | undefined {
    return this.logObsoleteThrough;
  }

  /** Applies the next few entries to a buffer. This is synchronous, so readers never see an entry half applied. */
  private foldStep(
    entries: readonly CommittedEntry[],
    start: number,
  ): { readonly buffer: WriteBuffer; readonly end: number } {
    const buffer = new WriteBuffer(this.options.store);
    let end = start;
    while (end < entries.length && end - start < stepEntriesMax && buffer.rowCount() < stepRowsMax) {
      const entry = entries[end];
      assert(entry !== undefined, "a position inside the entries");
      assert(entry.index > this.applied, "an entry is folded once");
      const appliedIndex = end === start ? this.applied : (entries[end - 1]?.index ?? 0);
      if (this.options.hashes?.isDigestDue(appliedIndex, entry.index) === true) {
        if (end > start) break;
        this.options.hashes.noteDigest(entry.index);
      }
      try {
        this.foldOne(buffer, entry);
      } catch (error) {
        // A `HoldfastError` means damaged tables or an entry from a newer version. Any other error is a bug.
        throw isHoldfastError(error) ? error : new ApplyError(entry, error);
      }
      end += 1;
    }
    return { buffer, end };
  }

  private foldOne(buffer: WriteBuffer, entry: CommittedEntry): void {
    const ahead = this.ahead?.data === entry.data ? this.ahead.folded : undefined;
    const { batch, before, isVoid, tables } = foldEntry(buffer, entry, ahead);
    requireSupportedLevel(tables, "The beginning of this cluster's log");
    this.options.hashes?.note(before, entry.index);
    if (isVoid) {
      this.rememberVoid(entry.index);
      this.options.logger.warn("master.batch_void", { index: entry.index, term: entry.term, actor: batch.actor });
      return;
    }
    for (const projection of this.options.projections ?? []) projection(buffer, { index: entry.index, batch, tables });
    const { atMs, actor, events } = batch;
    for (const listener of this.listeners) listener({ index: entry.index, atMs, actor, events, tables });
  }

  /** Advances the applied index over Raft's own entries, such as membership changes, which carry no events. */
  private advanceAppliedIndex(buffer: WriteBuffer, throughIndex: LogIndex): void {
    const progress = readProgress(readerOf(buffer));
    assert(throughIndex >= progress.appliedIndex, "the applied index never goes back");
    if (throughIndex === progress.appliedIndex) return;
    this.options.hashes?.note(progress, throughIndex + 1);
    tablesOf(buffer).set(progressTable, [], { ...progress, appliedIndex: throughIndex });
  }

  private async commit(buffer: WriteBuffer, index: LogIndex): Promise<void> {
    const { formats } = this.options;
    const changes = buffer.changes();
    const format = formatOfLevel(readerOf(buffer));
    if (formats !== undefined && format > formats.format) await formats.raiseFormat(format);
    const written = this.options.store.write(changes);
    this.applied = index;
    for (const listener of this.writtenListeners) listener();
    await written;
  }

  /**
   * Yields to the event loop from time to time. Writes to the store's cache resolve immediately, so applying a long
   * backlog would otherwise block all other work.
   */
  private async pauseIfDue(rowCount: number): Promise<void> {
    this.rowsSincePause += rowCount;
    if (this.rowsSincePause < stepRowsMax) return;
    this.rowsSincePause = 0;
    await this.options.pause();
  }

  private rememberVoid(index: number): void {
    this.voidIndexes.add(index);
    if (this.voidIndexes.size <= voidIndexesMax) return;
    const [oldest] = this.voidIndexes;
    if (oldest !== undefined) this.voidIndexes.delete(oldest);
  }
}
