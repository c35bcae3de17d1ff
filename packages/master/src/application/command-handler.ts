import { assert, handledElsewhere, HoldfastError, InFlightMap, phrase } from "@holdfast/base";
import { decodeBatch, encodeBatch, evolveBatch } from "@holdfast/domain";
import { findOutcome } from "@holdfast/domain/kernel";
import type { DecideContext, EventBatch, ObservedNode } from "@holdfast/domain/kernel";
import { DecodedRows, readerOf, stepBudget, StepMeter } from "@holdfast/domain/store";
import type { Metrics } from "@holdfast/observability";
import type { ProposeOutcome, RaftNode } from "@holdfast/raft";
import type { Clock } from "@holdfast/runtime";
import { decodeOutcome } from "../wire/command.ts";
import type { CommitTimes } from "./commit-times.ts";
import { readProgress } from "./fold-entry.ts";
import { notLeader, tooBusy } from "./handler-errors.ts";
import { handlerMetrics, type HandlerMetrics } from "./handler-metrics.ts";
import { answerOf } from "./late-copies.ts";
import { isSameRequest, type RequestFingerprint } from "./request-fingerprint.ts";
import type { RowMap } from "./row-map.ts";
import type { ProjectionsStateMachine } from "./state-machine.ts";
import type { Submission, SubmitResult, Submitter } from "./submission.ts";

const defaultInFlightBatchesMax = 4096;
const inFlightBytesMax = 32 * 2 ** 20;
/** If leader time is ahead of the actual time by more than this, each batch records the actual time as well. */
const dateToleranceMs = 2000;
const batchBytesMax = 8 * 2 ** 20;

export interface CommandHandlerOptions {
  readonly raft: RaftNode;
  readonly store: RowMap;
  readonly stateMachine: Pick<ProjectionsStateMachine, "isVoid" | "proposals">;
  readonly clock: Clock;
  /** Returns the best estimate of the actual time. Pass it if `clock` can be ahead of the actual time. */
  readonly dateMs?: () => number;
  readonly metrics: Metrics;
  readonly commitTimes?: CommitTimes;
  /** Returns the nodes as the leader currently sees them. */
  readonly observedNodes: () => ReadonlyMap<number, ObservedNode>;
  readonly writeCopiesMin: number;
  /** While this returns true, the actor's commands are refused as if this master were not the leader yet. */
  readonly isHolding?: (actor: string) => boolean;
  /** Called before each command. A command that it submits is decided first. */
  readonly beforeSubmit?: () => void;
  /** The maximum number of batches in flight. Additional commands are refused with `tooBusy`. */
  readonly inFlightBatchesMax?: number;
}

/** A batch that has been proposed to Raft, but has neither been applied nor failed yet. */
interface InFlight {
  readonly sequence: number;
  /**
   * Resolves when the batch has been applied. Rejects if the batch failed, or if it is unknown whether it was
   * committed.
   */
  readonly done: Promise<number>;
}

interface RunningRequest {
  readonly fingerprint: RequestFingerprint | undefined;
  readonly answer: Promise<SubmitResult>;
}

/** The changes of one log entry. Its decisions and its events share the decoded rows. */
interface Changes {
  /** The log index that the entry is expected to get. */
  readonly index: number;
  readonly rows: DecodedRows;
  readonly meter: StepMeter;
}

/** The decisions of several commands that will be proposed as one log entry. */
interface Group extends Changes {
  readonly batches: EventBatch[];
  readonly done: Promise<number>;
  /** Set if a batch was only partly applied, which is a bug. None of the group's batches is then proposed. */
  failure?: { readonly error: unknown };
}

/**
 * Executes commands on the leader, deciding them synchronously and one at a time. For each command, the handler looks
 * for the outcome of an earlier attempt, decides the command against the applied state plus the batches in flight, and
 * proposes the resulting events to Raft. If a batch fails, every later batch in flight is void on all masters (see
 * `foldEntry`), and new commands are refused until those batches have settled.
 */
