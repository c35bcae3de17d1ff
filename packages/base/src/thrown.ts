/** Functions that inspect a caught value. They accept any value, because JavaScript code can throw anything. */

/** The message of an error, or any other thrown value as text. */
export function errorMessageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** The stack traces of an error and of its causes, for the log. Never send them to a client. */
export function stackOf(thrown: unknown): string {
  return causeChainOf(thrown)
    .map((error) => (error instanceof Error ? (error.stack ?? error.message) : String(error)))
    .join("\nCaused by: ");
}

/** The `code` that Node.js gives its errors, such as "ENOENT". Returns undefined if there is none. */
export function errorCodeOf(thrown: unknown): string | undefined {
  return thrown instanceof Error && "code" in thrown && typeof thrown.code === "string" ? thrown.code : undefined;
}

/** An error that the operating system returned for a system call. */
interface SystemError extends Error {
  readonly code: string;
  readonly syscall: string;
  readonly path?: string;
}

/** Returns whether an error comes from the operating system, rather than from Holdfast's own code. */
export function isSystemError(thrown: unknown): thrown is SystemError {
  return thrown instanceof Error && "syscall" in thrown && errorCodeOf(thrown) !== undefined;
}

/** An error followed by its causes, outermost first. */
function causeChainOf(thrown: unknown): readonly unknown[] {
  const chain = [thrown];
  for (let error = thrown; error instanceof Error; error = error.cause) {
    if (error.cause === undefined || chain.includes(error.cause)) break;
    chain.push(error.cause);
  }
  return chain;
}
