import { errorKinds, type ErrorKind } from "@holdfast/base";

/** Status codes of the gRPC protocol. Source: https://grpc.github.io/grpc/core/md_doc_statuscodes.html */
export const grpcStatus = {
  ok: 0,
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

/**
 * Whether a request may be retried after an error, with the same request id. `never`: the response would be the same.
 * `later`: retry at the same server after a pause. `elsewhere`: retry at another server immediately.
 */
export type RetryClass = "never" | "later" | "elsewhere";

interface ErrorCode {
  /** The gRPC status code, for clients other than Holdfast's own. */
  readonly status: number;
  readonly retry: RetryClass;
}

/** Describes how each error kind is sent over the network. Omitting a kind from this table is a type error. */
export const codeByKind = {
  invalidArgument: { status: grpcStatus.invalidArgument, retry: "never" },
  notFound: { status: grpcStatus.notFound, retry: "never" },
  nameTaken: { status: grpcStatus.alreadyExists, retry: "never" },
  wouldCycle: { status: grpcStatus.failedPrecondition, retry: "never" },
  versionConflict: { status: grpcStatus.aborted, retry: "never" },
  notEmpty: { status: grpcStatus.failedPrecondition, retry: "never" },
  unauthenticated: { status: grpcStatus.unauthenticated, retry: "never" },
  denied: { status: grpcStatus.permissionDenied, retry: "never" },
  quotaExceeded: { status: grpcStatus.resourceExhausted, retry: "never" },
  noSpace: { status: grpcStatus.resourceExhausted, retry: "never" },
  tooBusy: { status: grpcStatus.resourceExhausted, retry: "later" },
  notLeader: { status: grpcStatus.unavailable, retry: "elsewhere" },
  unavailable: { status: grpcStatus.unavailable, retry: "elsewhere" },
  deadline: { status: grpcStatus.deadlineExceeded, retry: "never" },
  cancelled: { status: grpcStatus.cancelled, retry: "never" },
  checksumMismatch: { status: grpcStatus.dataLoss, retry: "never" },
  dataLoss: { status: grpcStatus.dataLoss, retry: "never" },
  wrongCluster: { status: grpcStatus.failedPrecondition, retry: "never" },
  precondition: { status: grpcStatus.failedPrecondition, retry: "never" },
  tooLarge: { status: grpcStatus.outOfRange, retry: "never" },
  diskFailed: { status: grpcStatus.internal, retry: "never" },
  internal: { status: grpcStatus.internal, retry: "never" },
  passwordNeeded: { status: grpcStatus.permissionDenied, retry: "never" },
  locked: { status: grpcStatus.failedPrecondition, retry: "never" },
} as const satisfies Record<ErrorKind, ErrorCode>;

/** Number of a kind in `holdfast.errors.v1.ErrorKind`, which has the order of `errorKinds` and starts at 1. */
export function errorKindToWire(kind: ErrorKind): number {
  return errorKinds.indexOf(kind) + 1;
}

/** Inverse of `errorKindToWire`; an unknown number counts as `internal`. */
export function errorKindFromWire(wireKind: number): ErrorKind {
  return errorKinds[wireKind - 1] ?? "internal";
}

/** Whether and where to retry after an error of this kind. */
export function retryClassOf(kind: ErrorKind): RetryClass {
  return codeByKind[kind].retry;
}
