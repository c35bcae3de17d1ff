import { formatBytes, minuteMs, sumOf } from "@holdfast/base";
import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import {
  ArrowLeftRight,
  CircleOff,
  LogIn,
  MapPin,
  Network,
  Play,
  Plus,
  Power,
  ScanSearch,
  Star,
  Trash2,
  Undo2,
  Upload,
  Wrench,
  Zap,
  type LucideIcon,
} from "lucide-react";
import { formatItems } from "../../../lib/format.ts";
import type { FleetQuestion } from "../admin-client.ts";
import type { AdminDialog, MachineChange } from "../admin-store.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { successorOf } from "../model/masters.ts";
import { absenceText, copyText, type Prediction } from "../model/prediction.ts";
import { nodesOf } from "../model/snapshot.ts";
import type { AdminView } from "../use-admin.ts";
import { replaceCommand, rolesCommand } from "./commands.ts";
import { questionOf } from "./use-prediction.ts";

/** Something that can be done to a machine or node now. */
export interface Action {
  /** Unique in its list. */
  readonly title: string;
  readonly icon: LucideIcon;
  /** The form that carries out the action. */
  readonly request: AdminDialog;
  /**
   * What to predict while the form is still closed, using its default values. A refusal is shown instead of the effect.
   */
  readonly question?: FleetQuestion;
  /** The effect in a few words. A function receives the prediction, so it requires `question`. */
  readonly effect: string | ((prediction: Prediction) => string);
}

const undoWords: Readonly<Partial<Record<ClusterNode["intent"], Pick<Action, "title" | "effect">>>> = {
  draining: { title: "Cancel the drain", effect: "What has moved stays where it is" },
  drained: { title: "Take replicas again", effect: "New uploads and balancing fill it again" },
  maintenance: { title: "End maintenance", effect: "If it is away, its replicas are repaired" },
  failed: { title: "Take back", effect: "Its replicas count as soon as it reports them" },
};

/** Lists the actions that a node currently allows, the least dangerous first. */
export function actionsOfNode(view: AdminView, node: ClusterNode): readonly Action[] {
  const { nodeId, intent } = node;
  const isReplaced = view.fleet?.tasks.some((task) => task.nodeId === nodeId && task.replacedByNodeId > 0) === true;
  const undo = isReplaced ? undefined : undoWords[intent];
  const absence = (prediction: Prediction) => absenceText(prediction, view.cluster.replication);
  // A prediction counts all that would have to be copied, also for other nodes.
  const isOtherRepairDue = view.cluster.repair.leftBytes > 0 && node.liveness !== "dead";
  const moved = (it: Prediction) => `${copyText(it)}${isOtherRepairDue ? ", including the repair that is due" : ""}`;
  const drill = { nodeId, kind: DrillKind.STOP, durationMs: BigInt(minuteMs), delayMs: 200 };
  const maintenance = { nodeId, durationMs: BigInt(30 * minuteMs), reason: "", isForced: false };
  return present([
    undo !== undefined && { ...undo, icon: Undo2, request: { kind: "activate", node } },
    intent === "active" && {
      title: "Drain",
      icon: Upload,
      request: { kind: "drain", node },
      question: questionOf({ case: "drainNode", value: { nodeId, reason: "" } }),
      effect: (it) => (it.bytesToCopy === 0 ? "Nothing has to move" : `Moves to other nodes: ${moved(it)}`),
    },
    intent === "active" && {
      title: "Maintenance",
      icon: Wrench,
      request: { kind: "maintenance", node },
      question: questionOf({ case: "startMaintenance", value: maintenance }),
      effect: absence,
    },
    !isReplaced && {
      title: "Replace",
      icon: ArrowLeftRight,
      request: { kind: "replace", node },
      question: questionOf(replaceCommand(nodeId)),
      effect: (it) => `A new node takes its name${it.bytesToCopy === 0 ? "" : ` and ${moved(it)}`}`,
    },
    {
      title: "Zone and rack",
      icon: MapPin,
      request: { kind: "label", node },
      effect: "Replicas spread over zones first",
    },
    scrubAction([node]),
    {
      title: "Failure drill",
      icon: Zap,
      request: { kind: "drill", node },
      question: questionOf({ case: "startDrill", value: drill }),
      effect: (it) => `${absence(it)}. Ends by itself.`,
    },
    processAction(view, node, absence),
    intent !== "failed" && {
      title: "Declare dead",
      icon: CircleOff,
      request: { kind: "fail", node },
      question: questionOf({ case: "failNode", value: { nodeId, reason: "", isForced: false } }),
      effect: (it) => (it.isRepairable ? `Repair starts at once, and copies ${copyText(it)}` : cannotRepair),
    },
    {
      title: "Remove",
      icon: Trash2,
      request: { kind: "remove", node },
      question: questionOf({ case: "removeNode", value: { nodeId, isForced: false } }),
      effect: removalText,
    },
  ]);
}

