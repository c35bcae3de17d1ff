import { useState, type ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { admin } from "./admin-client.ts";
import styles from "./local-nodes.module.css";
import type { Cluster } from "./model/cluster.ts";
import { idleProcesses, type IdleProcess, type LocalNode } from "./model/local-nodes.ts";

interface IdleLocalNodesProps {
  readonly processes: readonly LocalNode[] | undefined;
  readonly cluster: Cluster;
}

/** Lists the local nodes that are stopped, or removed but still running, with a button to start or stop each. */
export function IdleLocalNodes({ processes, cluster }: IdleLocalNodesProps): ReactNode {
  const [busyName, setBusyName] = useState<string>();
  const idle = idleProcesses(processes, cluster.nodes, cluster.lastNodeId);
  if (idle.length === 0) return null;
  const change = async ({ name, nodeName, kind }: IdleProcess) => {
    setBusyName(name);
    try {
      if (kind === "stopped") await admin.startLocalNode({ name });
      else await admin.stopLocalNode({ name });
      showToast(kind === "stopped" ? `${nodeName} was started` : `The removed node in the folder ${name} was stopped`);
    } catch (thrown) {
      const failure = explainFailure(thrown);
      showToast(failure.title, { detail: failure.advice, isError: true });
    }
    setBusyName(undefined);
  };
  return (
    <ul className={styles["stopped"]} aria-label="Stopped and removed nodes">
      {idle.map((process) => (
        <li key={process.name}>
          <span>
            <IdleText process={process} />
          </span>
          <Button
            aria-label={process.kind === "removed" ? `Stop the removed node in the folder ${process.name}` : undefined}
            disabled={busyName === process.name}
            onClick={() => void change(process)}
          >
            {process.kind === "stopped" ? `Start ${process.nodeName}` : "Stop the removed node"}
          </Button>
        </li>
      ))}
    </ul>
  );
}

function IdleText({ process: { name, nodeName, kind } }: { readonly process: IdleProcess }): ReactNode {
  const folder = name === nodeName ? "" : `, in the folder ${name}`;
  return kind === "stopped" ? (
    <>
      ○ {nodeName} <span className={styles["muted"]}>is stopped on this machine{folder}</span>
    </>
  ) : (
    <>
      ✕ Folder {name} <span className={styles["muted"]}>its node was removed from the cluster, but still runs</span>
    </>
  );
}
