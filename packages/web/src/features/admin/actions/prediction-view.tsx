import { formatBytes, measureDisks, sumDisks } from "@holdfast/base";
import type { ReactNode } from "react";
import { Button } from "../../../ui/button.tsx";
import { copyText, lostFilesText, replicasText, type Prediction } from "../model/prediction.ts";
import { Shape } from "../parts/state-mark.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./prediction-view.module.css";
import type { Answer } from "./use-prediction.ts";

interface PredictionViewProps {
  readonly answer: Answer;
  /** For commands that move no replica: nothing is shown unless something is in the way. */
  readonly isRefusalOnly?: boolean;
}

/** Shows a prediction: a sentence and the figures behind it. Its space is reserved while it loads. */
export function PredictionView({ answer, isRefusalOnly = false }: PredictionViewProps): ReactNode {
  const { prediction, failure, isCurrent } = answer;
  const obstacle =
    failure !== undefined ? (
      <div role="alert" className={styles["refusal"]}>
        <p>{failure.title}</p>
        {failure.kind !== "invalidArgument" && <Button onClick={answer.askAgain}>Try again</Button>}
      </div>
    ) : (
      prediction !== undefined &&
      prediction.refusal !== "" && (
        <p role="alert" className={styles["refusal"]}>
          {prediction.refusal}
        </p>
      )
    );
  if (isRefusalOnly) return obstacle;
  return (
    <section className={styles["prediction"]} aria-label="What would happen" aria-busy={!isCurrent}>
      <p className={styles["label"]}>What would happen</p>
      {obstacle}
      {prediction !== undefined && <Figures prediction={prediction} />}
      {prediction === undefined && failure === undefined && <p className={styles["label"]}>Computing…</p>}
    </section>
  );
}

function Figures({ prediction }: { readonly prediction: Prediction }): ReactNode {
  const { tone, summary, refusal, filesLost, filesLostExamples, chunksByReplicas, receivers } = prediction;
  const figure = (name: string, value: string, isBad = false) => (
    <div data-bad={isBad}>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
  return (
    <>
      {refusal === "" && (
        <p className={styles["summary"]}>
          <Shape tone={tone} />
          {summary}
        </p>
      )}
      <dl className={styles["figures"]}>
        {figure("Unreadable", filesLost === 0 ? "no file" : lostFilesText(filesLost), filesLost > 0)}
        {figure("Chunks by replicas", replicasText(chunksByReplicas))}
        {figure("To copy", copyText(prediction))}
        {receivers.map((receiver) => (
          <Receiver key={receiver.nodeId} {...receiver} />
        ))}
        {prediction.otherReceiversBytes > 0 && figure("Other nodes get", formatBytes(prediction.otherReceiversBytes))}
        {figure("Repair can restore all", prediction.isRepairable ? "yes" : "no", !prediction.isRepairable)}
        {figure("Uploads go on", prediction.isWritable ? "yes" : "no", !prediction.isWritable)}
      </dl>
      {filesLostExamples.length > 0 && (
        <ul className={styles["examples"]} aria-label="Some of these files">
          {filesLostExamples.slice(0, 5).map((path) => (
            <li key={path}>{path}</li>
          ))}
        </ul>
      )}
    </>
  );
}

/** What a node would get. A disk that it shares gets no fuller if the replicas come from there, so that has no figure. */
function Receiver({ nodeId, addedBytes }: Prediction["receivers"][number]): ReactNode {
  const { nodesById, cluster } = useAdmin();
  const node = nodesById.get(nodeId);
  if (node === undefined) return null;
  const { sizeBytes, freeBytes } = sumDisks(measureDisks([node]));
  const isShared = cluster.nodes.some((other) => other !== node && other.diskGroup === node.diskGroup);
  const percent = (moreBytes: number) => Math.floor((100 * (sizeBytes - freeBytes + moreBytes)) / sizeBytes);
  return (
    <div>
      <dt>{node.name} gets</dt>
      <dd>
        {formatBytes(addedBytes)}
        {!isShared && sizeBytes > 0 && `, ${percent(0)} % → ${percent(addedBytes)} %`}
      </dd>
    </div>
  );
}
