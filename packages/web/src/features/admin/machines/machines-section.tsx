import type { FeatureLevel, Machine } from "@holdfast/proto/machines/v1/machines";
import { Ellipsis, HardDrive, LogIn, Network, Star } from "lucide-react";
import type { ReactNode } from "react";
import { formatItems, formatRate, formatWhen } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { openMenu } from "../../../ui/overlay-store.ts";
import { openAdminDialogFromMenu, type MachineChange } from "../admin-store.ts";
import type { ClusterNode } from "../model/cluster.ts";
import styles from "./machines.module.css";

const shapes: Readonly<Record<string, string>> = { live: "●", away: "✕", unknown: "○" };
const roleWords: Readonly<Record<string, string>> = {
  leader: "Leader",
  master: "Master",
  standby: "Master, standby",
  joining: "Master, joining",
  leaving: "Master, leaving",
  away: "Master, away",
};

/** The machines with their roles, by place. */
export function MachinesSection({
  machines,
  nodes,
  featureLevel,
}: {
  readonly machines: readonly Machine[];
  readonly nodes: readonly ClusterNode[];
  readonly featureLevel: FeatureLevel | undefined;
}): ReactNode {
  const places = [...Map.groupBy(machines, ({ zone }) => zone)];
  const isPlaced = places.length > 1;
  return (
    <section aria-labelledby="machines">
      <h2 id="machines">Machines</h2>
      <div className={isPlaced ? styles["cards"] : undefined}>
        {places.map(([zone, there]) => (
          <div key={zone}>
            {isPlaced && <h3 className={styles["place"]}>{zone || "No place given"}</h3>}
            <ul className={styles["cards"]}>
              {there.map((machine) => (
                <MachineCard
                  key={`${machine.machineId} ${machine.name}`}
                  machine={machine}
                  nodes={nodes.filter(({ nodeId }) => machine.nodeIds.includes(nodeId))}
                />
              ))}
            </ul>
          </div>
        ))}
      </div>
      {featureLevel !== undefined && <p className={`${styles["small"]} ${styles["level"]}`}>{featureLevel.sentence}</p>}
    </section>
  );
}

function MachineCard({
  machine,
  nodes,
}: {
  readonly machine: Machine;
  readonly nodes: readonly ClusterNode[];
}): ReactNode {
  const { name, host, liveness, masterRole, hasGateway, condition, mustStayReason } = machine;
  const RoleIcon = masterRole === "leader" ? Star : Network;
  const rate = (of: (node: ClusterNode) => number) => formatRate(nodes.reduce((sum, node) => sum + of(node), 0));
  const backupAtMs = Number(condition?.backupAtMs ?? 0);
  return (
    <li className={styles["card"]} data-machine={name} data-liveness={liveness}>
      <div className={styles["title"]}>
        <span className={styles[liveness]} aria-hidden>
          {shapes[liveness]}
        </span>
        <b>{name}</b>
        <span className={styles["small"]}>{host === name ? liveness : `${liveness}, ${host}`}</span>
        {machine.machineId !== 0 && (
          <button
            type="button"
            aria-label={`Change the machine ${name}`}
            aria-haspopup="menu"
            onClick={(event) => offerChanges(machine, event.currentTarget)}
          >
            <Ellipsis size={16} aria-hidden />
          </button>
        )}
      </div>
      <p className={styles["roles"]}>
        {masterRole !== "" && (
          <span>
            <RoleIcon size={14} aria-hidden />
            {roleWords[masterRole]}
          </span>
        )}
        {nodes.length > 0 && (
          <span>
            <HardDrive size={14} aria-hidden />
            {nodes.length === 1 ? "Node" : formatItems(nodes.length, "node")}
          </span>
        )}
        {hasGateway && (
          <span data-tip={machine.gatewayUrl}>
            <LogIn size={14} aria-hidden />
            Gateway
          </span>
        )}
      </p>
      {liveness === "live" &&
        disksOf(machine, nodes).map(({ path, fill }) => (
          <p key={path} className={styles["disk"]} data-tip={path} data-filled={fill > 0.85}>
            <span>
              <i style={{ width: `${fill * 100}%` }} />
            </span>
            {Math.round(fill * 100)} %
          </p>
        ))}
      {liveness === "live" && nodes.length > 0 && (
        <p className={styles["small"]}>
          in {rate((node) => node.writeBytesPerSecond)}, out {rate((node) => node.readBytesPerSecond)}
        </p>
      )}
      {condition !== undefined && (
        <p className={styles["small"]}>
          {condition.version} · {backupAtMs === 0 ? "no backup yet" : `backup ${formatWhen(backupAtMs, nowMs())}`}
        </p>
      )}
      {mustStayReason !== "" && (
        <p className={styles["stay"]}>
          <b>Must stay:</b> {mustStayReason}
        </p>
      )}
    </li>
  );
}

/** The first disk of a supervisor's nodes is that of its data folder, and is shown once. */
function disksOf({ condition }: Machine, nodes: readonly ClusterNode[]): readonly { path: string; fill: number }[] {
  const disksFrom = (first: number) =>
    nodes
      .flatMap(({ disks }) => disks.slice(first))
      .map(({ path, capacityBytes, freeBytes }) => ({
        path,
        fill: (capacityBytes - freeBytes) / Math.max(1, capacityBytes),
      }));
  if (condition === undefined) return disksFrom(0);
  const { diskUsedBytes, diskFreeBytes } = condition;
  const fill = Number(diskUsedBytes) / Math.max(1, Number(diskUsedBytes + diskFreeBytes));
  return [{ path: "The disk of its data folder", fill }, ...disksFrom(1)];
}

function offerChanges(machine: Machine, anchor: HTMLElement): void {
  const item = (label: string, change: MachineChange) => ({
    label,
    onSelect: () => openAdminDialogFromMenu({ kind: "machine", machine, change }, anchor),
  });
  openMenu({
    label: `Change the machine ${machine.name}`,
    anchor,
    align: "end",
    items: [
      machine.wantsMaster ? item("Take its master away…", "removeMaster") : item("Make it a master…", "addMaster"),
      machine.hasGateway ? item("Take its gateway away…", "removeGateway") : item("Make it a gateway…", "addGateway"),
      { ...item("Remove…", "remove"), isDangerous: true, startsGroup: true },
    ],
  });
}
