import { drillKinds, drillWord, drillWords } from "@holdfast/proto/fleet-words";
import { sendCommand, type AdminCommand } from "../../admin/carry-out.ts";
import { changeNode } from "../../admin/change-node.ts";
import { findNode, nodeName } from "../../admin/find-node.ts";
import { readFleet } from "../../admin/fleet-view.ts";
import { readStatus } from "../../admin/status-view.ts";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { formatTable, formatTime, withOwnCommands } from "../../output.ts";
import { openSession } from "../../session.ts";
import { anyText, duration, nodeArgument, oneOf, yesOption } from "../../values.ts";

export const adminFaultStart = defineCommand({
  name: "admin fault start",
  summary: "run a failure drill that makes a node fail temporarily",
  arguments: { node: nodeArgument },
  options: {
    kind: {
      value: { ...oneOf(...drillWords), name: "KIND" },
      isRequired: true,
      help: "the failure to simulate: stop (the process stops), partition (network packets are lost), slow (the disk is slow) or corrupt (one bit of one replica is flipped)",
    },
    for: { value: duration, default: "60s", help: "how long the drill lasts, from 5s to 1h" },
    delay: { value: duration, default: "200ms", help: "with --kind slow, the delay added to each disk operation" },
    yes: yesOption,
  },
  examples: ["holdfast admin fault start node-2 --kind stop --for 2m"],
  async run({ kind, for: durationMs, delay: delayMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({
      case: "startDrill",
      value: { nodeId, kind: drillKinds[kind], durationMs: BigInt(durationMs), delayMs },
    });
    const { name } = await changeNode(
      given,
      { describe: (node) => `run a failure drill on ${node}`, commandFor },
      context,
    );
    context.output.line(
      withOwnCommands(`The drill on ${name} has started. To stop it, run: holdfast admin fault stop ${name}`),
    );
  },
});

export const adminFaultStop = defineCommand({
  name: "admin fault stop",
  summary: "stop failure drills immediately",
  arguments: { node: { ...nodeArgument, isOptional: true } },
  options: {
    all: { help: "stop the drills on all nodes" },
    kind: { value: anyText("KIND"), help: "ignored; drills of every kind are stopped" },
  },
  examples: ["holdfast admin fault stop node-2", "holdfast admin fault stop --all"],
  async run({ node: word, all }, context) {
    const isNodeNamed = word !== undefined;
    if (isNodeNamed === all) throw new UsageError("Specify either a node or --all.");
    const session = await openSession();
    const nodeId = isNodeNamed ? findNode(await readStatus(session), word).nodeId : undefined;
    // If the command names neither a node nor a drill, the master stops every drill.
    const { index } = await sendCommand(
      session,
      { case: "stopDrill", value: nodeId === undefined ? {} : { nodeId } },
      context,
    );
    context.output.document({ nodeId, index });
    context.output.line(word === undefined ? "All drills have been stopped." : `Stopped the drills on ${word}.`);
  },
});

export const adminFaultLs = defineCommand({
  name: "admin fault ls",
  summary: "list running failure drills",
  examples: ["holdfast admin fault ls"],
  async run(_given, { output }) {
    const session = await openSession();
    const status = await readStatus(session);
    const { drills } = await readFleet(session);
    const rows = drills.map((drill) => ({
      drillId: Number(drill.drillId),
      node: nodeName(status, drill.nodeId),
      kind: drillWord(drill.kind),
      startedAtMs: Number(drill.startedAtMs),
      endsAtMs: Number(drill.endsAtMs),
      actor: drill.actor,
    }));
    output.document({ drills: rows });
    if (rows.length === 0) return output.line("No drills are running.");
    output.line(
      formatTable(
        ["DRILL", "NODE", "KIND", "ENDS", "BY"],
        rows.map((drill) => [drill.drillId, drill.node, drill.kind, formatTime(drill.endsAtMs), drill.actor]),
      ),
    );
  },
});
