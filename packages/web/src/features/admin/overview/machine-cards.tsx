import { formatBytes, measureDisks } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { ReactNode } from "react";
import { formatRate } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { heartbeatTimesOf, nodesOf, stateOf } from "../model/snapshot.ts";
import { stateText } from "../model/state-words.ts";
import { fillOf } from "../model/zones.ts";
import { DiskBar } from "../parts/disk-bar.tsx";
import { MachineLink, NodeLink } from "../parts/links.tsx";
import { rolesOf } from "../parts/roles.ts";
import { StateMark } from "../parts/state-mark.tsx";
import { TaskLine } from "../task-line.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./machines.module.css";
import { holdingsText, SinglePointOfFailure, NodeMenu, NodeNotes } from "./node-parts.tsx";

/** Shows a card for each machine, in a column for each zone. Offline machines come first. */
export function MachineCards(): ReactNode {
  const view = useAdmin();
  const deadFirst = new Set([
    ...view.overview.machines.filter(({ liveness }) => liveness === "away"),
    ...view.overview.machines,
  ]);
  const zones = [...Map.groupBy(deadFirst, ({ zone }) => zone)];
  return (
    <div className={zones.length > 1 ? styles["cards"] : undefined}>
      {zones.map(([zone, machines]) => {
        const fill = fillOf(machines.flatMap((machine) => nodesOf(view, machine)));
        return (
          <div key={zone}>
            {zones.length > 1 && (
              <h3 className={styles["zone"]}>
                {zone || "No zone"} <span>{fill !== undefined && formatBytes(fill.sizeBytes)}</span>
              </h3>
            )}
            <ul className={styles["cards"]}>
              {machines.map((machine) => (
                <MachineCard key={`${machine.machineId} ${machine.name}`} machine={machine} />
              ))}
            </ul>
          </div>
        );
      })}
    </div>
  );
}

/** A machine with one node shows that node's figures directly. A machine with several nodes has a row for each node. */
function MachineCard({ machine }: { readonly machine: Machine }): ReactNode {
  const view = useAdmin();
  const nodes = nodesOf(view, machine);
  const state = stateOf(view, machine);
  const only = nodes.length === 1 ? nodes[0] : undefined;
  const times = heartbeatTimesOf(machine, nodes);
  return (
    <li
      className={styles["card"]}
      data-machine={machine.name}
      data-node={only?.name}
      data-state={state}
      data-must-stay={machine.mustStayReason !== "" && view.overview.machines.length > 1}
    >
      <div className={styles["title"]}>
        <StateMark state={state} isWordHidden />
        <MachineLink name={machine.name} />
        <small>{!view.isStale && stateText(state, times, nowMs())}</small>
        {only !== undefined && <NodeMenu node={only} />}
      </div>
      <Roles machine={machine}>
        <SinglePointOfFailure machine={machine} />
        {only !== undefined && only.liveness !== state && <NodeState node={only} />}
        {only !== undefined && <NodeNotes node={only} />}
      </Roles>
      {only === undefined ? (
        <ul className={styles["nodes"]}>
          {nodes.map((node) => (
            <NodeLine key={node.nodeId} node={node} />
          ))}
        </ul>
      ) : (
        <>
          <Disks node={only} />
          <p className={styles["small"]}>{[holdingsText(only), trafficText(only)].filter(Boolean).join(" · ")}</p>
          <Task node={only} />
        </>
      )}
    </li>
  );
}

function Roles({ machine, children }: { readonly machine: Machine; readonly children: ReactNode }): ReactNode {
  return (
    <div className={styles["roles"]}>
      {rolesOf(machine).map(([Icon, words, tip]) => (
        <span key={words} data-role data-tip={tip}>
          <Icon size={14} aria-hidden />
          {words}
        </span>
      ))}
      {children}
    </div>
  );
}

function NodeLine({ node }: { readonly node: ClusterNode }): ReactNode {
  return (
    <li data-node={node.name}>
      <div className={styles["node"]}>
        <span className={styles["name"]}>
          <NodeLink name={node.name} />
          <NodeNotes node={node} />
        </span>
        <NodeState node={node} />
        <Disks node={node} />
        <span className={styles["holdings"]}>{holdingsText(node)}</span>
        <span className={styles["traffic"]}>{trafficText(node)}</span>
        <NodeMenu node={node} />
      </div>
      <Task node={node} />
    </li>
  );
}

function NodeState({ node }: { readonly node: ClusterNode }): ReactNode {
  return <StateMark state={node.liveness}>{stateText(node.liveness, node, nowMs())}</StateMark>;
}

/** Shows a bar for each disk, because an average could hide a full one. */
function Disks({ node }: { readonly node: ClusterNode }): ReactNode {
  const disks = measureDisks([node]);
  return (
    <span className={styles["disks"]}>
      {disks.length === 0 && <DiskBar fill={undefined} />}
      {disks.map((disk, place) => (
        <DiskBar key={disk.path} fill={disk} label={disks.length > 1 ? `${place + 1}` : ""} />
      ))}
    </span>
  );
}

function Task({ node }: { readonly node: ClusterNode }): ReactNode {
  const task = useAdmin().fleet?.tasks.find(({ nodeId }) => nodeId === node.nodeId);
  return (
    task !== undefined && (
      <div className={styles["task"]} data-task={node.name}>
        <TaskLine node={node} task={task} />
      </div>
    )
  );
}

function trafficText({ isSilent, writeBytesPerSecond, readBytesPerSecond }: ClusterNode): string {
  return isSilent ? "" : `in ${formatRate(writeBytesPerSecond)}, out ${formatRate(readBytesPerSecond)}`;
}
