import { fork } from "node:child_process";
import { addAbortListener, once } from "node:events";
import { Readable } from "node:stream";
import { errorMessageOf, handledElsewhere, HoldfastError, isHoldfastError, type ErrorKind } from "@holdfast/base";

type Answer = { readonly value: unknown } | { readonly kind: ErrorKind; readonly message: string };

interface ScriptOptions {
  /** Lets the script read this process's standard input. */
  readonly sharesInput?: boolean;
  /**
   * Is sent to the script's standard input. If reading it fails, the script is killed, so that it cannot mistake the
   * input for complete, and that error is thrown.
   */
  readonly input?: AsyncIterable<Uint8Array>;
  /** Stops the script, after which `cancelled` is thrown. */
  readonly signal?: AbortSignal;
}

/**
 * Runs a script in a child process and returns the value that the script passed to `answerParent`. Errors thrown by the
 * script are rethrown. Throws `internal` if the script exits without answering.
 */
export async function askScript(
  script: string,
  parameters: readonly string[],
  { sharesInput = false, input, signal }: ScriptOptions = {},
): Promise<unknown> {
  const stdin = input !== undefined ? "pipe" : sharesInput ? "inherit" : "ignore";
  const child = fork(script, parameters, { serialization: "advanced", stdio: [stdin, "ignore", "inherit", "ipc"] });
  using _listener = signal && addAbortListener(signal, () => child.kill());
  const source = Readable.from(input ?? [], { objectMode: false }).on("error", () => child.kill("SIGKILL"));
  // A script that fails stops reading, and its answer then says why.
  if (child.stdin !== null) source.pipe(child.stdin).on("error", handledElsewhere);
  const answers: Answer[] = [];
  child.on("message", (answer: Answer) => answers.push(answer));
  await once(child, "close");
  if (source.errored !== null) throw source.errored;
  source.destroy();
  if (signal?.aborted === true) throw new HoldfastError("cancelled", "The operation was cancelled.");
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
  // The parent may have ended while this script was still loading.
  if (process.send !== undefined && !process.connected) process.exit(1);
  const answer = await work.then<Answer, Answer>(
    (value) => ({ value }),
    (thrown: unknown) => ({
      kind: isHoldfastError(thrown) ? thrown.kind : "internal",
      message: errorMessageOf(thrown),
    }),
  );
  process.send?.(answer, () => process.exit(0));
}