export class CommandHandler implements Submitter {
  private readonly options: CommandHandlerOptions;
  private readonly requests = new InFlightMap<string, RunningRequest>();
  private readonly counts: HandlerMetrics;
  private inFlight = 0;
  private inFlightBytes = 0;
  private term = 0;
  private nextSequence = 1;
  private lastAtMs = 0;
  /** True from the moment a batch fails until all later batches in flight have been settled. */
  private isDraining = false;
  private tail: InFlight | undefined;
  private group: Group | undefined;

  constructor(options: CommandHandlerOptions) {
    this.options = options;
    this.counts = handlerMetrics(options.metrics);
  }

  async submit(submission: Submission): Promise<SubmitResult> {
    const { requestId, actor, bypassesHold = false } = submission;
    if (!bypassesHold && this.options.isHolding?.(actor) === true) throw notLeader(this.options.raft);
    if (this.group === undefined) this.options.beforeSubmit?.();
    if (requestId === undefined) return this.decideAndPropose(submission);
    if (!/^[0-9A-Za-z_-]{1,64}$/.test(requestId))
      throw new HoldfastError(
        "invalidArgument",
        "A request id must have 1 to 64 letters, digits, dashes or underscores. Nothing was changed.",
      );
    const running = this.requests.get(requestId);
    if (running !== undefined) {
      requireSameRequest(submission, running.fingerprint);
      return { ...(await running.answer), events: [] };
    }
    const answer = this.answerOrRun(submission, requestId);
    this.requests.set(requestId, { fingerprint: submission.fingerprint, answer });
    try {
      return await answer;
    } finally {
      this.requests.delete(requestId);
    }
  }

  /**
   * Calls `submitAll` and combines all commands that it submits synchronously into one log entry. The commands must be
   * small, must have request ids, and must all come from the same actor.
   */
  inOneEntry<T>(submitAll: () => T): T {
    this.options.beforeSubmit?.();
    const { promise: done, resolve, reject } = Promise.withResolvers<number>();
    const { tail } = this;
    const group: Group = { batches: [], done, ...this.newChanges() };
    this.group = group;
    try {
      return submitAll();
    } finally {
      this.group = undefined;
      try {
        if (group.batches.length > 0) resolve(this.sendGroup(group));
      } catch (error) {
        this.tail = tail;
        reject(error);
      }
    }
  }

  /** Returns the number of batches in flight. */
  inFlightCount(): number {
    return this.inFlight;
  }

  private async answerOrRun(submission: Submission, requestId: string): Promise<SubmitResult> {
    this.enterTerm();
    const known = findOutcome(readerOf(this.options.store), requestId);
    if (known === undefined) return this.decideAndPropose(submission);
    const { requestFingerprint, ...outcome } = decodeOutcome(known.outcome);
    requireSameRequest(submission, requestFingerprint);
    this.counts.repeated.add();
    return { index: known.index, outcome, events: [] };
  }

  /** Runs synchronously up to the proposal, so that decisions never interleave. */
  private async decideAndPropose(submission: Submission): Promise<SubmitResult> {
    this.enterTerm();
    this.checkRoom();
    const context = this.contextFor(submission);
    const changes = this.group ?? this.newChanges();
    // A group is one step. Its caller sends it again, and the commands that are already done then cost nothing.
    if (changes.meter.cost > stepBudget / 2) throw tooBusy();
    changes.meter.budget = submission.budget ?? Infinity;
    const { decided, batch } = answerOf(
      changes.rows,
      submission,
      submission.decide(changes.rows, context, changes.index),
    );
    const { atMs, datedAtMs } = context;
    const place = {
      actor: submission.actor,
      atMs,
      ...(datedAtMs !== undefined && { datedAtMs }),
      sequence: this.nextSequence,
    };
    const index = await (batch === undefined ? this.confirmState() : this.propose({ ...batch, ...place }, changes));
    if (decided.ok) return { index, outcome: decided.value.outcome, events: decided.value.events };
    this.counts.refused.add();
    const { kind, message, phrase, reason } = decided.error;
    throw new HoldfastError(kind, phrase ?? message, { reason });
  }

