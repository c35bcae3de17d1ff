import type { Problem } from "@holdfast/proto/machines/v1/machines";
import { formatCount, formatItems } from "../../../lib/format.ts";
import type { Cluster } from "./cluster.ts";

/** "unknown" is shown in grey, never in green. */
export type Tone = "ok" | "warn" | "crit" | "unknown";

export const staleHeadline = {
  tone: "unknown",
  text: "The cluster does not answer. This is how it last was.",
} as const;

/**
 * Summarises the state of the data in one sentence: losses first, then risks, then missing information. "ok" requires
 * that there are no other warnings either.
 */
export function headlineOf(
  cluster: Cluster,
  problems: readonly Pick<Problem, "severity" | "title">[] = [],
): { readonly text: string; readonly tone: Tone } {
  const { chunks, files, replication } = cluster;
  if (chunks.missing > 0) {
    const isAnyAway = cluster.nodes.some(
      ({ liveness, intent }) => intent !== "removed" && (liveness !== "live" || intent === "failed"),
    );
    const rest = isAnyAway
      ? `. Bring back the nodes that hold ${chunks.missing === 1 ? "it" : "them"}.`
      : ", and no node is away.";
    return { tone: "crit", text: `${formatItems(chunks.missing, "chunk has", "chunks have")} no readable copy${rest}` };
  }
  if (chunks.corrupt > 0) {
    return {
      tone: "warn",
      text: `${formatItems(chunks.corrupt, "chunk has", "chunks have")} a damaged copy. Every file can still be read.`,
    };
  }
  if (chunks.under > 0) {
    return {
      tone: "warn",
      text: `${formatCount(chunks.under)} of ${formatItems(chunks.total, "chunk")} have fewer than ${replication} copies. Every file can be read.`,
    };
  }
  if (cluster.nodes.some((node) => node.liveness === "unknown"))
    return { tone: "unknown", text: "Waiting for the nodes to report. Nothing is known to be missing." };
  const urgent = problems.find(({ severity }) => severity !== "notice");
  const but = urgent === undefined ? "" : ` ${urgent.title}.`;
  const tone = cluster.cautions.length > 0 || urgent !== undefined ? "warn" : "ok";
  if (files.total === 0)
    return { tone, text: tone === "ok" ? "No files yet. The cluster is ready." : `No files yet.${but}` };
  const subject = files.total === 1 ? "The only file has" : `All ${formatCount(files.total)} files have`;
  return { tone, text: `${subject} ${formatItems(replication, "confirmed copy", "confirmed copies")}.${but}` };
}
