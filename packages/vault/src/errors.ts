/**
 * Why a vault or a part of it cannot be read.
 *
 * - `unsupported`: It may be intact, but only Cryptomator can open it.
 * - `wrongPassword`: The password or the recovery code does not open the key file.
 * - `wrongSignature`: `vault.cryptomator` was changed, or belongs to another key file.
 * - `damaged`: A file is not in the format, or has failed its authentication.
 */
export type VaultProblem = "unsupported" | "wrongPassword" | "wrongSignature" | "damaged";

/** An error whose message never contains a name, a content or a key. */
export class VaultError extends Error {
  readonly problem: VaultProblem;

  constructor(problem: VaultProblem, message: string, options?: { readonly cause: unknown }) {
    super(message, options);
    this.name = "VaultError";
    this.problem = problem;
  }
}

/** Returns a handler that converts the error with which WebCrypto reports a failed authentication. */
export function rejectingAs(problem: VaultProblem, message: string): (thrown: unknown) => never {
  return (cause) => {
    throw cause instanceof Error && cause.name === "OperationError"
      ? new VaultError(problem, message, { cause })
      : cause;
  };
}

/** Runs a synchronous decoder, whose libraries report invalid input with plain errors. */
export function decoding<Value>(what: string, decode: () => Value): Value {
  try {
    return decode();
  } catch (cause) {
    throw new VaultError("damaged", `${what} cannot be decoded.`, { cause });
  }
}
