import { setTimeout as delay } from "node:timers/promises";
import type { NodeTask } from "@holdfast/proto/fleet/v1/fleet";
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
 * Prints a drain's progress until the node can be switched off or, with `isRemoval`, until it has been removed. On a
 * terminal, a single line is updated. Otherwise, a line is printed every 10 s. With `--json`, a plain drain prints JSON
 * Lines. Throws `ExitSignal` with code 7 after the timeout, or with code 4 if the drain or removal was cancelled.
 */
export async function waitForDrain(
  session: Session,
  node: { readonly nodeId: number; readonly name: string },
  wait: { readonly context: CommandContext; readonly timeoutMs: number; readonly isRemoval?: boolean },
): Promise<void> {
  const { output, terminal, signal } = wait.context;
  const untilMs = performance.now() + wait.timeoutMs;
  let notedAtMs = -Infinity;
  const isRemoval = wait.isRemoval === true;
  for (;;) {
    const intent = (await readStatus(session)).nodes.find(({ nodeId }) => nodeId === node.nodeId)?.intent;
    const task = (await readFleet(session)).tasks.find(({ nodeId }) => nodeId === node.nodeId);
    const isDone = intent === undefined || intent === Intent.REMOVED || (intent === Intent.DRAINED && !isRemoval);
    const isNoteDue = isDone || performance.now() - notedAtMs > noteIntervalMs;
    if (task !== undefined) {
      terminal.progress(`${node.name}: ${taskSentence(task)}`);
      if (!isRemoval)
        output.record({ messageType: isDone ? "summary" : "status", node: node.name, ...taskDocument(task) });
      if (isNoteDue && !terminal.isInteractive) output.note(`${node.name}: ${taskSentence(task)}`);
    }
    if (isNoteDue) notedAtMs = performance.now();
    if (isDone) {
      terminal.progress("");
      return requireSafe(task);
    }
    if (intent === Intent.ACTIVE || (isRemoval && task?.isRemovalScheduled === false))
      throw new ExitSignal(exitCodes.conflict, `The ${isRemoval ? "removal" : "drain"} of ${node.name} was cancelled.`);
    if (performance.now() > untilMs)
      throw new ExitSignal(
        exitCodes.unavailable,
        `${node.name} is still draining. To check its progress, run: holdfast admin node show ${node.name}`,
      );
    await delay(pollMs, undefined, { signal });
  }
}

/** Throws if a drained node is still needed, because a drain cannot move the replicas of a missing disk. */
function requireSafe(task: NodeTask | undefined): void {
  const reason = task?.isSafeToRemove === false ? task.blockedReasons[0] : undefined;
  if (reason !== undefined) throw new ExitSignal(exitCodes.partial, reason);
}
