import { dayMs, hourMs, labelLengthMax, minuteMs, reasonLengthMax } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import { admin, type FleetCommand } from "../admin-client.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { useAdmin } from "../use-admin.ts";
import { CommandForm } from "./command-form.tsx";
import { maintenanceDefaultMs, removalStepsText } from "./commands.ts";
import { DurationField, TextField } from "./fields.tsx";
import styles from "./form.module.css";

interface NodeFormProps {
  readonly node: ClusterNode;
}

const maintenanceTimes = [
  [15 * minuteMs, "15 minutes"],
  [30 * minuteMs, "30 minutes"],
  [hourMs, "1 hour"],
  [4 * hourMs, "4 hours"],
  [dayMs, "24 hours"],
] as const;

/** Starts moving all replicas off a node. */
export function DrainForm({ node }: NodeFormProps): ReactNode {
  const [reason, setReason] = useState("");
  return (
    <CommandForm
      title={`Drain ${node.name}`}
      text="Draining moves all replicas from this node to other nodes, and stops new replicas from being stored on it. You can cancel at any time."
      verb={`Drain ${node.name}`}
      command={{ case: "drainNode", value: { nodeId: node.nodeId, reason } }}
      done={`${node.name} is draining`}
    >
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

/** Returns a node to service after a drain or maintenance, or after it was marked as failed. */
export function ActivateForm({ node }: NodeFormProps): ReactNode {
  return (
    <CommandForm
      {...activationWords(node)}
      command={{ case: "activateNode", value: { nodeId: node.nodeId } }}
      done={`${node.name} is active`}
    />
  );
}

function activationWords({ intent, name }: ClusterNode): Record<"title" | "verb" | "text", string> {
  if (intent === "maintenance")
    return {
      title: `End maintenance of ${name}`,
      verb: "End maintenance",
      text: "If the node is offline, Holdfast will replace its replicas.",
    };
  if (intent === "failed" || intent === "drained")
    return {
      title: `Return ${name} to service`,
      verb: "Return to service",
      text: "The node will store new replicas again. Any replicas that are still on it are used once it reports them.",
    };
  // A drain can be listed a moment before the node's status reports it, so this case also applies to a node whose
  // status is still "active".
  return {
    title: `Cancel the drain of ${name}`,
    verb: "Cancel drain",
    text: "The node stays in the cluster, and will store new replicas again. Replicas that have already moved stay on their new nodes.",
  };
}

/** Starts maintenance, during which a node can be offline without triggering repair. */
export function MaintenanceForm({ node }: NodeFormProps): ReactNode {
  const [durationMs, setDurationMs] = useState(maintenanceDefaultMs);
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  const value = { nodeId: node.nodeId, durationMs: BigInt(durationMs), reason, isForced };
  return (
    <CommandForm
      title={`Start maintenance of ${node.name}`}
      text="During maintenance, the node can be offline without Holdfast replacing its replicas."
      verb="Start maintenance"
      command={{ case: "startMaintenance", value }}
      done={`${node.name} is in maintenance`}
      force={{ label: "Start even though some files will be unreadable", isOn: isForced, onChange: setForced }}
    >
      <DurationField label="Duration" choices={maintenanceTimes} value={durationMs} onChange={setDurationMs} />
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

/** Marks a node as failed, so that repair starts immediately. */
export function FailForm({ node }: NodeFormProps): ReactNode {
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  return (
    <CommandForm
      title={`Mark ${node.name} as failed`}
      text="Holdfast treats the replicas on this node as lost and starts repair immediately. You can return the node to service later."
      verb="Mark as failed"
      isDangerous
      command={{ case: "failNode", value: { nodeId: node.nodeId, reason, isForced } }}
      done={`${node.name} was marked as failed`}
      force={{ label: "Continue even though some files will be unreadable", isOn: isForced, onChange: setForced }}
    >
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

/** Drains a node if necessary and removes it from the cluster permanently, once the user has typed its name. */
export function RemoveForm({ node: { nodeId, name } }: NodeFormProps): ReactNode {
  const [isForced, setForced] = useState(false);
  const isLocal = useAdmin().localNodes?.some((process) => process.nodeId === nodeId) === true;
  return (
    <CommandForm
      title={`Remove ${name}`}
      text={`${removalStepsText("node", isForced)} ${isLocal ? "Holdfast also stops the node." : "You can then switch it off."}`}
      verb="Remove permanently"
      isDangerous
      command={{ case: "removeNode", value: { nodeId, isForced, drainsFirst: true } }}
      done={`Removing ${name}`}
      wordToType={name}
      force={{ label: "Remove without draining first", isOn: isForced, onChange: setForced }}
    />
  );
}

/** Changes a node's zone and rack. */
export function LabelForm({ node }: NodeFormProps): ReactNode {
  const [zone, setZone] = useState(node.zone);
  const [rack, setRack] = useState(node.rack);
  const command: FleetCommand = {
    case: "labelNode",
    value: { nodeId: node.nodeId, zone: zone.trim(), rack: rack.trim() },
  };
  return (
    <CommandForm
      title={`Zone and rack of ${node.name}`}
      text="Holdfast spreads the replicas of each chunk across zones where possible. Existing replicas move only if necessary."
      verb="Save"
      command={command}
      leavesReplicas
      done={`The zone and rack of ${node.name} were saved`}
    >
      <div className={styles.pair}>
        <TextField label="Zone" value={zone} maxLength={labelLengthMax} onChange={setZone} />
        <TextField label="Rack" value={rack} maxLength={labelLengthMax} onChange={setRack} />
      </div>
    </CommandForm>
  );
}

/** Stops a local node. */
export function StopLocalForm({ node, processName }: NodeFormProps & { readonly processName: string }): ReactNode {
  return (
    <CommandForm
      title={`Stop ${node.name}`}
      text="The node stays offline until you start it again. Its data stays on the disk."
      verb={`Stop ${node.name}`}
      isDangerous
      question={{ case: "lostNodes", value: { nodeIds: [node.nodeId] } }}
      perform={() => admin.stopLocalNode({ name: processName })}
      done={`${node.name} is stopped`}
    />
  );
}

/** Starts a local node that was stopped. */
export function StartLocalForm({ node, processName }: NodeFormProps & { readonly processName: string }): ReactNode {
  return (
    <CommandForm
      title={`Start ${node.name}`}
      text="The replicas on this node become available again as soon as it has reported them."
      verb={`Start ${node.name}`}
      perform={() => admin.startLocalNode({ name: processName })}
      done={`${node.name} was started`}
    />
  );
}

function ReasonField(props: { readonly value: string; readonly onChange: (reason: string) => void }): ReactNode {
  return (
    <TextField label="Reason (optional, visible to other administrators)" maxLength={reasonLengthMax} {...props} />
  );
}
