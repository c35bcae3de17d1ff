import { Code, ConnectError } from "@connectrpc/connect";
import {
  errorCodeOf,
  errorKindOfStatusCode,
  errorKinds,
  errorReasonOf,
  errorMessageOf,
  HoldfastError,
  isHoldfastError,
  isSystemError,
  joinAddress,
} from "@holdfast/base";
import { ErrorDetailSchema } from "@holdfast/proto/errors/v1/errors";
import { localFailure } from "./local/local-failure.ts";

/**
 * Matches the error codes of the operating system, and those of Node's own `ERR_*` codes that concern a connection. The
 * other `ERR_*` codes usually indicate a programming error.
 */
const connectionErrorCode = /^(E(?!RR_)|ERR_(HTTP2|PROXY|SOCKET|SSL|STREAM|TLS)_)/;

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
    return new HoldfastError(kind, detail.message, {
      reason: errorReasonOf(detail.reason),
      requestId: detail.requestId,
      cause: thrown,
    });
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
  if (connectionErrorCode.test(code)) {
    return new HoldfastError(
      "unavailable",
      `The server cannot be reached (${code}${describeAddress(cause)}). The request may or may not have been completed. Try again.`,
      { cause },
    );
  }
  // A gateway answers with status 405 if it does not even know the method's package.
  if (error.code === Code.Unimplemented || error.rawMessage === "HTTP 405") {
    const message =
      "The server is too old for this command, or its URL is wrong. Check the URL, or ask your administrator to upgrade Holdfast.";
    return new HoldfastError("internal", message, { cause: thrown });
  }
  return new HoldfastError(errorKindOfStatusCode(error.code) ?? "internal", error.rawMessage, { cause: thrown });
}

/** Returns " at HOST:PORT" if a connection error names its address, and otherwise an empty string. */
function describeAddress(error: unknown): string {
  const { address, port } = error as { readonly address?: unknown; readonly port?: unknown };
  return typeof address === "string" && typeof port === "number" ? ` at ${joinAddress(address, port)}` : "";
}

/** What to do if the first connection to a server fails with this system error. */
const connectionAdvice: Readonly<Record<string, string>> = {
  ECONNREFUSED: "Start it, or name another server with --server URL.",
  ENOTFOUND: "Its name was not found, so check the URL.",
  EPROTO: "It does not seem to use HTTPS, so try a URL that begins with http://.",
};

/** Throws the error of a sign-in, with advice if the user has probably mistyped the server's URL. */
export function explainUnreachable(server: string, thrown: unknown): never {
  const advice = isHoldfastError(thrown) ? connectionAdvice[errorCodeOf(thrown.cause) ?? ""] : undefined;
  if (advice === undefined) throw thrown;
  throw new HoldfastError("unavailable", `The server at ${server} cannot be reached. ${advice}`, { cause: thrown });
}
