import { hourMs } from "@holdfast/base";
import { askAbout, replacementCommand, requireConsent } from "../admin/carry-out.ts";
import { findNode } from "../admin/find-node.ts";
import { joinTokenDocument, showJoinCommand } from "../admin/join-command.ts";
import { predictionDocument } from "../admin/prediction.ts";
import { readStatus } from "../admin/status-view.ts";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { openSession } from "../session.ts";
import { duration, nodeArgument, yesOption } from "../values.ts";

const whatFollows = "the old one gives its replicas to it, is removed, and can never come back";

export const adminNodeReplace = defineCommand({
  name: "admin node replace",
  summary: "let a new node take a node's name, place and replicas",
  details:
    "It prints the line to run on the new machine. The old node may be alive or gone; it stays until the new one has joined.",
  arguments: { node: nodeArgument },
  options: {
    ttl: { value: duration, help: "how long the line works (default: 1h)" },
    here: { help: "start the new node on the machine of npm start instead" },
    yes: yesOption,
  },
  examples: ["holdfast admin node replace node-2"],
  async run({ node, ttl, here: isHere, yes }, context) {
    if (isHere && ttl !== undefined) throw new UsageError("With --here no command is made, so --ttl says nothing.");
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
      context.output.line(
        `${process} was started on the machine of npm start. When it joins it is ${name}: ${whatFollows}.`,
      );
      return;
    }
    const issued = await session.admin.createJoinToken({ lifetimeMs, replacesNodeId: nodeId });
    context.output.document({ node: name, nodeId, ...joinTokenDocument(issued), prediction });
    context.output.note(
      `Nothing has changed yet. When the new machine joins it is ${name}: ${whatFollows}. Until then this takes it back: ` +
        `holdfast admin node join-token revoke ${issued.joinTokenId}`,
    );
    showJoinCommand(issued, context);
  },
});
