/**
 * Handlers for `catch` that list the errors a caller expects. Each handler turns an expected error into undefined and
 * rethrows all other errors, so that a bug or a failing disk never looks like an empty result.
 */
import { type ErrorKind, isFailedPrecondition, isHoldfastError, type PreconditionReason } from "./errors.ts";
import { errorCodeOf, isSystemError } from "./thrown.ts";

type CatchHandler = (thrown: unknown) => undefined;

function ignoring(isExpected: (thrown: unknown) => boolean): CatchHandler {
  return (thrown) => {
    if (!isExpected(thrown)) throw thrown;
  };
}

/** Ignores a `HoldfastError` of one of these kinds. */
export function ignoringKinds(...kinds: readonly [ErrorKind, ...ErrorKind[]]): CatchHandler {
  return ignoring((thrown) => isHoldfastError(thrown, ...kinds));
}

/** Ignores a `precondition` with this reason; see `isFailedPrecondition`. */
export function ignoringPrecondition(reason: PreconditionReason): CatchHandler {
  return ignoring((thrown) => isFailedPrecondition(thrown, reason));
}

/** Ignores an error of Node.js with one of these codes, such as "ENOENT". */
export function ignoringCodes(...codes: readonly [string, ...string[]]): CatchHandler {
  return ignoring((thrown) => codes.includes(errorCodeOf(thrown) ?? ""));
}

/** Ignores the errors of one class, such as `DOMException` when a browser refuses something. */
export function ignoringInstancesOf(errorClass: new (...parameters: never[]) => Error): CatchHandler {
  return ignoring((thrown) => thrown instanceof errorClass);
}

/** Ignores the error for a file or folder that does not exist. */
export const ignoreMissingFile = ignoringCodes("ENOENT", "ENOTDIR");

/** Ignores every error of the operating system. Use it only for optional work, such as cleaning up or caching. */
export const ignoreSystemError = ignoring(isSystemError);

/** Ignores every `HoldfastError`. Use it only for an optional request, or an optional operation of a port. */
export const ignoreHoldfastError = ignoring(isHoldfastError);

/**
 * Marks a rejection as handled, for a promise whose error reaches its caller by another route. Without a handler,
 * Node.js would end the process, and a browser would log the error.
 */
export function handledElsewhere(): undefined {
  return undefined;
}