  private enterTerm(): void {
    const { raft, store } = this.options;
    const status = raft.status();
    if (!status.isReadyLeader) throw notLeader(raft);
    if (status.term !== this.term) {
      // Batches of an earlier term are either applied by now or lost.
      this.options.stateMachine.proposals.clear();
      this.term = status.term;
      this.nextSequence = 1;
      this.isDraining = false;
      this.tail = undefined;
      this.inFlight = 0;
      this.inFlightBytes = 0;
      this.lastAtMs = Math.max(this.lastAtMs, readProgress(readerOf(store)).atMs);
    }
    if (this.isDraining && this.inFlight === 0) this.endDraining();
  }

  private endDraining(): void {
    const progress = readProgress(readerOf(this.options.store));
    this.nextSequence = progress.leadTerm === this.term ? progress.leadSequence + 1 : 1;
    this.isDraining = false;
    this.tail = undefined;
  }

  private checkRoom(): void {
    const batchesMax = this.options.inFlightBatchesMax ?? defaultInFlightBatchesMax;
    if (!this.isDraining && this.inFlight < batchesMax && this.inFlightBytes < inFlightBytesMax) return;
    this.counts.refusedBusy.add();
    throw tooBusy();
  }

  private contextFor(submission: Submission): DecideContext {
    const { clock, observedNodes, writeCopiesMin } = this.options;
    const atMs = this.group?.batches[0]?.atMs ?? Math.max(Math.floor(clock.wallMs()), this.lastAtMs, 0);
    const time = { atMs, ...this.dateBehind(atMs) };
    return { ...time, term: this.term, actor: submission.actor, writeCopiesMin, nodes: observedNodes() };
  }

  /**
   * Returns the actual time as a field for the batch if leader time is ahead of it. Leader time never moves backwards,
   * so it can stay ahead for days after the clocks have been set back.
   */
  private dateBehind(atMs: number): Pick<EventBatch, "datedAtMs"> {
    // The batches of a group are merged into one batch, so they all use the date of the first batch.
    const [first] = this.group?.batches ?? [];
    if (first !== undefined) return first.datedAtMs === undefined ? {} : { datedAtMs: first.datedAtMs };
    const dateMs = Math.max(1, Math.floor(this.options.dateMs?.() ?? atMs));
    return atMs - dateMs > dateToleranceMs ? { datedAtMs: dateMs } : {};
  }

  /**
   * Returns the log index for an answer that needs no batch of its own. The method first waits for the last batch
   * in flight, because the decision may depend on it. It also has Raft confirm that this master is still the leader.
   * That batch does not prove it, because the followers may have acknowledged it before they elected another leader.
   */
  private async confirmState(): Promise<number> {
    const confirmed = this.options.raft.readIndex();
    confirmed.catch(handledElsewhere);
    return Math.max((await this.tail?.done) ?? 0, await confirmed);
  }

  private newChanges(): Changes {
    const { raft, store, stateMachine } = this.options;
    const meter = new StepMeter();
    const index = stateMachine.proposals.nextIndex(raft.status().lastIndex);
    return { index, meter, rows: new DecodedRows(store.proposedTables(meter)) };
  }

  private propose(decided: EventBatch, changes: Changes): Promise<number> {
    // The leader keeps the changes, so it computes them from exactly what the followers will read. This also keeps the
    // rows from referring to the command's buffers, which the caller may reuse.
    const data = encodeWithinLimit(decided);
    const batch = decodeBatch(data);
    const { group } = this;
    if (group !== undefined) {
      group.batches.push(batch);
      try {
        this.evolveAhead(group, batch);
      } catch (error) {
        group.failure = { error };
      }
      this.tail = { sequence: batch.sequence, done: group.done };
      return group.done;
    }
    this.evolveAhead(changes, batch);
    return this.send(batch, data, changes);
  }

