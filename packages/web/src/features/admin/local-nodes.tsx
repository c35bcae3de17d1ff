import type { ReactNode } from "react";
import { useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { admin } from "./admin-client.ts";
import { showAdminToast } from "./admin-toast.ts";
import styles from "./local-nodes.module.css";
import { stoppedProcesses, type StoppedProcess } from "./model/local-nodes.ts";
import { useAdmin } from "./use-admin.ts";

/** Lists the local nodes that are stopped, each with a button that starts it. */
export function StoppedLocalNodes(): ReactNode {
  const { localNodes, cluster } = useAdmin();
  const { mutate, isPending, variables } = useMutation({ mutationFn: start, onError: showFailure });
  const stopped = stoppedProcesses(localNodes, cluster.nodes);
  if (stopped.length === 0) return null;
  return (
    <ul className={styles.stopped} aria-label="Stopped nodes">
      {stopped.map(({ name, nodeName }) => (
        <li key={name}>
          <span>
            ○ {nodeName}{" "}
            <span className={styles.muted}>
              is stopped on this machine{name === nodeName ? "" : ` (folder ${name})`}.
            </span>
          </span>
          <Button disabled={isPending && variables.name === name} onClick={() => mutate({ name, nodeName })}>
            Start {nodeName}
          </Button>
        </li>
      ))}
    </ul>
  );
}

async function start({ name, nodeName }: StoppedProcess): Promise<void> {
  await admin.startLocalNode({ name });
  showAdminToast(`${nodeName} was started`);
}
