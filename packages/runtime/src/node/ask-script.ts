import { fork } from "node:child_process";
import { once } from "node:events";
import { HoldfastError, isHoldfastError, type ErrorKind } from "@holdfast/base";

type Answer = { readonly value: unknown } | { readonly kind: ErrorKind; readonly message: string };

/** Runs a script of another package to its end, and returns what it gave to `answerParent`. Errors: the script's own. */
export async function askScript(script: string, parameters: readonly string[]): Promise<unknown> {
  const child = fork(script, parameters, { serialization: "advanced", stdio: ["ignore", "ignore", "inherit", "ipc"] });
  const answers: Answer[] = [];
  child.on("message", (answer: Answer) => answers.push(answer));
  await once(child, "close");
  const [answer] = answers;
  if (answer === undefined) throw new HoldfastError("internal", "The work was interrupted. It can be repeated.");
  if ("value" in answer) return answer.value;
  throw new HoldfastError(answer.kind, answer.message);
}

/** Sends the result or the error of `work` to the process that called `askScript`, and exits; at once if that one ends. */
export async function answerParent(work: Promise<unknown>): Promise<void> {
  process.once("disconnect", () => process.exit(1));
  const answer = await work.then<Answer, Answer>(
    (value) => ({ value }),
    (thrown: Error) => ({ kind: isHoldfastError(thrown) ? thrown.kind : "internal", message: thrown.message }),
  );
  process.send?.(answer, () => process.exit(0));
}
