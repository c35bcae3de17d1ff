import { hourMs } from "@holdfast/base";
import { useState, type ReactNode } from "react";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { admin } from "../admin-client.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { isUnreachable } from "../model/reach.ts";
import { NodeLink } from "../parts/links.tsx";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import { FormFrame } from "./command-form.tsx";
import { replaceCommand } from "./commands.ts";
import styles from "./form.module.css";
import { DurationField } from "./fields.tsx";
import { JoinCommand, tokenLifetimes, type IssuedToken } from "./join-command.tsx";
import { PredictionView } from "./prediction-view.tsx";
import { Problem } from "./problem.tsx";
import { questionOf, usePrediction } from "./use-prediction.ts";
import { WhereField } from "./where-field.tsx";

/** A node on this machine that was started as a replacement. */
interface StartedReplacement {
  readonly name: string;
  readonly joinTokenId: number;
}

/**
 * Replaces a node by a new machine or a new process on this one. The old node stays until the replacement has joined.
 */
export function ReplaceForm({ node }: { readonly node: ClusterNode }): ReactNode {
  const { cluster, localNodes, isStale } = useAdmin();
  const isLocalPossible = localNodes !== undefined;
  const [isHereWanted, setHere] = useState(false);
  const isHere = isHereWanted && isLocalPossible;
  const [issued, setIssued] = useState<IssuedToken>();
  const [started, setStarted] = useState<StartedReplacement>();
  const [lifetimeMs, setLifetimeMs] = useState(hourMs);
  const isDone = issued !== undefined || started !== undefined;
  const answer = usePrediction(isDone ? undefined : questionOf(replaceCommand(node.nodeId)));
  const { mutate, error, isPending } = useMutation({ mutationFn: () => (isHere ? start() : make()) });
  const isAllowed = answer.isCurrent && answer.prediction?.refusal === "";
  const start = async () => setStarted(await admin.startLocalNode({ replacesNodeId: node.nodeId }));
  const make = async () => {
    const request = { lifetimeMs: BigInt(lifetimeMs), replacesNodeId: node.nodeId };
    const made = await admin.createJoinToken(request);
    setIssued({ ...made, expiresAtMs: Number(made.expiresAtMs) });
  };
  return (
    <FormFrame
      title={`Replace ${node.name}`}
      text="A new node takes its name, its zone and rack, and its replicas; the other nodes keep theirs. The old one is removed when nothing depends on it any more, and can never come back. It may be alive or gone."
      button={
        isDone ? undefined : (
          <Button look="primary" disabled={!isAllowed || isPending || isStale} onClick={() => mutate()}>
            {!isHere ? "Make a join command" : isPending ? "Starting…" : "Start replacement here"}
          </Button>
        )
      }
    >
      <div className={styles["form"]}>
        {started !== undefined ? (
          <StartedHere name={node.name} started={started} />
        ) : issued !== undefined ? (
          <JoinCommand issued={issued} />
        ) : (
          <>
            {isLocalPossible && <WhereField isHere={isHere} onChange={setHere} />}
            {isHere ? (
              <p className={styles["muted"]}>
                Its folder is made beside those of the other nodes here, on the same disk, whatever zone it takes over:
                good for trying things out, not for more safety.
              </p>
            ) : (
              <>
                {isUnreachable(cluster) && (
                  <Problem text="Other machines can’t reach this cluster yet. “Add a machine” says how to change that." />
                )}
                <DurationField label="Works for" choices={tokenLifetimes} value={lifetimeMs} onChange={setLifetimeMs} />
              </>
            )}
            <PredictionView answer={answer} />
          </>
        )}
        <Problem text={problemOf(error)} />
      </div>
    </FormFrame>
  );
}

/** Shows whether the replacement has joined, and the progress of retiring the old node. */
function StartedHere({ name, started }: { readonly name: string; readonly started: StartedReplacement }): ReactNode {
  const { cluster, fleet } = useAdmin();
  const token = fleet?.joinTokens.find(({ joinTokenId }) => joinTokenId === started.joinTokenId);
  const successor = cluster.nodes.find((node) => node.nodeId === token?.usedByNodeId);
  const retired = fleet?.tasks.find((task) => task.replacedByNodeId === successor?.nodeId);
  const retiredName = cluster.nodes.find((node) => node.nodeId === retired?.nodeId)?.name;
  return (
    <>
      <p className={styles["waiting"]} role="status">
        <Shape tone={successor?.liveness === "live" ? "ok" : "unknown"} />
        {successor?.liveness === "live"
          ? `${successor.name} has joined and is live, in the folder ${started.name} on this machine.`
          : `A node was started in the folder ${started.name}; waiting for it to join as ${name}…`}
      </p>
      {successor !== undefined && retiredName !== undefined && (
        <p className={styles["muted"]}>
          <NodeLink name={retiredName} /> gives its replicas away, and is then removed by itself.
        </p>
      )}
    </>
  );
}
