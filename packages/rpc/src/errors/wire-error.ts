import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { decodePhrase, encodePhrase, errorReasonOf, HoldfastError, phrase, stackOf, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { ErrorDetailSchema, type ErrorKind as WireErrorKind } from "@holdfast/proto/errors/v1/errors";
import type { Random } from "@holdfast/runtime";
import { versionMismatch } from "../protocol-version.ts";
import { codeByKind, errorKindFromWire, errorKindToWire, grpcStatus } from "./code-table.ts";

/** Name of the header with the request id. Every build of Holdfast sends it with every call. */
export const requestIdHeader = "holdfast-request-id";
/** Name of the trailer with the `ErrorDetail`. */
export const errorTrailer = "holdfast-error-bin";
/** Longer error messages are truncated, because HTTP/2 limits the size of trailers. */
const messageLengthMax = 2048;
/**
 * The maximum length of an error's translatable phrase. A longer phrase is not sent, because HTTP/2 limits the size of
 * trailers, and the error is then shown in English.
 */
const phraseLengthMax = 2048;

export interface WireError {
  readonly status: number;
  readonly message: string;
  /** An encoded `holdfast.errors.v1.ErrorDetail`. */
  readonly detail: Uint8Array;
}

/** Encodes an error without its cause. */
export function toWireError(error: HoldfastError, requestId: string): WireError {
  const message = error.message.slice(0, messageLengthMax).toWellFormed();
  const phraseJson = encodePhrase(error.phrase);
  const detail = create(ErrorDetailSchema, {
    // The cast is safe: a test compares the numbers of `errorKindToWire` with the protobuf enum.
    kind: errorKindToWire(error.kind) as WireErrorKind,
    message,
    requestId,
    leaderAddress: error.leaderAddress ?? "",
    reason: error.reason ?? "",
    phraseJson: phraseJson.length > phraseLengthMax ? "" : phraseJson,
  });
  return { status: codeByKind[error.kind].status, message, detail: toBinary(ErrorDetailSchema, detail) };
}

/**
 * Converts an error to the form in which a caller in another process would receive it, but skips the encoding. Direct
 * calls use this function.
 */
export function asReceived(
  { kind, message, phrase: translatable, reason, leaderAddress = "" }: HoldfastError,
  requestId: string,
): HoldfastError {
  const detail = leaderAddress === "" ? { requestId, reason } : { requestId, reason, leaderAddress };
  const wording = message.length > messageLengthMax ? message.slice(0, messageLengthMax) : (translatable ?? message);
  return new HoldfastError(kind, typeof wording === "string" ? wording.toWellFormed() : wording, detail);
}

/**
 * Decodes the error of a failed call. If there is no detail, as in a proxy's response, the error is derived from the
 * gRPC status.
 */
export function fromWireError(status: number, message: string, detail: Uint8Array | undefined): HoldfastError {
  if (detail !== undefined) {
    try {
      const sent = fromBinary(ErrorDetailSchema, detail);
      const { kind, phraseJson, requestId, leaderAddress, reason } = sent;
      return new HoldfastError(errorKindFromWire(kind), decodePhrase(phraseJson) ?? sent.message, {
        requestId,
        reason: errorReasonOf(reason),
        ...(leaderAddress === "" ? {} : { leaderAddress }),
      });
    } catch (cause) {
      return new HoldfastError("unavailable", "The server returned an error that cannot be decoded. Try again.", {
        cause,
      });
    }
  }
  switch (status) {
    case grpcStatus.deadlineExceeded:
      return noAnswerInTime();
    case grpcStatus.resourceExhausted:
      return new HoldfastError("tooLarge", `A message exceeds the size limit: ${message}`);
    case grpcStatus.unimplemented:
      // Only the builds from before protocol versions refuse a path without a message.
      return message === "" ? versionMismatch() : unknownMethod();
    default:
      return new HoldfastError(
        "unavailable",
        `The server cannot be reached or has stopped responding (${message}). The request may or may not have been carried out.`,
      );
  }
}

/** The error that a client gets when its call times out. */
export function noAnswerInTime(): HoldfastError {
  return new HoldfastError("deadline", "The request timed out. It may or may not have been carried out.");
}

/** The error of a call to a method that the server does not implement. */
export function unknownMethod(): HoldfastError {
  return new HoldfastError("precondition", "The server at this address does not handle this kind of request.");
}

export interface IncidentPorts {
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Converts the value that a handler threw into the error for its client. An expected `HoldfastError` is returned
 * unchanged. Any other error is logged with an incident id, and the client gets an `internal` error that reveals
 * nothing but the id.
 */
export function toHoldfastError(
  thrown: unknown,
  ports: IncidentPorts,
  where: { readonly method: string; readonly requestId: string },
): HoldfastError {
  if (thrown instanceof HoldfastError && thrown.kind !== "internal") return thrown;
  const incidentId = toHex(ports.random.bytes(6));
  const stack = stackOf(thrown);
  ports.logger.error("rpc.handler_failed", { incidentId, method: where.method, requestId: where.requestId, stack });
  return new HoldfastError(
    "internal",
    phrase("An unexpected error occurred on the server. Contact your administrator and quote incident {incidentId}.", {
      incidentId,
    }),
    { cause: thrown },
  );
}
