/** Collects the events of one step of a rewind, and checks them against the rules that commands must follow too. */
import { asAccount, ok, type Result } from "@holdfast/base";
import { SkipReason } from "@holdfast/proto/rewind/v1/model";
import { checkAuditLog } from "../../changes/checks/audit-log.ts";
import { keepRestricted } from "../../changes/checks/keep-restricted.ts";
import { runningCopies } from "../../changes/entries/running-copies.ts";
import { decideLeaving } from "../../files/copy/decide.ts";
import { judgeLocks } from "../../files/locks/judge.ts";
import type { Changer } from "../../kernel/changer.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import type { MayDraft, ReadsDeclarations } from "../../kernel/feature.ts";
import { nextId } from "../../kernel/state.ts";
import { checkObjectLock } from "../../s3/objects/judge-object-lock.ts";
import type { TableReader } from "../../store/tables.ts";
import { hasLocks } from "../../tree/access/locks.ts";
import { isVersioningUsed, versioningIn } from "../../tree/buckets/bucket-versioning.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { childNamed } from "../../tree/places/children.ts";

/** What a step needs from the dispatcher. */
export interface StepContext extends MayDraft, ReadsDeclarations {
  readonly atMs: number;
}

/** This index is higher than any real one, so the folders that the draft changes count as changed. */
const draftIndex = 2 ** 52;

/**
 * A draft that applies the events of files only when a later decision could depend on them. Most steps change only
 * files that have nothing to do with one another, and then the draft applies nothing at all.
 *
 * `tables` always shows the current folders. To read a file or to look up a name, use `entry` and `childNamed`.
 */
export class StepDraft {
  readonly tables: TableReader;
  readonly events: DomainEvent[] = [];
  readonly #draft: Draft;
  readonly #context: StepContext & { readonly changer: Changer };
  readonly #hasCopies: boolean;
  #appliedCount = 0;
  #lastVersionId = 0;
  readonly #staleIds = new Set<number>();
  readonly #staleNames = new Set<string>();

  constructor(base: TableReader, context: StepContext & { readonly changer: Changer }) {
    this.#draft = createDraft(base, context, { index: draftIndex, atMs: context.atMs, changer: context.changer });
    this.#context = context;
    this.#hasCopies = runningCopies(base).length > 0;
    this.tables = this.#draft.tables;
  }

  /** Returns the number of rows that the draft holds in memory. */
  rowCount(): number {
    return this.#draft.rowCount() + this.#draft.readCount();
  }

  /** Reads the current row of an entry. */
  entry(entryId: number): EntryRecord | undefined {
    if (this.#staleIds.has(entryId)) this.flush();
    return this.tables.get(entryTable, [entryId]);
  }

  /** Returns the entry that currently has a name in a folder. */
  childNamed(folderId: number, name: string): ReturnType<typeof childNamed> {
    if (this.#staleNames.has(`${folderId}/${name}`)) this.flush();
    const child = childNamed(this.tables, folderId, name);
    if (child === undefined || !this.#staleIds.has(child.entryId)) return child;
    this.flush();
    return childNamed(this.tables, folderId, name);
  }

  /** Returns an unused id for a version or a delete marker. */
  nextVersionId(): number {
    this.#lastVersionId = Math.max(nextId(this.tables, "version"), this.#lastVersionId + 1);
    return this.#lastVersionId;
  }

  /**
   * Checks events against locks, Object Lock, the audit log, restricted paths and running folder copies. Returns them
   * together with the events that these rules add, or the reason why they are not allowed.
   */
  judge(events: readonly DomainEvent[]): Result<readonly DomainEvent[], SkipReason> {
    const { tables } = this;
    const context = this.#context;
    if (checkObjectLock(tables, events, context) !== undefined) return { ok: false, error: SkipReason.OBJECT_LOCK };
    const principal = asAccount(context.changer.userId);
    if (checkAuditLog(tables, events, { principal }) !== undefined) return { ok: false, error: SkipReason.DENIED };
    const [first] = events;
    const isLeaving = first?.kind === "entryMoved" || first?.kind === "entryTrashed";
    const endedCopies = this.#hasCopies && isLeaving ? decideLeaving(tables, first.entryId) : ok([]);
    const kept = keepRestricted(tables, events, principal.userId);
    if (!kept.ok) return { ok: false, error: SkipReason.DENIED };
    const decision = { events: kept.value, outcome: {} };
    const judged = hasLocks(tables) ? judgeLocks(tables, decision, { ...context, principal }) : ok(decision);
    if (!endedCopies.ok || !judged.ok) return { ok: false, error: SkipReason.LOCKED };
    return ok(endedCopies.value.length === 0 ? judged.value.events : [...endedCopies.value, ...judged.value.events]);
  }

  /** Adds the events of one entry. The events of a folder are applied immediately. */
  add(events: readonly DomainEvent[], { isFolder }: { readonly isFolder: boolean }): void {
    this.events.push(...events);
    if (isFolder || !events.every((event) => this.#defer(event))) this.flush();
  }

  /** Applies the events if a file has arrived in a folder, so that the sets of children contain every file. */
  flushArrivals(): void {
    if (this.#staleNames.size > 0) this.flush();
  }

  /** Applies all events that have been added. */
  flush(): void {
    if (this.#appliedCount === this.events.length) return;
    this.#draft.add(this.events.slice(this.#appliedCount));
    this.#appliedCount = this.events.length;
    this.#staleIds.clear();
    this.#staleNames.clear();
  }

  /** Notes what an event changes. Returns false if it may change more than one file and its name. */
  #defer(event: DomainEvent): boolean {
    if (event.kind === "entryMoved" || event.kind === "entryRestored")
      this.#staleNames.add(`${event.targetParentId}/${event.targetName}`);
    else if (event.kind !== "entryTrashed" && event.kind !== "versionCommitted") return false;
    this.#staleIds.add(event.entryId);
    if (event.kind === "entryTrashed" || !isVersioningUsed(this.tables)) return true;
    // A default retention protects the file and the folders above it, which `judge` must see.
    const folderId =
      event.kind === "versionCommitted" ? this.tables.get(entryTable, [event.entryId])?.parentId : event.targetParentId;
    return versioningIn(this.tables, folderId ?? 0)?.defaultMode === undefined;
  }
}
