/**
 * All error kinds that may be sent between processes. They correspond to `holdfast.errors.v1.ErrorKind`, where each is
 * explained. Only append to this list.
 */
export const errorKinds = [
  "invalidArgument",
  "notFound",
  "nameTaken",
  "wouldCycle",
  "versionConflict",
  "notEmpty",
  "unauthenticated",
  "denied",
  "quotaExceeded",
  "noSpace",
  "tooBusy",
  "notLeader",
  "unavailable",
  "deadline",
  "cancelled",
  "checksumMismatch",
  "dataLoss",
  "wrongCluster",
  "precondition",
  "tooLarge",
  "diskFailed",
  "internal",
  "passwordNeeded",
  "locked",
] as const;

export type ErrorKind = (typeof errorKinds)[number];

/** Tells errors of one kind apart for S3. The names are its error codes, except `KeySpellingConflict`. */
const errorReasons = [
  "NoSuchBucket",
  "NoSuchKey",
  "NoSuchUpload",
  "InvalidBucketName",
  "BucketAlreadyOwnedByYou",
  "BucketAlreadyExists",
  "BucketNotEmpty",
  "KeyTooLongError",
  "ExistingObjectIsDirectory",
  "ObjectParentIsFile",
  "KeySpellingConflict",
  "PreconditionFailed",
  "NoSuchVersion",
  "InvalidBucketState",
  "InvalidRequest",
  "MethodNotAllowed",
] as const;

export type ErrorReason = (typeof errorReasons)[number];

/** The reason that another process has sent; undefined if it is empty or unknown. */
export function errorReasonOf(sent: string | undefined): ErrorReason | undefined {
  return errorReasons.find((reason) => reason === sent);
}

export interface HoldfastErrorDetail {
  readonly reason?: ErrorReason | undefined;
  /** Only with `notLeader`: host:port of the current leader, if known. */
  readonly leaderAddress?: string;
  /** Id of the failed request. */
  readonly requestId?: string;
  /** Only for the log; never sent to another process. */
  readonly cause?: unknown;
}

/**
 * The only error that is sent between processes. `message` tells the user what happened, what is safe and what to do;
 * it must not contain secrets. Pure code returns refusals as values (`Result`); the application layer throws them as
 * this error.
 */
export class HoldfastError extends Error {
  override readonly name = "HoldfastError";
  readonly kind: ErrorKind;
  readonly reason: ErrorReason | undefined;
  readonly leaderAddress: string | undefined;
  readonly requestId: string | undefined;

  constructor(kind: ErrorKind, message: string, detail: HoldfastErrorDetail = {}) {
    super(message, detail.cause === undefined ? undefined : { cause: detail.cause });
    this.kind = kind;
    this.reason = detail.reason;
    this.leaderAddress = detail.leaderAddress;
    this.requestId = detail.requestId;
  }
}

/** Tests for a `HoldfastError`, optionally of one of the given kinds. */
export function isHoldfastError(thrown: unknown, ...kinds: readonly ErrorKind[]): thrown is HoldfastError {
  return thrown instanceof HoldfastError && (kinds.length === 0 || kinds.includes(thrown.kind));
}

/** Ends every error message about a full cluster. */
export const howToMakeRoom =
  "Emptying the trash or deleting files permanently makes room; an administrator can free disk space or add a node.";

/** The message of `tooBusy` for a caller that lacks space which is being freed. */
export const makingRoomMessage = "What was deleted is making room. Nothing was changed; retry in a moment.";
