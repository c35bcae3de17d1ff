import { counted, formatBytes, must, secondMs, trashDaysMax } from "@holdfast/base";
import { askAbout, requireConsent, sendCommand, type AdminCommand } from "../../admin/carry-out.ts";
import { nodeName } from "../../admin/find-node.ts";
import { readFleet } from "../../admin/fleet-view.ts";
import { readStatus, repairDocument, repairSentence } from "../../admin/status-view.ts";
import { defineCommand } from "../../command.ts";
import { formatDuration, formatTable, formatTime } from "../../output.ts";
import { openSession } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { oneOf, orZero, replicaCount, replicaCountMax, wholeNumber, yesOption } from "../../values.ts";

export const adminBalance = defineCommand({
  name: "admin balance",
  summary: "show, pause or resume the balancing of data across nodes",
  arguments: { action: { value: oneOf("pause", "resume"), isOptional: true, help: "pause or resume balancing" } },
  examples: ["holdfast admin balance", "holdfast admin balance pause"],
  async run({ action }, context) {
    const session = await openSession();
    if (action !== undefined) {
      const isBalancePaused = action === "pause";
      await sendCommand(session, { case: "setHousekeeping", value: { isBalancePaused } }, context);
    }
    const balance = must((await readFleet(session)).balance, "the leader reports the state of balancing");
    const document = {
      isPaused: balance.isPaused,
      plannedMoves: Number(balance.plannedMoves),
      activeMoves: Number(balance.activeMoves),
      doneMoves: Number(balance.doneMoves),
      bytesPerSecond: Number(balance.bytesPerSecond),
      remainingMs: Number(balance.remainingMs),
      spreadPercent: balance.spreadPerMille / 10,
      stoppedReason: balance.stoppedReason,
    };
    context.output.document(document);
    context.output.line(
      `Balancing is ${document.isPaused ? "paused" : "on"}. The fullest and the emptiest node differ by ${document.spreadPercent} % of their capacity. Replica moves: ${document.activeMoves} running, ${document.plannedMoves} queued, ${document.doneMoves} done.`,
    );
    const { bytesPerSecond, remainingMs } = document;
    const timeLeft = remainingMs < secondMs ? "" : `, about ${formatDuration(remainingMs / secondMs)} left`;
    if (bytesPerSecond > 0) context.output.line(`${formatBytes(bytesPerSecond)} per second${timeLeft}.`);
    if (document.stoppedReason !== "") context.output.line(document.stoppedReason);
  },
});

export const adminRepair = defineCommand({
  name: "admin repair",
  summary: "show, pause or resume the repair of missing replicas",
  arguments: {
    action: {
      value: oneOf("pause", "resume", "accept-loss"),
      isOptional: true,
      help: "pause or resume repair; accept-loss continues a repair that stopped because many nodes went offline together",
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
    if (isRepairPaused) context.output.line("Repair was paused by an administrator.");
    const sentence = repairSentence(status);
    context.output.line(sentence === "" ? "There is nothing to repair." : sentence);
  },
});

export const storageClassReplicas = defineCommand({
  name: "storage-class replicas",
  summary: "set a number of replicas that may share a machine",
  details:
    "A class such as replicas-3 requires a machine for each replica, but this command only requires enough nodes. The new number also applies to existing files. If the cluster has a parity class, use `holdfast storage-class set` instead.",
  arguments: { count: { value: replicaCount, help: `the number of replicas, from 1 to ${replicaCountMax}` } },
  options: { yes: yesOption },
  examples: ["holdfast storage-class replicas 2"],
  async run({ count: replication, yes }, context) {
    const session = await openSession();
    const status = await readStatus(session);
    const command: AdminCommand = { case: "setReplication", value: { replication } };
    const action = `keep ${counted(replication, "replica")} of each chunk`;
    const consent = { question: askAbout(command), action, isYes: yes };
    await requireConsent(session, consent, { context, status });
    const { index } = await sendCommand(session, command, context);
    context.output.document({ replication, index });
    context.output.line(`Each chunk will be stored with ${counted(replication, "replica")}.`);
  },
});

export const adminTrash = defineCommand({
  name: "admin trash",
  summary: "show or set how long deleted files stay in the trash",
  details:
    "The setting applies to all users. Files are deleted permanently when the time is up. If you shorten the time, it is counted from now for files that are already in the trash.",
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
    const time = trashDays === 0 ? "until it is emptied" : `for ${counted(trashDays, "day")}`;
    context.output.line(`Deleted files stay in the trash ${time}.`);
  },
});

export const adminOfflineFiles = defineCommand({
  name: "admin offline-files",
  summary: "show or set whether the web app may keep files for offline use",
  details: "If you turn offline files off, each browser deletes its copies the next time it opens the web app online.",
  arguments: { state: { value: oneOf("on", "off"), isOptional: true, help: "allow or forbid offline files" } },
  examples: ["holdfast admin offline-files", "holdfast admin offline-files off"],
  async run({ state }, { output, signal }) {
    const session = await openSession();
    if (state !== undefined) await sendChange(session.admin.setOfflinePolicy, { isOff: state === "off" }, signal);
    const { isAllowed } = await withRetries(() => session.security.getOfflinePolicy({}));
    output.document({ isAllowed });
    output.line(`Offline files are turned ${isAllowed ? "on" : "off"}.`);
  },
});

export const adminChunk = defineCommand({
  name: "admin chunk",
  summary: "show the history of a chunk's replicas",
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
    const stripe = ledger.stripeMembers.map(({ chunkId, role, nodeIds }) => ({
      chunkId: Number(chunkId),
      role,
      confirmed: named(nodeIds),
    }));
    output.document({ chunkId: id, placed, confirmed, stripe, entries });
    output.line(`Placed on ${placed.join(", ") || "no node"}.`);
    output.line(`Confirmed on ${confirmed.join(", ") || "no node"}.\n`);
    const members = stripe.map((member) => [member.chunkId, member.role, member.confirmed.join(", ") || "no node"]);
    if (members.length > 0) output.line(`${formatTable(["STRIPE MEMBER", "ROLE", "CONFIRMED ON"], members)}\n`);
    const rows = entries.map((entry) => [
      formatTime(entry.atMs),
      entry.index,
      entry.kind,
      entry.node,
      entry.evidence === undefined
        ? entry.reason
        : `${entry.reason}; other replicas at that time: ${entry.evidence.join(", ")}`,
      entry.actor,
    ]);
    output.line(formatTable(["TIME", "INDEX", "EVENT", "NODE", "REASON", "BY"], rows));
  },
});