  /**
   * Applies a batch's events, but not its outcome, before the batch is proposed. If applying an event throws an
   * exception, the faulty batch never enters the log and therefore cannot crash the other masters.
   */
  private evolveAhead({ rows, index }: Changes, batch: EventBatch): void {
    const { atMs, actor } = batch;
    evolveBatch(rows, { ...batch, requestId: "" }, { index, atMs, actor });
  }

  private sendGroup(group: Group): Promise<number> {
    const { batches, failure } = group;
    if (failure !== undefined) throw failure.error;
    const [first, ...furtherOutcomes] = batches;
    assert(first !== undefined, "an empty group is not sent");
    // The batch that records a refusal has no changer.
    const changer = batches.find((one) => one.changer !== undefined)?.changer;
    const batch = { ...first, changer, events: batches.flatMap(({ events }) => events), furtherOutcomes };
    return this.send(batch, encodeWithinLimit(batch), group);
  }

  private send(batch: EventBatch, data: Uint8Array, { index, rows, meter }: Changes): Promise<number> {
    const { raft, store, stateMachine } = this.options;
    const { sequence, atMs } = batch;
    const changes = rows.changes();
    stateMachine.proposals.add({ index, data, batch, changes, withdraw: store.propose(changes, meter) });
    this.counts.rows.observe(changes.length);
    this.nextSequence += 1;
    this.lastAtMs = atMs;
    this.inFlight += 1;
    this.inFlightBytes += data.length;
    this.counts.inFlight.set(this.inFlight);
    const startedAtMs = this.options.clock.monotonicMs();
    const place = { sequence, bytes: data.length, term: this.term };
    const done = raft.propose(data).then((outcome) => {
      const durationMs = this.options.clock.monotonicMs() - startedAtMs;
      this.counts.commitMs.observe(durationMs);
      this.options.commitTimes?.note(place.term, durationMs);
      return this.settle(place, outcome);
    });
    this.tail = { sequence, done };
    // The submitter awaits `done`; without this handler Node.js would report an unhandled rejection.
    done.catch(handledElsewhere);
    return done;
  }

  private settle(place: { sequence: number; bytes: number; term: number }, outcome: ProposeOutcome): number {
    const isCurrent = place.term === this.term;
    if (isCurrent) {
      this.inFlight -= 1;
      this.inFlightBytes -= place.bytes;
      this.counts.inFlight.set(this.inFlight);
      assert(this.inFlight >= 0, "no more batches settle than were proposed");
    }
    if (outcome.kind === "applied" && !this.options.stateMachine.isVoid(outcome.index)) {
      if (isCurrent && this.tail?.sequence === place.sequence) this.tail = undefined;
      this.counts.committed.add();
      return outcome.index;
    }
    if (isCurrent) {
      this.options.stateMachine.proposals.clear();
      this.isDraining = true;
    }
    throw this.failure(outcome);
  }

  private failure(outcome: ProposeOutcome): HoldfastError {
    switch (outcome.kind) {
      case "notLeader":
        return notLeader(this.options.raft);
      case "overloaded":
        return tooBusy();
      case "applied":
      case "superseded":
        return new HoldfastError("unavailable", phrase("The change was interrupted and was not saved. Try again."));
      case "unknown":
        return new HoldfastError(
          "unavailable",
          phrase(
            "The change was interrupted and may or may not have been saved. Check the result before you try again.",
          ),
        );
    }
  }
}

function encodeWithinLimit(batch: EventBatch): Uint8Array {
  const data = encodeBatch(batch);
  if (data.length <= batchBytesMax) return data;
  throw new HoldfastError(
    "tooLarge",
    phrase("The change is too large. Nothing was changed. Try again with fewer items."),
  );
}

function requireSameRequest({ fingerprint = [] }: Submission, first: RequestFingerprint = []): void {
  if (isSameRequest(fingerprint, first)) return;
  throw new HoldfastError(
    "invalidArgument",
    "This request id (Idempotency-Key) was already used for another request. Nothing was changed. Use a new id.",
  );
}
