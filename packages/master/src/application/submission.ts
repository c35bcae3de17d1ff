import type { CommandOutcome, DecideContext, DecideResult, DomainEvent } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { RequestFingerprint } from "./request-fingerprint.ts";

/** A request to change the cluster's state. It comes either from a caller's command or from a controller. */
export interface Submission {
  /**
   * The id that every retry of the request repeats. It has 1 to 64 letters, digits, dashes or underscores. Controllers
   * do not retry, so their submissions have no id.
   */
  readonly requestId?: string | undefined;
  /**
   * The fingerprint is stored with the outcome. A later request with the same request id but a different fingerprint is
   * refused.
   */
  readonly fingerprint?: RequestFingerprint;
  /** See `ExecuteRequest.has_client_id`. If it is set, the answer is committed even if nothing changes. */
  readonly hasClientId?: boolean | undefined;
  /** If set, the submission is accepted even while the master refuses all other changes; see `RollbackGuard`. */
  readonly bypassesHold?: true;
  /** The submission is refused with `tooLarge` if deciding and applying it costs more than this. See `StepMeter`. */
  readonly budget?: number;
  /** See `EventBatch.actor`. */
  readonly actor: string;
  /**
   * Decides which events to commit, and must be pure and synchronous. The leader calls it once, with tables that
   * include the changes of the batches in flight. `index` is the log index that the events are expected to get.
   */
  readonly decide: (tables: TableReader, context: DecideContext, index: number) => DecideResult;
}

export interface SubmitResult {
  /** The log index of the change. A read that asks for at least this index sees the change. */
  readonly index: number;
  readonly outcome: CommandOutcome;
  /** The committed events. The list is empty if the request was a retry, or if nothing had to change. */
  readonly events: readonly DomainEvent[];
}

export interface Submitter {
  /**
   * Resolves when the events have been committed and applied on this master. A refused command throws an error of the
   * refusal's kind. Other errors are `notLeader` (with the leader's address), `tooBusy` (nothing was changed) and
   * `invalidArgument` (the request id is malformed or belongs to another request). After `unavailable`, the change may
   * have been made, so retry with the same request id.
   */
  submit(submission: Submission): Promise<SubmitResult>;
}

/** A batch that was just applied. Listeners get each batch once per process, in log order. */
export interface AppliedBatch {
  readonly index: number;
  readonly atMs: number;
  readonly actor: string;
  readonly events: readonly DomainEvent[];
  /** The tables immediately after this batch was applied. They are valid only until the listener returns. */
  readonly tables: TableReader;
}

/**
 * Called synchronously when a batch is applied. The batch's changes are written in the same turn of the event loop, so
 * any read that the listener triggers will see them. The listener must not throw.
 */
export type AppliedListener = (batch: AppliedBatch) => void;
