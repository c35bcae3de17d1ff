import { drillDelayMsMax, minuteMs, secondMs } from "@holdfast/base";
import { drillKinds, drillWords, type DrillWord } from "@holdfast/proto/fleet-words";
import { useState, type ReactNode } from "react";
import type { FleetQuestion } from "../admin-client.ts";
import { drillTexts } from "../model/fleet.ts";
import { useAdmin } from "../use-admin.ts";
import { CommandForm } from "./command-form.tsx";
import { DurationField, TextField } from "./fields.tsx";
import styles from "./form.module.css";
import { PredictionView } from "./prediction-view.tsx";
import { usePrediction } from "./use-prediction.ts";

/** The maximum number of nodes to list. In a larger cluster, the user finds the others with a search field. */
const nodesShownMax = 24;

const drillTimes = [
  [30 * secondMs, "30 seconds"],
  [minuteMs, "1 minute"],
  [5 * minuteMs, "5 minutes"],
  [10 * minuteMs, "10 minutes"],
] as const;

/** The nodes or the zone that fail. */
interface Loss {
  readonly nodeIds: readonly number[];
  /** The zone that fails. If this is empty, the nodes in `nodeIds` fail instead. */
  readonly zone: string;
}

interface Drill {
  readonly word: DrillWord;
  readonly durationMs: number;
  readonly delayMs: number;
}

interface FieldsProps<Value> {
  readonly value: Value;
  readonly onChange: (value: Value) => void;
}

/** Predicts the effect of losing nodes or a zone. For a single node, it also offers a drill, which really fails it. */
export function TestFailureForm({ startWith }: { readonly startWith: Loss }): ReactNode {
  const { nodesById } = useAdmin();
  const [loss, setLoss] = useState(startWith);
  const [drill, setDrill] = useState<Drill>({ word: "stop", durationMs: minuteMs, delayMs: 200 });
  const nodeIds = [...nodesById.keys()].filter((nodeId) => loss.nodeIds.includes(nodeId));
  const lostNodes: FleetQuestion | undefined =
    nodeIds.length === 0 ? undefined : { case: "lostNodes", value: { nodeIds } };
  const question: FleetQuestion | undefined = loss.zone === "" ? lostNodes : { case: "lostZone", value: loss.zone };
  const answer = usePrediction(question);
  const node = loss.zone === "" && nodeIds.length === 1 ? nodesById.get(nodeIds[0] ?? 0) : undefined;
  const { word, durationMs, delayMs } = drill;
  const value = { nodeId: node?.nodeId ?? 0, kind: drillKinds[word], durationMs: BigInt(durationMs), delayMs };
  return (
    <CommandForm
      title="Test a failure"
      text="See what would happen if nodes failed now. Nothing is changed unless you start a drill."
      verb="Start drill"
      isDangerous
      isIncomplete={node === undefined}
      command={{ case: "startDrill", value }}
      leavesReplicas
      done={`The drill on ${node?.name ?? ""} has started`}
    >
      <LossFields value={loss} onChange={setLoss} />
      {question !== undefined && <PredictionView answer={answer} />}
      {node === undefined ? (
        <p className={styles.muted}>
          {question === undefined ? "Select at least one node." : "To run a drill, select a single node."}
        </p>
      ) : (
        <DrillFields nodeName={node.name} value={drill} onChange={setDrill} />
      )}
    </CommandForm>
  );
}

function LossFields({ value: { nodeIds, zone }, onChange }: FieldsProps<Loss>): ReactNode {
  const { nodes } = useAdmin().cluster;
  const [wanted, setWanted] = useState("");
  const zones = [...new Set(nodes.map((node) => node.zone))].filter((name) => name !== "").sort();
  const found = nodes.filter(({ name }) => name.toLowerCase().includes(wanted.trim().toLowerCase()));
  const offered = new Set(found.slice(0, nodesShownMax));
  const toggle = (nodeId: number) =>
    onChange({
      zone,
      nodeIds: nodeIds.includes(nodeId) ? nodeIds.filter((one) => one !== nodeId) : [...nodeIds, nodeId],
    });
  return (
    <>
      {zones.length > 0 && (
        <label className={styles.field}>
          Failure to simulate
          <select
            className={styles.input}
            value={zone}
            onChange={(event) => onChange({ nodeIds, zone: event.target.value })}
          >
            <option value="">The nodes selected below</option>
            {zones.map((name) => (
              <option key={name} value={name}>
                All nodes in zone {name}
              </option>
            ))}
          </select>
        </label>
      )}
      {zone === "" && nodes.length > nodesShownMax && (
        <TextField label="Find a node" type="search" value={wanted} onChange={setWanted} />
      )}
      {zone === "" && (
        <fieldset className={styles.group}>
          <legend>Nodes that fail</legend>
          <div className={styles.row}>
            {nodes
              .filter((node) => offered.has(node) || nodeIds.includes(node.nodeId))
              .map(({ nodeId, name }) => (
                <label key={nodeId} className={styles.check}>
                  <input type="checkbox" checked={nodeIds.includes(nodeId)} onChange={() => toggle(nodeId)} />
                  {name}
                </label>
              ))}
          </div>
        </fieldset>
      )}
    </>
  );
}

function DrillFields({ nodeName, value, onChange }: FieldsProps<Drill> & { readonly nodeName: string }): ReactNode {
  const { word, durationMs, delayMs } = value;
  const setDelayMs = (typedMs: number) =>
    onChange({ ...value, delayMs: Math.max(1, Math.min(drillDelayMsMax, Math.round(typedMs) || 1)) });
  return (
    <>
      <fieldset className={styles.group}>
        <legend>A drill makes {nodeName} really fail, until its time is up or you stop it</legend>
        {drillWords.map((one) => (
          <label key={one} className={styles.choice}>
            <input
              type="radio"
              name="drill"
              checked={one === word}
              onChange={() => onChange({ ...value, word: one })}
            />
            <span>
              {drillTexts[one].title}: <span>{drillTexts[one].text}</span>
            </span>
          </label>
        ))}
      </fieldset>
      <div className={styles.pair}>
        <DurationField
          label="Duration"
          choices={drillTimes}
          value={durationMs}
          onChange={(chosenMs) => onChange({ ...value, durationMs: chosenMs })}
        />
        {word === "slow" && (
          <label className={styles.field}>
            Delay per operation (ms)
            <input
              className={styles.input}
              type="number"
              min={1}
              max={drillDelayMsMax}
              value={delayMs}
              onChange={(event) => setDelayMs(event.target.valueAsNumber)}
            />
          </label>
        )}
      </div>
    </>
  );
}
