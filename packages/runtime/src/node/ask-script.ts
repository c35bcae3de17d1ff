import { fork } from "node:child_process";
import { addAbortListener, once } from "node:events";
import { errorMessageOf, HoldfastError, isHoldfastError, type ErrorKind } from "@holdfast/base";

type Answer = { readonly value: unknown } | { readonly kind: ErrorKind; readonly message: string };

/**
 * Runs a script in a child process and returns the value that the script passed to `answerParent`. Errors thrown by the
 * script are rethrown. Throws `internal` if the script exits without answering. With `sharesInput`, the script can read
 * this process's standard input. The script is stopped if `signal` aborts.
 */
export async function askScript(
  script: string,
  parameters: readonly string[],
  { sharesInput = false, signal }: { readonly sharesInput?: boolean; readonly signal?: AbortSignal } = {},
): Promise<unknown> {
  const input = sharesInput ? "inherit" : "ignore";
  const child = fork(script, parameters, { serialization: "advanced", stdio: [input, "ignore", "inherit", "ipc"] });
  using _listener = signal && addAbortListener(signal, () => child.kill());
  const answers: Answer[] = [];
  child.on("message", (answer: Answer) => answers.push(answer));
  await once(child, "close");
  const [answer] = answers;
  if (answer === undefined)
    throw new HoldfastError("internal", "The operation was interrupted. You can safely run it again.");
  if ("value" in answer) return answer.value;
  throw new HoldfastError(answer.kind, answer.message);
}

/**
 * Sends the result or error of `work` to the process that called `askScript`, and then exits. If that parent process
 * ends first, this process exits immediately.
 */
export async function answerParent(work: Promise<unknown>): Promise<void> {
  process.once("disconnect", () => process.exit(1));
  const answer = await work.then<Answer, Answer>(
    (value) => ({ value }),
    (thrown: unknown) => ({
      kind: isHoldfastError(thrown) ? thrown.kind : "internal",
      message: errorMessageOf(thrown),
    }),
  );
  process.send?.(answer, () => process.exit(0));
}
