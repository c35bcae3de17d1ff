import { setTimeout as delay } from "node:timers/promises";
import { Intent } from "@holdfast/proto/model/v1/model";
import type { CommandContext } from "../command.ts";
import { exitCodes, ExitSignal } from "../exit-code.ts";
import type { Session } from "../session.ts";
import { readFleet } from "./fleet-view.ts";
import { readStatus } from "./status-view.ts";
import { taskDocument, taskSentence } from "./task-view.ts";

const pollMs = 500;
const noteIntervalMs = 10_000;

/**
 * Prints the progress of a drain until the node can be switched off: one updated line on a terminal, a line every 10 s
 * elsewhere, JSON Lines with `--json`. Errors: `ExitSignal` after the timeout (7) or if the drain was cancelled (4).
 */
export async function waitForDrain(
  session: Session,
  node: { readonly nodeId: number; readonly name: string },
  wait: { readonly context: CommandContext; readonly timeoutMs: number },
): Promise<void> {
  const { output, terminal, signal } = wait.context;
  const untilMs = performance.now() + wait.timeoutMs;
  let notedAtMs = -Infinity;
  for (;;) {
    const intent = (await readStatus(session)).nodes.find(({ nodeId }) => nodeId === node.nodeId)?.intent;
    const task = (await readFleet(session)).tasks.find(({ nodeId }) => nodeId === node.nodeId);
    const isDrained = intent === undefined || intent === Intent.DRAINED || intent === Intent.REMOVED;
    const isNoteDue = isDrained || performance.now() - notedAtMs > noteIntervalMs;
    if (task !== undefined) {
      terminal.progress(`${node.name}: ${taskSentence(task)}`);
      output.record({ messageType: isDrained ? "summary" : "status", node: node.name, ...taskDocument(task) });
      if (isNoteDue && !terminal.isInteractive) output.note(`${node.name}: ${taskSentence(task)}`);
    }
    if (isNoteDue) notedAtMs = performance.now();
    if (isDrained) return terminal.progress("");
    if (intent === Intent.ACTIVE) throw new ExitSignal(exitCodes.conflict, `The drain of ${node.name} was cancelled.`);
    if (performance.now() > untilMs)
      throw new ExitSignal(
        exitCodes.unavailable,
        `${node.name} is still draining. To check its progress, run: holdfast admin node show ${node.name}`,
      );
    await delay(pollMs, undefined, { signal });
  }
}
