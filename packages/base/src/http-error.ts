import { errorKinds, errorReasonOf, HoldfastError, type ErrorKind } from "./errors.ts";
import { parseObject } from "./json-object.ts";

const kindByStatus: Readonly<Record<number, ErrorKind>> = {
  0: "unavailable",
  400: "invalidArgument",
  401: "unauthenticated",
  403: "denied",
  404: "notFound",
  408: "deadline",
  409: "nameTaken",
  412: "precondition",
  413: "tooLarge",
  422: "checksumMismatch",
  429: "tooBusy",
  500: "internal",
  502: "unavailable",
  503: "unavailable",
  504: "deadline",
  507: "noSpace",
};

/**
 * Converts an HTTP error response to a `HoldfastError`. A gateway describes the error in the response body. For other
 * responses, such as those of a proxy, the error kind is derived from the status. Status 0 means that the connection
 * was lost.
 */
export function errorFromHttp(status: number, body: string): HoldfastError {
  const { kind, message, reason, requestId } = parseObject(body) ?? {};
  const sentKind = errorKinds.find((known) => known === kind);
  const defaultMessage = status === 0 ? "The connection was lost." : `The server responded with status ${status}.`;
  return new HoldfastError(
    sentKind ?? kindByStatus[status] ?? (status >= 500 ? "unavailable" : "invalidArgument"),
    typeof message === "string" ? message : defaultMessage,
    { reason: errorReasonOf(String(reason)), ...(typeof requestId === "string" && { requestId }) },
  );
}
