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
  /**
   * How long each step keeps retrying during an election, or while a node or the leader is unavailable. See
   * `withLongRetries`.
   */
  readonly retryForMs?: number | undefined;
}

/** This stays below the timeouts of reverse proxies: 50 s for HAProxy in Debian, and 60 s for nginx. */
const longRetryForMs = 45_000;

/**
 * Makes a request retry through short outages. Use it for clients that handle errors badly, such as sync clients and
 * mobile apps.
 */
export function withLongRetries(scope: RequestScope): RequestScope {
  return { ...scope, retryForMs: longRetryForMs };
}

const retryPauseMs = 1000;
/** The time that is reserved for the first and the last attempt, which have retries of their own. */
const attemptsMs = 8000;

/**
 * Retries an operation on nodes after `unavailable` or `tooBusy`, for up to the scope's `retryForMs`. Without that, it
 * makes one attempt.
 */
export async function retryTransientErrors<T>(timers: Timers, scope: RequestScope, work: () => Promise<T>): Promise<T> {
  let isOver = false;
  let timer: Timer | undefined;
  try {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (scope.retryForMs === undefined || isOver || !isHoldfastError(error, "unavailable", "tooBusy")) throw error;
      }
      timer ??= timers.after(scope.retryForMs - attemptsMs, () => void (isOver = true));
      await timers.sleep(retryPauseMs, scope.signal);
    }
  } finally {
    timer?.cancel();
  }
}

/** Throws `cancelled` if the caller has aborted the request. */
export function throwIfCancelled(scope: RequestScope): void {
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
