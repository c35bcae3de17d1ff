import { describeCheck, describeReplicas, must, type ReplicaState } from "@holdfast/base";
import type { FileReplicas } from "@holdfast/proto/model/v1/model";
import { ChevronDown, ShieldAlert, ShieldCheck, ShieldQuestionMark, ShieldX, type LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { useQuery } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { delay } from "../../../lib/time.ts";
import { unreadableTexts } from "../../../ui/unreadable-badge.tsx";
import { useNow } from "../../../ui/use-now.ts";
import styles from "./details-panel.module.css";
import type { DriveEntry } from "../model/entry.ts";

const icons: Readonly<Record<ReplicaState, LucideIcon>> = {
  inline: ShieldCheck,
  healthy: ShieldCheck,
  short: ShieldAlert,
  away: ShieldAlert,
  lost: ShieldX,
};

/** The request waits this long, so that none is sent for files that the arrow keys only pass. */
const stillMs = 100;

/** One line that says how safe a file is. Unfolded, it names the nodes that hold its chunks. */
export function ReplicaStatus({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const nowMs = useNow();
  const { data, isError } = useQuery({
    queryKey: ["replicas", entry.id, entry.versionId],
    queryFn: async ({ signal }) => {
      await delay(stillMs, signal);
      const { replicas } = await drive.getFileReplicas({ entryId: BigInt(entry.id) }, { signal });
      return must(replicas, "the answer has the replicas");
    },
    // The masters read a row for each chunk, so huge files are asked about less often.
    refetchInterval: ({ state }) => 4000 + 5 * (state.data?.chunkCount ?? 0),
  });
  if (data === undefined || isError)
    return (
      <p className={`${styles["replicas"]} ${styles["summary"]}`}>
        <ShieldQuestionMark size={16} aria-hidden />
        {isError ? "Copies unknown: no answer" : "Counting copies…"}
      </p>
    );
  const { state, text } = describeReplicas(data, nowMs, ["copy", "copies"]);
  const Icon = icons[state];
  return (
    <details className={styles["replicas"]} open={state === "away" || state === "lost"}>
      <summary className={`${styles["summary"]} ${styles[state]}`}>
        <Icon size={16} aria-hidden />
        {text}
        <ChevronDown size={14} aria-hidden />
      </summary>
      <div className={styles["holders"]}>
        <p>{explanationOf(data, state)}</p>
        {data.nodes.length > 0 && <Nodes replicas={data} nowMs={nowMs} />}
      </div>
    </details>
  );
}

function explanationOf(replicas: FileReplicas, state: ReplicaState): string {
  if (state === "inline") return "A file this small has no chunks. Every master keeps it, together with its name.";
  if (state === "away" || state === "lost") return unreadableTexts[state].advice;
  const { chunkCount, shortChunkCount, isPacked, nodeCount } = replicas;
  const nodes = formatItems(nodeCount, "node");
  const layout = isPacked
    ? `It shares one chunk with other small files, on ${nodes}.`
    : `${formatItems(chunkCount, "chunk")} on ${nodes}.`;
  if (state === "healthy") return layout;
  const short = formatItems(shortChunkCount, "chunk is", "chunks are");
  return `${layout} ${short} short of copies. The file can be read, and repair adds them when it finds nodes with room.`;
}

function Nodes({ replicas, nowMs }: { readonly replicas: FileReplicas; readonly nowMs: number }): ReactNode {
  const { nodes, nodeCount, chunkCount: total } = replicas;
  return (
    <ul aria-label="Nodes with copies">
      {nodes.map(({ name, chunkCount, isAway, verifiedAtMs }) => (
        <li key={name} className={isAway ? styles["away"] : undefined}>
          <b>{name}</b>
          <span>{isAway ? "not running" : describeCheck(Number(verifiedAtMs), nowMs)}</span>
          {total > 1 && (
            <small>
              <i aria-hidden>
                <i style={{ width: `${(100 * chunkCount) / total}%` }} />
              </i>
              {formatCount(chunkCount)} of {formatItems(total, "chunk")}
            </small>
          )}
        </li>
      ))}
      {nodeCount > nodes.length && <li>and {formatItems(nodeCount - nodes.length, "more node")}</li>}
    </ul>
  );
}
