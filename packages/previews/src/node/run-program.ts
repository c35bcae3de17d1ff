import { spawn } from "node:child_process";
import { buffer } from "node:stream/consumers";

interface Run {
  readonly input?: Uint8Array;
  /** The environment variables besides PATH. No others are inherited. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The program is killed after this time. */
  readonly timeoutMs?: number;
}

/** Only the end of the standard error output is kept. */
const errorsLengthMax = 300;

/** Runs a program to completion. `status` is undefined if the program is not installed or was killed. */
export async function runProgram(
  [program = "", ...parameters]: readonly string[],
  { input, environment, timeoutMs }: Run,
): Promise<{ readonly status: number | undefined; readonly output: Buffer; readonly errors: string }> {
  const env = { PATH: process.env["PATH"], ...environment };
  const child = spawn(program, parameters, { env, timeout: timeoutMs, killSignal: "SIGKILL" });
  let errors = "";
  const ended = new Promise<number | undefined>((resolve) => {
    child.once("error", ({ message }) => {
      errors = message;
      resolve(undefined);
    });
    child.once("close", (status) => resolve(status ?? undefined));
  });
  child.stderr.on("data", (text: Buffer) => (errors = (errors + text.toString()).slice(-errorsLengthMax)));
  // Write errors are ignored, because a failing program may exit before it has read all its input. Its exit status
  // reports the failure.
  child.stdin.on("error", () => undefined).end(input);
  const [status, output] = await Promise.all([ended, buffer(child.stdout)]);
  return { status, output, errors: errors.trim() };
}
