import { formatBytes, listFewWords, measureDisks, sumDisks } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import { isUnreachable } from "../model/reach.ts";
import { Section } from "../parts/admin-sheet.tsx";
import { DiskBar } from "../parts/disk-bar.tsx";
import pages from "../parts/pages.module.css";
import { useAdmin } from "../use-admin.ts";
import styles from "./add-machine.module.css";

const zonesShownMax = 8;

/** Lists the requirements for the new machine, and what to check if it does not join. */
export function Needs(): ReactNode {
  const { cluster, overview } = useAdmin();
  const version = overview.machines.find(({ masterRole }) => masterRole === "leader")?.condition?.version;
  const addresses = cluster.masters.map(({ address }) => address);
  return (
    <section className={styles["card"]} aria-labelledby="needs">
      <h2 id="needs">What the new machine needs</h2>
      <ol className={styles["needs"]}>
        <li>git, and Node.js 20 or newer. Or Docker.</li>
        <li>
          A clone of Holdfast’s repository, in {version === undefined ? "the cluster’s version" : `version ${version}`}.
        </li>
        <li>
          <code>npm run build</code> in that folder, once. The line is typed there too.
        </li>
      </ol>
      <details className={pages["small"]}>
        <summary>Nothing happens?</summary>
        The new machine prints why. Most often a firewall is in the way. It must reach all ports of Holdfast on the
        others
        {!isUnreachable(cluster) && `, first ${listFewWords(addresses)}`}, and they its TCP ports 7300 to 7399.
      </details>
    </section>
  );
}

/** Shows how full each zone is, and how much space for files was gained since the page was opened. */
export function Room(): ReactNode {
  const { cluster, overview } = useAdmin();
  const roomBytes = overview.capacity?.roomBytes;
  const [before] = useState({ roomBytes, machineCount: overview.machines.length });
  const isGrown = overview.machines.length > before.machineCount && before.roomBytes !== undefined;
  const zones = [...Map.groupBy(cluster.nodes, ({ zone }) => zone)].slice(0, zonesShownMax);
  const room =
    roomBytes === undefined
      ? "The room for more files is not known yet"
      : `Room for ${formatBytes(Number(roomBytes))} more files`;
  return (
    <Section title="Space" note={`${room}${isGrown ? `, ${formatBytes(Number(before.roomBytes))} before` : ""}.`}>
      <ul className={styles["room"]}>
        {zones.map(([zone, nodes]) => {
          const fill = sumDisks(measureDisks(nodes));
          return (
            <li key={zone}>
              <span>{zone || (zones.length === 1 ? "All disks" : "No zone")}</span>
              <DiskBar fill={fill} />
              <span className={pages["muted"]}>
                {fill.sizeBytes === 0 ? "not known" : `${formatBytes(fill.freeBytes)} free`}
              </span>
            </li>
          );
        })}
      </ul>
    </Section>
  );
}
