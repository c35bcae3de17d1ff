import { hourMs } from "@holdfast/base";
import { askAbout, replacementCommand, requireConsent } from "../../admin/carry-out.ts";
import { findNode } from "../../admin/find-node.ts";
import { joinTokenDocument, showJoinCommand } from "../../admin/join-command.ts";
import { predictionDocument } from "../../admin/prediction.ts";
import { readStatus } from "../../admin/status-view.ts";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { openSession } from "../../session.ts";
import { duration, nodeArgument, yesOption } from "../../values.ts";

const consequences = (name: string): string =>
  `When the new node joins, it takes over the name ${name} and its replicas. The old node is then removed permanently.`;

export const adminNodeReplace = defineCommand({
  name: "admin node replace",
  summary: "replace a node with a new node of the same name",
  details:
    "This prints a join command to run on the new machine. The old node can be online or offline. It stays in the cluster until the new node has joined.",
  arguments: { node: nodeArgument },
  options: {
    ttl: { value: duration, help: "how long the join command is valid (default: 1h)" },
    here: { help: "start the new node on the machine that created the cluster, instead of printing a join command" },
    yes: yesOption,
  },
  examples: ["holdfast admin node replace node-2"],
  async run({ node, ttl, here: isHere, yes }, context) {
    if (isHere && ttl !== undefined)
      throw new UsageError("--ttl cannot be used with --here, because no join command is created.");
    const lifetimeMs = BigInt(ttl ?? hourMs);
    const session = await openSession();
    const status = await readStatus(session);
    const { name, nodeId } = findNode(status, node);
    const question = askAbout(replacementCommand(nodeId, lifetimeMs));
    const consent = { question, action: `replace ${name}`, isYes: yes };
    const prediction = predictionDocument(await requireConsent(session, consent, { context, status }), status);
    if (isHere) {
      const { name: process, joinTokenId } = await session.admin.startLocalNode({ replacesNodeId: nodeId });
      context.output.document({ node: name, nodeId, process, joinTokenId, prediction });
      context.output.line(`Started ${process}. ${consequences(name)}`);
      return;
    }
    const issued = await session.admin.createJoinToken({ lifetimeMs, replacesNodeId: nodeId });
    context.output.document({ node: name, nodeId, ...joinTokenDocument(issued), prediction });
    context.output.note(
      `Nothing has changed yet. ${consequences(name)} To cancel before then, run: ` +
        `holdfast admin node join-token revoke ${issued.joinTokenId}`,
    );
    showJoinCommand(issued, context);
  },
});
