import { HoldfastError, listFewWords } from "@holdfast/base";
import type { ReactNode } from "react";
import { showToast } from "../../../ui/toast-store.ts";
import { fleetControl, type FleetCommand } from "../admin-client.ts";
import type { HousekeepingChange } from "../admin-store.ts";
import type { ClusterNode } from "../model/cluster.ts";
import type { Master } from "../model/masters.ts";
import { CommandForm } from "./command-form.tsx";

interface Housekeeping extends Record<"title" | "text" | "verb" | "done", string> {
  readonly value: Extract<FleetCommand, { case: "setHousekeeping" }>["value"];
}

const housekeeping: Readonly<Record<HousekeepingChange, Housekeeping>> = {
  pauseBalance: {
    title: "Pause balancing",
    text: "Nodes stay as full as they are until you resume it. Repair and drains go on.",
    verb: "Pause balancing",
    done: "Balancing is paused",
    value: { isBalancePaused: true },
  },
  resumeBalance: {
    title: "Resume balancing",
    text: "Replicas move again from full nodes to emptier ones.",
    verb: "Resume balancing",
    done: "Balancing goes on",
    value: { isBalancePaused: false },
  },
  pauseRepair: {
    title: "Pause repair",
    text: "Chunks that are short of replicas stay so until you resume it. Another failure meanwhile weighs more.",
    verb: "Pause repair",
    done: "Repair is paused",
    value: { isRepairPaused: true },
  },
  resumeRepair: {
    title: "Resume repair",
    text: "Chunks that are short of replicas get new ones, the most endangered first.",
    verb: "Resume repair",
    done: "Repair goes on",
    value: { isRepairPaused: false },
  },
  acceptLoss: {
    title: "Repair although many nodes vanished",
    text: "Repair stopped because a large share of the nodes vanished together, which is more often a network fault than a loss. Go on only when you know that they stay away.",
    verb: "Repair anyway",
    done: "Repair goes on",
    value: { isMassLossAccepted: true },
  },
};

/** Pauses or resumes repair or balancing, or lets repair continue after many nodes were lost at once. */
export function HousekeepingForm({ change }: { readonly change: HousekeepingChange }): ReactNode {
  const { value, ...words } = housekeeping[change];
  return <CommandForm {...words} command={{ case: "setHousekeeping", value }} leavesReplicas />;
}

/** Starts a scrub on some nodes. It fails only if none of them could be reached. */
export function ScrubForm({ nodes }: { readonly nodes: readonly ClusterNode[] }): ReactNode {
  const perform = async () => {
    const { startedCount, unreachedNodes } = await fleetControl.startScrub({
      nodeIds: nodes.map(({ nodeId }) => nodeId),
    });
    if (unreachedNodes.length === 0) return;
    const message = `${listFewWords(unreachedNodes)} could not be reached`;
    if (startedCount === 0) throw new HoldfastError("precondition", `${message}. No scrub was started.`);
    showToast(message, { detail: "The other nodes scrub now.", isError: true });
  };
  return (
    <CommandForm
      title="Scrub now"
      text="Every replica is read and compared with its checksums, and damaged ones are replaced. It pauses while people keep a node busy."
      verb="Start the scrub"
      perform={perform}
      done="The scrub has begun"
    />
  );
}

/** Transfers leadership to another master. */
export function TransferForm({ master: { masterId, name } }: { readonly master: Master }): ReactNode {
  return (
    <CommandForm
      title={`Let ${name} lead`}
      text="Changes wait for a moment, and none fails. The nodes then report to the new leader, which takes a few seconds."
      verb={`Hand over to ${name}`}
      perform={() => fleetControl.transferLeadership({ masterId })}
      done={`${name} leads now`}
    />
  );
}
