import { HoldfastError, type ErrorKind } from "@holdfast/base";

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
