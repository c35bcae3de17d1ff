import { create } from "@bufbuild/protobuf";
import { HoldfastError, listWords, taskActors } from "@holdfast/base";
import { decide } from "@holdfast/domain";
import { findMachine } from "@holdfast/domain/cluster";
import type { AdminCommand } from "@holdfast/domain/kernel";
import {
  PredictedFillSchema,
  PredictResponseSchema,
  type FleetCommand,
  type PredictRequest,
  type PredictResponse,
} from "@holdfast/proto/fleet/v1/fleet";
import type { ReplicaNode } from "../../controllers/replication/replica-node.ts";
import { withCommand, withoutNodes, withRemoval } from "../../controllers/what-if/change-nodes.ts";
import { forecast, type Scenario } from "../../controllers/what-if/forecast.ts";
import { summarise } from "../../controllers/what-if/summary.ts";
import { fleetFromWire } from "../../wire/command.ts";
import { prepareFleetCommand } from "../prepare-fleet-command.ts";
import { countFiles, examplesMax, pathOf } from "./files-at-risk.ts";
import type { FleetRead } from "./fleet-read.ts";
import { warnOfOverdueScrub } from "./overdue-scrub.ts";
import { predictClass, predictFolderClass, predictRefusal } from "./predict-class.ts";
import { readScenario } from "./read-scenario.ts";

/** A what-if question from an administrator. */
interface Question {
  /** The beginning of the summary, such as "Without node-1". */
  readonly subject: string;
  readonly scenario: Scenario;
  readonly command?: AdminCommand;
  /** If the question is about a command that would be refused, the reason for the refusal. */
  readonly refusal?: string | undefined;
}

/**
 * Predicts what would happen if nodes were lost or a command were run. Throws `notFound` for an unknown node or zone,
 * and `invalidArgument` for an invalid question. `checkWarnings` is the result of `checkFiles`.
 */
export async function predict(
  request: PredictRequest,
  read: FleetRead,
  checkWarnings: readonly string[],
): Promise<PredictResponse> {
  const now = await readScenario(read);
  const { subject, scenario, command, refusal = "" } = await ask(request.question, now, read);
  if (command?.case === "setStorageClass") return predictClass(command.value, { now, refusal }, read);
  if (command?.case === "setReplication" && refusal !== "") return predictRefusal(refusal, read);
  if (command?.case === "setFolderClass") return predictFolderClass(command.value, { now, refusal }, read);
  const result = forecast(scenario);
  const warnings = [
    ...checkWarnings,
    ...(command?.case === "startMaintenance" ? warnOfOverdueScrub(scenario, read) : []),
  ];
  const { store, tables, signal, index } = read;
  const files = await countFiles(store, tables, { sets: result.lostSets, signal });
  // Twice as many paths as needed are looked up, because deleted files have no path.
  const examples = files.entryIds.slice(0, examplesMax * 2).map((entryId) => pathOf(tables, entryId));
  const heldBytesOf = new Map(scenario.nodes.map(({ nodeId, heldBytes }) => [nodeId, heldBytes]));
  return create(PredictResponseSchema, {
    filesLost: BigInt(files.count),
    filesLostExamples: examples.filter((path) => path !== undefined).slice(0, examplesMax),
    chunksByCopiesLeft: result.chunksByCopiesLeft.map(BigInt),
    bytesToCopy: BigInt(result.bytesToCopy),
    repairMs: BigInt(result.repairMs),
    fills: result.fills.map(({ nodeId, usedBytes, capacityBytes }) =>
      create(PredictedFillSchema, {
        nodeId,
        usedBytes: BigInt(usedBytes),
        capacityBytes: BigInt(capacityBytes),
        addedBytes: BigInt(Math.max(0, usedBytes - (heldBytesOf.get(nodeId) ?? 0))),
      }),
    ),
    isRepairable: result.isRepairable,
    isWritable: result.isWritable,
    refusal,
    summary: summarise({ subject, forecast: result, filesLost: files.count, nodes: now.nodes, refusal, warnings }),
    warnings,
    index: BigInt(index),
  });
}

