import { formatBytes, sumOf } from "@holdfast/base";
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
import type { AdminDialog } from "../admin-store.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { successorOf } from "../model/masters.ts";
import { absenceText, copyText, type Prediction } from "../model/prediction.ts";
import { nodesOf } from "../model/snapshot.ts";
import type { AdminView } from "../use-admin.ts";
import { maintenanceDefaultMs, replaceCommand, type RoleChange, rolesCommand } from "./commands.ts";
import { questionOf } from "./use-prediction.ts";

/** An action that is currently available for a machine or node. */
export interface Action {
  /** The action's title, which must be unique within its list of actions. */
  readonly title: string;
  readonly icon: LucideIcon;
  /** The form that carries out the action. */
  readonly request: AdminDialog;
  /**
   * The question that is sent to the predictor while the form is closed. It uses the form's default values. If the
   * command would be refused, the reason is shown instead of the effect.
   */
  readonly question?: FleetQuestion;
  /**
   * A short description of the action's effect. If this is a function, it is called with the prediction, so `question`
   * must be set too.
   */
  readonly effect: string | ((prediction: Prediction) => string);
}

const undoWords: Readonly<Partial<Record<ClusterNode["intent"], Pick<Action, "title" | "effect">>>> = {
  draining: { title: "Cancel drain", effect: "Replicas that have already moved stay on their new nodes" },
  drained: { title: "Return to service", effect: "The node stores new replicas again" },
  maintenance: { title: "End maintenance", effect: "If the node is offline, repair replaces its replicas" },
  failed: { title: "Return to service", effect: "Its replicas are used again as soon as the node reports them" },
};

/** Lists the actions that a node currently allows, the least dangerous first. */
export function actionsOfNode(view: AdminView, node: ClusterNode): readonly Action[] {
  const { nodeId, intent } = node;
  const isReplaced = view.fleet?.tasks.some((task) => task.nodeId === nodeId && task.replacedByNodeId > 0) === true;
  const undo = isReplaced ? undefined : undoWords[intent];
  const absence = (prediction: Prediction) => absenceText(prediction, view.cluster);
  // A prediction counts everything that would be copied, including repairs that are already pending.
  const isOtherRepairDue = view.cluster.repair.leftBytes > 0 && node.liveness !== "dead";
  const moved = (prediction: Prediction) =>
    `${copyText(prediction)}${isOtherRepairDue ? ", including pending repairs" : ""}`;
  const maintenance = { nodeId, durationMs: BigInt(maintenanceDefaultMs), reason: "", isForced: false };
  return present([
    undo !== undefined && { ...undo, icon: Undo2, request: { kind: "activate", node } },
    intent === "active" && {
      title: "Drain",
      icon: Upload,
      request: { kind: "drain", node },
      question: questionOf({ case: "drainNode", value: { nodeId, reason: "" } }),
      effect: (prediction) =>
        prediction.bytesToCopy === 0 ? "No data has to move" : `Moves its data to other nodes: ${moved(prediction)}`,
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
      effect: (prediction) =>
        `A new node takes over its name${prediction.bytesToCopy === 0 ? "" : ` and its data: ${moved(prediction)}`}`,
    },
    {
      title: "Zone and rack",
      icon: MapPin,
      request: { kind: "label", node },
      effect: "Replicas are spread across zones where possible",
    },
    scrubAction([node]),
    {
      title: "Test a failure",
      icon: Zap,
      request: { kind: "testFailure", nodeIds: [nodeId], zone: "" },
      effect: "Predicts the effect of losing the node, and can make it fail for a limited time",
    },
    processAction(view, node, absence),
    intent !== "failed" && {
      title: "Mark as failed",
      icon: CircleOff,
      request: { kind: "fail", node },
      question: questionOf({ case: "failNode", value: { nodeId, reason: "", isForced: false } }),
      effect: (prediction) =>
        prediction.isRepairable ? `Repair starts immediately and copies ${copyText(prediction)}` : cannotRepair,
    },
    {
      title: "Remove",
      icon: Trash2,
      request: { kind: "remove", node },
      question: questionOf({ case: "removeNode", value: { nodeId, isForced: false, drainsFirst: true } }),
      effect: removalText,
    },
  ]);
}

