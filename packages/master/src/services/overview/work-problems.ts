/** Finds background work that Holdfast keeps trying without success. */
import { counted } from "@holdfast/base";
import { Intent } from "@holdfast/proto/model/v1/model";
import type { Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";

const helpPage = "administration/manage-nodes-and-disks";

/** Returns a warning for failing copies, for each blocked drain and for each failing task of the leader. */
export function* checkWork({ status: { nodes }, work }: OverviewInput): Generator<Finding> {
  if (work === undefined) return;
  const nameOf = (id: number): string => nodes.find(({ nodeId }) => nodeId === id)?.name ?? `node ${id}`;
  const [copy] = work.failingCopies;
  if (copy !== undefined)
    yield {
      kind: "replication_failing",
      severity: "warning",
      title: "Some replicas can't be copied",
      cause: `Copying has failed repeatedly for ${counted(work.failingCopies.length, "chunk")}. For example, ${nameOf(copy.targetId)} did not fetch chunk ${copy.chunkId} from ${nameOf(copy.sourceId)} in time.`,
      action: "Check the logs of these nodes, and make sure that they can reach each other. Holdfast keeps trying.",
      helpPage,
    };
  for (const { nodeId, name, intent } of nodes) {
    const [cause] = work.drain(nodeId)?.blockedReasons ?? [];
    if (intent === Intent.DRAINING && cause !== undefined)
      yield {
        kind: "drain_blocked",
        severity: "warning",
        subject: name,
        title: `The drain of ${name} can't finish`,
        cause,
        action: "Bring offline nodes back, add a node or disk space, or cancel the drain.",
        helpPage,
      };
  }
  for (const [subject, message] of work.failingTasks)
    yield {
      kind: "task_failing",
      severity: "warning",
      subject,
      title: `The background task "${subject}" keeps failing`,
      cause: `The last attempt failed: ${message}`,
      action: "Solve any other problems first, and then check the leader's log. Holdfast keeps trying.",
    };
}