/** Lists the actions that a machine currently allows. If it has exactly one node, that node's actions are included. */
export function actionsOfMachine(view: AdminView, machine: Machine): readonly Action[] {
  const { machineId, masterIds, masterRole, nodeIds } = machine;
  const nodes = nodesOf(view, machine);
  // A machine without a supervisor has the id 0. Nothing could change its roles or remove it as a whole.
  const isSupervised = machineId !== 0;
  const [only] = nodes.length === 1 ? nodes : [];
  const ofNode = only === undefined ? present([scrubAction(nodes)]) : actionsOfNode(view, only);
  const successor = masterRole === "leader" ? successorOf(view.cluster.masters, masterIds) : undefined;
  const isLocal = view.localNodes?.some(({ nodeId }) => nodeIds.includes(nodeId)) === true;
  const role = (
    change: Exclude<MachineChange, "remove">,
    words: Pick<Action, "title" | "icon" | "effect">,
  ): Action => ({
    ...words,
    request: { kind: "machine", machine, change },
    question: questionOf(rolesCommand(machine, change)),
  });
  return present([
    ...ofNode.filter(({ request }) => !isSupervised || request.kind !== "remove"),
    isLocal && {
      title: "Add a node",
      icon: Plus,
      request: { kind: "addNode" },
      effect: "One more node on the same disk",
    },
    successor !== undefined && {
      title: "Hand over leadership",
      icon: Star,
      request: { kind: "transfer", master: successor },
      effect: `${successor.name} leads from then on; no request fails`,
    },
    isSupervised &&
      (machine.wantsMaster
        ? role("removeMaster", { title: "Take its master away", icon: Network, effect: withoutMasterText(view) })
        : role("addMaster", {
            title: "Make it a master",
            icon: Network,
            effect: "It gets the metadata and the cluster’s keys",
          })),
    isSupervised &&
      (machine.hasGateway
        ? role("removeGateway", {
            title: "Take its gateway away",
            icon: LogIn,
            effect: "People need another address then",
          })
        : role("addGateway", {
            title: "Make it a gateway",
            icon: LogIn,
            effect: "It serves this page, and gets the cluster’s keys",
          })),
    isSupervised && {
      title: "Remove",
      icon: Trash2,
      request: { kind: "machine", machine, change: "remove" },
      question: questionOf({ case: "removeMachine", value: { machineId, isForced: false } }),
      effect: removalText,
    },
  ]);
}

const cannotRepair = "The other nodes could not make up for it";

function withoutMasterText({ overview }: AdminView): string {
  const leftCount = overview.machines.filter(({ wantsMaster }) => wantsMaster).length - 1;
  const left = formatItems(leftCount, "machine keeps", "machines keep");
  return `${left} a master${leftCount < 3 ? ": the cluster stops if the leader fails" : "; any one can fail"}`;
}

function removalText(prediction: Prediction): string {
  if (prediction.bytesToCopy === 0) return "It leaves permanently; nothing depends on it";
  return prediction.isRepairable ? `It leaves permanently; repair copies ${copyText(prediction)}` : cannotRepair;
}

function scrubAction(nodes: readonly ClusterNode[]): Action | false {
  const heard = nodes.filter(({ isSilent }) => !isSilent);
  const usedBytes = sumOf(heard, (node) => node.usedBytes);
  const effect = `Reads ${formatBytes(usedBytes)} and checks it`;
  return heard.length > 0 && { title: "Scrub", icon: ScanSearch, request: { kind: "scrub", nodes: heard }, effect };
}

/** Returns the action that starts or stops a node. Only the local nodes of `npm start` have one. */
function processAction({ localNodes }: AdminView, node: ClusterNode, absence: Action["effect"]): Action | false {
  const process = localNodes?.find(({ nodeId }) => nodeId === node.nodeId);
  if (process === undefined) return false;
  const processName = process.name;
  if (process.state === "stopped")
    return {
      title: "Start",
      icon: Play,
      request: { kind: "startLocal", node, processName },
      effect: "It comes back with the replicas on its disk",
    };
  return {
    title: "Stop",
    icon: Power,
    request: { kind: "stopLocal", node, processName },
    question: { case: "lostNodes", value: { nodeIds: [node.nodeId] } },
    effect: absence,
  };
}

function present(actions: readonly (Action | false)[]): readonly Action[] {
  return actions.filter((action) => action !== false);
}
