import { HoldfastError } from "@holdfast/base";

/** Passed along with everything that is done for one request. */
export interface RequestScope {
  /** 32 random hex digits, sent with every call for this request. */
  readonly requestId: string;
  /** Aborts when the caller does not want the result any more. */
  readonly signal: AbortSignal;
  /** The lock tokens that the request presents. Every change that it makes carries them. */
  readonly lockTokens?: readonly string[];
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
