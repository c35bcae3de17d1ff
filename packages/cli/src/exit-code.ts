import { Code, ConnectError } from "@connectrpc/connect";
import {
  errorCodeOf,
  errorKindOfStatusCode,
  errorKinds,
  errorMessageOf,
  HoldfastError,
  isSystemError,
  type ErrorKind,
} from "@holdfast/base";
import { ErrorDetailSchema } from "@holdfast/proto/errors/v1/errors";
import { localFailure } from "./local/local-failure.ts";

/** The exit codes of the `holdfast` command. Scripts rely on these numbers, so they must never change. */
export const exitCodes = {
  ok: 0,
  other: 1,
  usage: 2,
  notFound: 3,
  conflict: 4,
  denied: 5,
  noSpace: 6,
  unavailable: 7,
  partial: 8,
  checksum: 9,
  unhealthy: 12,
  interrupted: 130,
} as const;

const exitCodeByKind = {
  invalidArgument: exitCodes.usage,
  notFound: exitCodes.notFound,
  nameTaken: exitCodes.conflict,
  wouldCycle: exitCodes.conflict,
  versionConflict: exitCodes.conflict,
  notEmpty: exitCodes.conflict,
  locked: exitCodes.conflict,
  unauthenticated: exitCodes.denied,
  denied: exitCodes.denied,
  quotaExceeded: exitCodes.noSpace,
  noSpace: exitCodes.noSpace,
  tooBusy: exitCodes.unavailable,
  notLeader: exitCodes.unavailable,
  unavailable: exitCodes.unavailable,
  deadline: exitCodes.unavailable,
  cancelled: exitCodes.interrupted,
  checksumMismatch: exitCodes.checksum,
  dataLoss: exitCodes.checksum,
  wrongCluster: exitCodes.other,
  precondition: exitCodes.conflict,
  tooLarge: exitCodes.usage,
  diskFailed: exitCodes.other,
  internal: exitCodes.other,
  passwordNeeded: exitCodes.denied,
} as const satisfies Record<ErrorKind, number>;

/** An error in the command line. The command exits with code 2. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** Ends the command with an exit code that reports a result, such as 12 (unhealthy) or 8 (partial transfer). */
export class ExitSignal extends Error {
  override readonly name = "ExitSignal";
  readonly code: number;
  /** With `--json`, this value is printed instead of the message. */
  readonly document: unknown;

  constructor(code: number, message: string, document?: unknown) {
    super(message);
    this.code = code;
    this.document = document;
  }
}

/** Returns the exit code for a thrown error. */
export function exitCodeOf(thrown: unknown): number {
  if (thrown instanceof UsageError) return exitCodes.usage;
  if (thrown instanceof ExitSignal) return thrown.code;
  return thrown instanceof HoldfastError ? exitCodeByKind[thrown.kind] : exitCodes.other;
}

/**
 * Converts any error from a call to a `HoldfastError`. If the gateway attached an error detail, that detail determines
 * the kind. Otherwise, the kind is derived from the connection error or the status code.
 */
export function toHoldfastError(thrown: unknown): HoldfastError {
  if (thrown instanceof HoldfastError) return thrown;
  if (isSystemError(thrown)) return localFailure(thrown, thrown.path ?? "A file on this machine", "read");
  const error = ConnectError.from(thrown);
  const detail = error.findDetails(ErrorDetailSchema)[0];
  if (detail !== undefined) {
    // The protocol's enum lists the kinds in the same order, after its unspecified value 0.
    const kind = errorKinds[detail.kind - 1] ?? "internal";
    return new HoldfastError(kind, detail.message, { requestId: detail.requestId, cause: thrown });
  }
  const cause = error.cause;
  const code = errorCodeOf(cause) ?? "";
  if (/CERT|LEAF_SIGNATURE/.test(code)) {
    const reason = errorMessageOf(cause).replace(/;.*/, "");
    const advice = "If the server uses a private certificate authority, open /trust on the server to install it.";
    const message = `The server's certificate is not trusted: ${reason}. Nothing was sent. ${advice}`;
    return new HoldfastError("denied", message, { cause });
  }
  // The Connect library reports some connection errors, such as EPIPE, with the status `Internal`. Check the system
  // error code of the cause to recognise them.
  if (code.startsWith("E")) {
    return new HoldfastError(
      "unavailable",
      `The server cannot be reached (${code}). The request may or may not have been completed. Try again.`,
      { cause },
    );
  }
  return new HoldfastError(errorKindOfStatusCode(error.code) ?? "internal", error.rawMessage, { cause: thrown });
}

/** Whether a call failed because the gateway does not implement the method, which happens with older gateways. */
export function isUnknownRequest(error: unknown): boolean {
  return error instanceof HoldfastError && ConnectError.from(error.cause).code === Code.Unimplemented;
}