/**
 * Lists the actions currently available for a machine. If the machine has exactly one node, the list includes that
 * node's actions.
 */
export function actionsOfMachine(view: AdminView, machine: Machine): readonly Action[] {
  const { machineId, masterIds, masterRole, nodeIds } = machine;
  const nodes = nodesOf(view, machine);
  // A machine without a supervisor has the id 0. Only a supervisor can change a machine's roles or remove it.
  const isSupervised = machineId !== 0;
  const [only] = nodes.length === 1 ? nodes : [];
  const ofNode = only === undefined ? present([scrubAction(nodes)]) : actionsOfNode(view, only);
  const successor = masterRole === "leader" ? successorOf(view.cluster.masters, masterIds) : undefined;
  const isLocal = view.localNodes?.some(({ nodeId }) => nodeIds.includes(nodeId)) === true;
  const role = (change: RoleChange, words: Pick<Action, "title" | "icon" | "effect">): Action => ({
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
      effect: "Starts an additional node on the same disk",
    },
    successor !== undefined && {
      title: "Transfer leadership",
      icon: Star,
      request: { kind: "transfer", master: successor },
      effect: `${successor.name} becomes the leader without interrupting requests`,
    },
    isSupervised &&
      (machine.wantsMaster
        ? role("removeMaster", { title: "Remove master role", icon: Network, effect: withoutMasterText(view) })
        : role("addMaster", {
            title: "Add master role",
            icon: Network,
            effect: "The machine receives the metadata and the cluster’s keys",
          })),
    isSupervised &&
      (machine.hasGateway
        ? role("removeGateway", {
            title: "Remove gateway role",
            icon: LogIn,
            effect: "Users must switch to another gateway’s URL",
          })
        : role("addGateway", {
            title: "Add gateway role",
            icon: LogIn,
            effect: "The machine serves the web app and receives the cluster’s keys",
          })),
    isSupervised && {
      title: "Remove",
      icon: Trash2,
      request: { kind: "machine", machine, change: "remove" },
      question: questionOf({ case: "removeMachine", value: { machineId, isForced: false, drainsFirst: true } }),
      effect: removalText,
    },
  ]);
}

const cannotRepair = "The remaining nodes could not restore full protection";

/** With fewer masters than this, the cluster cannot elect a new leader after a failure. */
const faultTolerantMastersMin = 3;

function withoutMasterText({ overview }: AdminView): string {
  const leftCount = overview.machines.filter(({ wantsMaster }) => wantsMaster).length - 1;
  const consequence =
    leftCount < faultTolerantMastersMin ? "the cluster stops if the leader fails" : "any one of them can fail";
  return `${formatItems(leftCount, "master remains", "masters remain")}, so ${consequence}`;
}

function removalText(prediction: Prediction): string {
  if (prediction.bytesToCopy === 0) return "Removes it permanently; no data depends on it";
  return prediction.isRepairable
    ? `Moves ${copyText(prediction)} to other nodes, and then removes it permanently`
    : cannotRepair;
}

function scrubAction(nodes: readonly ClusterNode[]): Action | false {
  const reporting = nodes.filter(({ isSilent }) => !isSilent);
  const usedBytes = sumOf(reporting, (node) => node.usedBytes);
  const effect = `Verifies the checksums of ${formatBytes(usedBytes)} of replicas`;
  const request = { kind: "scrub", nodes: reporting } as const;
  return reporting.length > 0 && { title: "Scrub", icon: ScanSearch, request, effect };
}

/**
 * Returns the action that starts or stops a node. Only the local nodes that `npm start` runs can be started and stopped
 * this way.
 */
function processAction({ localNodes }: AdminView, node: ClusterNode, absence: Action["effect"]): Action | false {
  const process = localNodes?.find(({ nodeId }) => nodeId === node.nodeId);
  if (process === undefined) return false;
  const processName = process.name;
  if (process.state === "stopped")
    return {
      title: "Start",
      icon: Play,
      request: { kind: "startLocal", node, processName },
      effect: "The node comes back online with its existing replicas",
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
