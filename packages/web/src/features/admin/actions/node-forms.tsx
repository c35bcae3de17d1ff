import { dayMs, hourMs, minuteMs, secondMs } from "@holdfast/base";
import { drillKinds, drillWords, type DrillWord } from "@holdfast/proto/fleet-words";
import { useState, type ReactNode } from "react";
import { admin, type FleetCommand } from "../admin-client.ts";
import type { ClusterNode } from "../model/cluster.ts";
import styles from "./form.module.css";
import { drillTexts } from "../model/fleet.ts";
import { CommandForm } from "./command-form.tsx";
import { DurationField, TextField } from "./fields.tsx";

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
const drillTimes = [
  [30 * secondMs, "30 seconds"],
  [minuteMs, "1 minute"],
  [5 * minuteMs, "5 minutes"],
  [10 * minuteMs, "10 minutes"],
] as const;
const reasonLengthMax = 200;
const labelLengthMax = 64;
const drillDelayMsMax = 10_000;

export function DrainForm({ node }: NodeFormProps): ReactNode {
  const [reason, setReason] = useState("");
  return (
    <CommandForm
      title={`Drain ${node.name}`}
      text="All its replicas move to other nodes, and it takes no new ones. You can cancel at any time."
      verb={`Drain ${node.name}`}
      command={{ case: "drainNode", value: { nodeId: node.nodeId, reason } }}
      done={`${node.name} is draining`}
    >
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

/** Ends a drain, a maintenance or a declared failure. */
export function ActivateForm({ node }: NodeFormProps): ReactNode {
  const [title, verb, text] = activationWords(node);
  return (
    <CommandForm
      title={`${title} ${node.name}`}
      text={text}
      verb={verb}
      command={{ case: "activateNode", value: { nodeId: node.nodeId } }}
      done={`${node.name} is active`}
    />
  );
}

function activationWords({ intent }: ClusterNode): readonly [title: string, verb: string, text: string] {
  if (intent === "maintenance") return ["End maintenance of", "End maintenance", "Its replicas are watched again."];
  if (intent === "failed")
    return ["Take back", "Take back", "It counts again as what it is; its replicas count as soon as it reports them."];
  return ["Cancel the drain of", "Cancel drain", "It takes replicas again; what was moved away stays where it is."];
}

export function MaintenanceForm({ node }: NodeFormProps): ReactNode {
  const [durationMs, setDurationMs] = useState<number>(30 * minuteMs);
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  const value = { nodeId: node.nodeId, durationMs: BigInt(durationMs), reason, isForced };
  return (
    <CommandForm
      title={`Maintenance of ${node.name}`}
      text="It may be away for this long; nothing is repaired meanwhile."
      verb="Start maintenance"
      command={{ case: "startMaintenance", value }}
      done={`${node.name} is in maintenance`}
      force={{ label: "Do it although some files cannot be read meanwhile", isOn: isForced, onChange: setForced }}
    >
      <DurationField label="For" choices={maintenanceTimes} value={durationMs} onChange={setDurationMs} />
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

export function FailForm({ node }: NodeFormProps): ReactNode {
  const [reason, setReason] = useState("");
  const [isForced, setForced] = useState(false);
  return (
    <CommandForm
      title={`Declare ${node.name} dead`}
      text="Its replicas do not count from now on, and repair starts at once. You can take it back."
      verb="Declare dead"
      isDangerous
      command={{ case: "failNode", value: { nodeId: node.nodeId, reason, isForced } }}
      done={`${node.name} counts as dead`}
      force={{ label: "Do it although some files cannot be read", isOn: isForced, onChange: setForced }}
    >
      <ReasonField value={reason} onChange={setReason} />
    </CommandForm>
  );
}

export function RemoveForm({ node }: NodeFormProps): ReactNode {
  const [isForced, setForced] = useState(false);
  return (
    <CommandForm
      title={`Remove ${node.name}`}
      text="It leaves the cluster permanently; its data folder can never come back. If it still runs, stop it afterwards."
      verb="Remove permanently"
      isDangerous
      command={{ case: "removeNode", value: { nodeId: node.nodeId, isForced } }}
      done={`${node.name} is no longer part of the cluster`}
      wordToType={node.name}
      force={{ label: "Do it without draining first", isOn: isForced, onChange: setForced }}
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
      title={`Where ${node.name} stands`}
      text="Replicas of a chunk are spread over zones first. They move only when they must."
      verb="Save"
      command={command}
      leavesReplicas
      done={`${node.name} stands in ${zone.trim() === "" ? "no zone" : `zone ${zone.trim()}`}`}
    >
      <div className={styles["pair"]}>
        <TextField label="Zone" value={zone} maxLength={labelLengthMax} onChange={setZone} />
        <TextField label="Rack" value={rack} maxLength={labelLengthMax} onChange={setRack} />
      </div>
    </CommandForm>
  );
}

/** Starts a failure drill. */
export function DrillForm({ node }: NodeFormProps): ReactNode {
  const [word, setWord] = useState<DrillWord>("stop");
  const [durationMs, setDurationMs] = useState<number>(minuteMs);
  const [delayMs, setDelayMs] = useState(200);
  const value = { nodeId: node.nodeId, kind: drillKinds[word], durationMs: BigInt(durationMs), delayMs };
  return (
    <CommandForm
      title={`Failure drill on ${node.name}`}
      text="Holdfast makes the node fail on purpose, for a time. What it causes is marked as injected; you can stop it at any moment."
      verb="Start the drill"
      isDangerous
      command={{ case: "startDrill", value }}
      done={`The drill on ${node.name} runs`}
    >
      <fieldset className={styles["group"]}>
        <legend>What fails</legend>
        {drillWords.map((one) => (
          <label key={one} className={styles["choice"]}>
            <input type="radio" name="drill" checked={one === word} onChange={() => setWord(one)} />
            <span>
              {drillTexts[one].title} <span>{drillTexts[one].text}</span>
            </span>
          </label>
        ))}
      </fieldset>
      <div className={styles["pair"]}>
        <DurationField label="For" choices={drillTimes} value={durationMs} onChange={setDurationMs} />
        {word === "slow" && (
          <label className={styles["field"]}>
            Added to every operation, ms
            <input
              className={styles["input"]}
              type="number"
              min={1}
              max={drillDelayMsMax}
              value={delayMs}
              onChange={(event) =>
                setDelayMs(Math.max(1, Math.min(drillDelayMsMax, Math.round(event.target.valueAsNumber) || 1)))
              }
            />
          </label>
        )}
      </div>
    </CommandForm>
  );
}

export function StopLocalForm({ node, processName }: NodeFormProps & { readonly processName: string }): ReactNode {
  return (
    <CommandForm
      title={`Stop ${node.name}`}
      text="It stays stopped until you start it again. Its files stay on the disk."
      verb={`Stop ${node.name}`}
      isDangerous
      question={{ case: "lostNodes", value: { nodeIds: [node.nodeId] } }}
      perform={() => admin.stopLocalNode({ name: processName })}
      done={`${node.name} is stopped`}
    />
  );
}

export function StartLocalForm({ node, processName }: NodeFormProps & { readonly processName: string }): ReactNode {
  return (
    <CommandForm
      title={`Start ${node.name}`}
      text="Its replicas count again as soon as it has reported them."
      verb={`Start ${node.name}`}
      perform={() => admin.startLocalNode({ name: processName })}
      done={`${node.name} was started`}
    />
  );
}

function ReasonField(props: { readonly value: string; readonly onChange: (reason: string) => void }): ReactNode {
  return <TextField label="Why (shown to others; may stay empty)" maxLength={reasonLengthMax} {...props} />;
}
