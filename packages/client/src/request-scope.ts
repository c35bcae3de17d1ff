import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Timer, Timers } from "@holdfast/runtime";

/** Passed along with everything that is done for one request. */
export interface RequestScope {
  /** 32 random hex digits, sent with every call for this request. */
  readonly requestId: string;
  /** Aborts when the caller does not want the result any more. */
  readonly signal: AbortSignal;
  /** The lock tokens that the request presents. Every change that it makes carries them. */
  readonly lockTokens?: readonly string[];
  /** Set by `patient`: how long each step waits for the end of an election, for a node, or for a busy leader. */
  readonly patienceMs?: number | undefined;
}

/** Proxies hang up after 50 s (HAProxy in Debian) or 60 s (nginx). */
const patienceMs = 45_000;

/** The scope of a client that takes an error badly, such as a sync client or a phone: short trouble is waited out. */
export function patient(scope: RequestScope): RequestScope {
  return { ...scope, patienceMs };
}

const troublePauseMs = 1000;
/** What the first and the last attempt take, with their own retries. */
const attemptsMs = 8000;

/** Repeats work on nodes after `unavailable` or `tooBusy`, until the scope's patience has run out. */
export async function patiently<T>(timers: Timers, scope: RequestScope, work: () => Promise<T>): Promise<T> {
  let isOver = false;
  let timer: Timer | undefined;
  try {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (scope.patienceMs === undefined || isOver || !isHoldfastError(error, "unavailable", "tooBusy")) throw error;
      }
      timer ??= timers.after(scope.patienceMs - attemptsMs, () => void (isOver = true));
      await timers.sleep(troublePauseMs, scope.signal);
    }
  } finally {
    timer?.cancel();
  }
}

/** Throws `cancelled` if the caller has aborted the request. */
export function assertWanted(scope: RequestScope): void {
  if (scope.signal.aborted) throw cancelledError();
}

/** The error of an aborted request. */
export function cancelledError(): HoldfastError {
  return new HoldfastError("cancelled", "The caller gave up; nothing became visible.");
}

/** Wraps an unexpected error as `internal`, because only HoldfastErrors may be sent to other processes. */
export function toHoldfastError(thrown: unknown): HoldfastError {
  if (thrown instanceof HoldfastError) return thrown;
  return new HoldfastError("internal", "Something went wrong inside the client library; nothing became visible.", {
    cause: thrown,
  });
}
