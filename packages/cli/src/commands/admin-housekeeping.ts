import { formatBytes, secondMs, trashDaysMax } from "@holdfast/base";
import { askAbout, requireConsent, sendCommand, type AdminCommand } from "../admin/carry-out.ts";
import { nodeName } from "../admin/find-node.ts";
import { readFleet } from "../admin/fleet-view.ts";
import { readStatus, repairDocument, repairSentence } from "../admin/status-view.ts";
import { defineCommand } from "../command.ts";
import { formatDuration, formatTable, formatTime } from "../output.ts";
import { openSession } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { oneOf, orZero, wholeNumber, yesOption } from "../values.ts";
import { replicaCount } from "./admin-what-if.ts";

export const adminBalance = defineCommand({
  name: "admin balance",
  summary: "show how evenly the nodes are filled, and what moves",
  arguments: { action: { value: oneOf("pause", "resume"), isOptional: true, help: "pause or resume balancing" } },
  examples: ["holdfast admin balance", "holdfast admin balance pause"],
  async run({ action }, context) {
    const session = await openSession();
    if (action !== undefined) {
      const isBalancePaused = action === "pause";
      await sendCommand(session, { case: "setHousekeeping", value: { isBalancePaused } }, context);
    }
    const { balance } = await readFleet(session);
    const document = {
      isPaused: balance?.isPaused ?? false,
      plannedMoves: Number(balance?.plannedMoves ?? 0),
      activeMoves: Number(balance?.activeMoves ?? 0),
      doneMoves: Number(balance?.doneMoves ?? 0),
      bytesPerSecond: Number(balance?.bytesPerSecond ?? 0),
      remainingMs: Number(balance?.remainingMs ?? 0),
      spreadPercent: (balance?.spreadPerMille ?? 0) / 10,
      stoppedReason: balance?.stoppedReason ?? "",
    };
    context.output.document(document);
    context.output.line(
      `Balancing ${document.isPaused ? "is paused" : "is on"}: the fullest and the emptiest node are ${document.spreadPercent} % apart; ${document.activeMoves} replicas move, ${document.plannedMoves} wait, ${document.doneMoves} done.`,
    );
    const { bytesPerSecond, remainingMs } = document;
    const timeLeft = remainingMs < secondMs ? "" : `, about ${formatDuration(remainingMs / secondMs)} left`;
    if (bytesPerSecond > 0) context.output.line(`${formatBytes(bytesPerSecond)} a second${timeLeft}.`);
    if (document.stoppedReason !== "") context.output.line(document.stoppedReason);
  },
});

export const adminRepair = defineCommand({
  name: "admin repair",
  summary: "show how the repair of missing replicas is going",
  arguments: {
    action: {
      value: oneOf("pause", "resume", "accept-loss"),
      isOptional: true,
      help: "pause or resume repair; accept-loss lets it go on although many nodes vanished at once",
    },
  },
  examples: ["holdfast admin repair", "holdfast admin repair resume"],
  async run({ action }, context) {
    const session = await openSession();
    if (action !== undefined) {
      const value = action === "accept-loss" ? { isMassLossAccepted: true } : { isRepairPaused: action === "pause" };
      await sendCommand(session, { case: "setHousekeeping", value }, context);
    }
    const status = await readStatus(session);
    const { isRepairPaused } = await readFleet(session);
    context.output.document({ isPaused: isRepairPaused, ...repairDocument(status) });
    if (isRepairPaused) context.output.line("Repair is paused by an administrator.");
    const sentence = repairSentence(status);
    context.output.line(sentence === "" ? "There is nothing to repair." : sentence);
  },
});

export const adminReplication = defineCommand({
  name: "admin replication",
  summary: "set how many replicas every chunk has",
  details: "It applies to the files that exist, too.",
  arguments: { count: { value: replicaCount, help: "the number of replicas, from 1 to 9" } },
  options: { yes: yesOption },
  examples: ["holdfast admin replication 2"],
  async run({ count: replication, yes }, context) {
    const session = await openSession();
    const status = await readStatus(session);
    const command: AdminCommand = { case: "setReplication", value: { replication } };
    const consent = { question: askAbout(command), action: `keep ${replication} replicas`, isYes: yes };
    await requireConsent(session, consent, { context, status });
    const { index } = await sendCommand(session, command, context);
    context.output.document({ replication, index });
    context.output.line(`Every chunk is to have ${replication} replicas.`);
  },
});

export const adminTrash = defineCommand({
  name: "admin trash",
  summary: "show or set how long everybody's trash keeps files",
  details: "After that they are deleted permanently. A shorter time counts from now for what is in the trash already.",
  arguments: {
    days: {
      value: orZero("off", wholeNumber(trashDaysMax)),
      isOptional: true,
      help: 'a number of days, or "off" to keep files until their owner deletes them',
    },
  },
  examples: ["holdfast admin trash", "holdfast admin trash 90", "holdfast admin trash off"],
  async run({ days }, context) {
    const session = await openSession();
    if (days !== undefined) await sendCommand(session, { case: "setTrashRetention", value: { days } }, context);
    const { trashDays = 0 } = await readFleet(session);
    context.output.document({ days: trashDays });
    const time = trashDays === 0 ? "until it is emptied" : trashDays === 1 ? "for a day" : `for ${trashDays} days`;
    context.output.line(`Deleted files stay in the trash ${time}.`);
  },
});

export const adminChunk = defineCommand({
  name: "admin chunk",
  summary: "show why the replicas of a chunk came and went",
  arguments: { id: { value: wholeNumber(), help: "the id of a chunk" } },
  examples: ["holdfast admin chunk 1042"],
  async run({ id }, { output }) {
    const session = await openSession();
    const status = await readStatus(session);
    const ledger = await withRetries(() => session.fleet.getChunkLedger({ chunkId: BigInt(id) }));
    const named = (nodeIds: readonly number[]): readonly string[] => nodeIds.map((nodeId) => nodeName(status, nodeId));
    const entries = ledger.entries.map((entry) => ({
      index: Number(entry.index),
      atMs: Number(entry.atMs),
      kind: entry.kind,
      node: nodeName(status, entry.nodeId),
      reason: entry.reason,
      actor: entry.actor,
      evidence: entry.kind === "trimOrdered" ? named(entry.evidenceNodeIds) : undefined,
      term: entry.kind === "trimOrdered" ? Number(entry.term) : undefined,
    }));
    const [placed, confirmed] = [named(ledger.placedNodeIds), named(ledger.confirmedNodeIds)];
    output.document({ chunkId: id, placed, confirmed, entries });
    output.line(`Placed on ${placed.join(", ") || "no node"}.`);
    output.line(`Confirmed on ${confirmed.join(", ") || "no node"}.\n`);
    const rows = entries.map((entry) => [
      formatTime(entry.atMs),
      entry.index,
      entry.kind,
      entry.node,
      entry.evidence === undefined ? entry.reason : `${entry.reason}; others then: ${entry.evidence.join(", ")}`,
      entry.actor,
    ]);
    output.line(formatTable(["AT", "INDEX", "WHAT", "NODE", "WHY", "BY"], rows));
  },
});