async function ask(question: PredictRequest["question"], now: Scenario, read: FleetRead): Promise<Question> {
  switch (question.case) {
    case "lostNodes": {
      const ids = [...new Set(question.value.nodeIds)];
      if (ids.length === 0) throw new HoldfastError("invalidArgument", "Specify at least one node.");
      const names = ids.map((nodeId) => nodeOf(now.nodes, nodeId).name);
      return { subject: `Without ${listWords(names)}`, scenario: withoutNodes(now, ids) };
    }
    case "lostZone": {
      const members = now.nodes.filter((node) => node.zone === question.value).map((node) => node.nodeId);
      if (members.length === 0) throw new HoldfastError("notFound", `No node is in zone "${question.value}".`);
      return { subject: `Without zone ${question.value || "(unnamed)"}`, scenario: withoutNodes(now, members) };
    }
    case "command":
      return askCommand(question.value, now, read);
    default:
      throw new HoldfastError("invalidArgument", "Specify the nodes, the zone or the command to simulate.");
  }
}

/** Runs the command's decision without committing its events, to find out whether the command would be refused. */
async function askCommand(wire: FleetCommand, now: Scenario, read: FleetRead): Promise<Question> {
  const command = fleetFromWire(wire);
  const { tables, store, nowMs, term, writeCopiesMin, observer } = read;
  const context = { atMs: nowMs, term, writeCopiesMin, nodes: observer.observedNodes(), actor: taskActors.prediction };
  const decided = decide(tables, await prepareFleetCommand(store, command), { kind: "cluster" }, context);
  const { request } = command;
  // Too few machines for a storage class is an answer to the question, and not a mistake in it.
  const isAboutClass = request.case === "setStorageClass" || request.case === "setFolderClass";
  const mistakes = isAboutClass ? ["notFound"] : ["notFound", "invalidArgument"];
  if (!decided.ok && mistakes.includes(decided.error.kind))
    throw new HoldfastError(decided.error.kind, decided.error.message);
  const refusal = decided.ok ? undefined : decided.error.message;
  const machine = request.case === "removeMachine" ? findMachine(tables, request.value.machineId) : undefined;
  if (request.case === "removeMachine" && machine !== undefined)
    return {
      subject: `With ${machine.name} removed`,
      scenario: withRemoval(now, machine.nodeIds, request.value),
      refusal,
    };
  return { subject: subjectOf(request, now.nodes), scenario: withCommand(now, request), command: request, refusal };
}

function subjectOf(request: AdminCommand, nodes: readonly ReplicaNode[]): string {
  const name = (nodeId: number): string => nodes.find((node) => node.nodeId === nodeId)?.name ?? `node ${nodeId}`;
  switch (request.case) {
    case "drainNode":
      return `With ${name(request.value.nodeId)} drained`;
    case "activateNode":
      return `With ${name(request.value.nodeId)} back in service`;
    case "startMaintenance":
      return `While ${name(request.value.nodeId)} is offline for maintenance`;
    case "failNode":
      return `With ${name(request.value.nodeId)} marked as failed`;
    case "removeNode":
      return `With ${name(request.value.nodeId)} removed`;
    case "setReplication":
      return `With ${request.value.replication} replicas of every chunk`;
    case "issueJoinToken":
      return request.value.replacesNodeId === 0
        ? "With an additional node, before any replicas move to it"
        : `With ${name(request.value.replacesNodeId)} replaced by a new node of the same size`;
    case "startDrill":
      return `During the drill on ${name(request.value.nodeId)}`;
    default:
      return "After this command";
  }
}

function nodeOf(nodes: readonly ReplicaNode[], nodeId: number): ReplicaNode {
  const found = nodes.find((node) => node.nodeId === nodeId);
  if (found === undefined) throw new HoldfastError("notFound", `There is no node ${nodeId}.`);
  return found;
}
