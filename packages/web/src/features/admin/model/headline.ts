import { listFewWords, secondMs } from "@holdfast/base";
import type { FileAtRisk } from "@holdfast/proto/fleet/v1/fleet";
import { formatCount, formatDuration, formatItems } from "../../../lib/format.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { isPlainlyReplicated, shortageOf } from "./protection.ts";
import type { Snapshot } from "./snapshot.ts";

/** The severity that determines the colour of a status. The tone "unknown" is shown in grey, never in green. */
export type Tone = "ok" | "warn" | "crit" | "unknown";

/** The summary at the top of the overview. */
export interface Headline {
  readonly tone: Tone;
  /** A few short sentences that name any offline processes, and then describe the state of the data. */
  readonly text: string;
  /** The evidence for the headline, or its consequence. */
  readonly basis: string;
}

/** The file versions with reduced protection. The leader limits the length of this list. */
export interface FilesAtRisk {
  readonly files: readonly Pick<FileAtRisk, "isCurrent">[];
  readonly hasMore: boolean;
}

/**
 * Returns the headline of the overview. The tone is "ok" only if every process is online and every chunk has its full
 * protection. Less serious warnings are listed elsewhere. If protection is reduced, the headline gives the number of
 * affected files, or the number of affected chunks if `atRisk` lists no files.
 */
export function headlineOf(
  { cluster, overview: { problems, capacity, restore } }: Pick<Snapshot, "cluster" | "overview">,
  atRisk?: FilesAtRisk,
): Headline {
  const trashedCount = Number(capacity?.trashedFileCount ?? 0n);
  const data = restore === undefined ? describeData(cluster, trashedCount, atRisk) : restoring;
  const dead = problems.filter(({ kind }) => kind === "machine_away" || kind === "node_away");
  const suspects = cluster.nodes.filter(({ liveness }) => liveness === "suspect").map(({ name }) => name);
  const other =
    problems.find(({ kind, severity }) => severity === "critical" && kind !== "chunks_missing") ??
    problems.find(({ kind }) => kind === "master_away");
  const isCritical = data.tone === "crit" || problems.some(({ kind }) => kind === "no_redundancy");
  const withLead = (lead: string, basis = ""): Headline => ({
    tone: isCritical ? "crit" : "warn",
    text: `${lead}. ${data.text}`,
    basis: `${basis} ${data.basis}`.trim(),
  });
  if (dead.length > 1) return withLead(`${listFewWords(dead.map(({ subject }) => subject))} are offline`);
  if (dead[0] !== undefined) return withLead(dead[0].title);
  if (suspects.length > 0)
    return withLead(
      `${listFewWords(suspects)} ${suspects.length === 1 ? "is" : "are"} not responding`,
      "Repair starts only after a node is considered offline.",
    );
  return other === undefined ? data : withLead(other.title);
}

/** The state of the data during a restore, when chunks without a replica are not lost. */
const restoring: Headline = {
  tone: "warn",
  text: "Files are being restored.",
  basis: "A file can be read as soon as its contents have been copied back from the off-site backup.",
};

/** Returns the opening words of a sentence about all files, such as "All 36 files, and 4 in the trash,". */
function describeFiles(totalCount: number, trashedCount: number): string {
  const count = Math.max(0, totalCount - trashedCount);
  const all = (fileCount: number) => (fileCount === 1 ? "The only file" : `All ${formatCount(fileCount)} files`);
  if (count === totalCount) return all(totalCount);
  if (count === 0) return `${all(totalCount)} (in the trash)`;
  return `${count === 1 ? "1 file" : all(count)}, and ${formatCount(trashedCount)} in the trash,`;
}

function describeData(cluster: Cluster, trashedCount: number, atRisk: FilesAtRisk | undefined): Headline {
  const { chunks, files, nodes } = cluster;
  const shortage = shortageOf(cluster);
  const allFiles = describeFiles(files.total, trashedCount);
  if (chunks.missing > 0) return describeMissingChunks(cluster);
  if (nodes.some(({ liveness }) => liveness === "unknown"))
    return {
      tone: "unknown",
      text: "Waiting for the nodes to report.",
      basis:
        chunks.under === 0
          ? "No missing data has been found so far."
          : `${chunksHave(chunks.under)} ${shortage} so far.`,
    };
  const basis = [chunks.under > 0 && cluster.protection?.sentence, reportsText(nodes)].filter(Boolean).join(" ");
  const readable = files.total === 0 ? "" : `${allFiles} can be read. `;
  if (chunks.under > 0 && chunks.under === chunks.converting)
    return {
      tone: "warn",
      text: `${readable}${formatItems(chunks.under, "chunk is", "chunks are")} being converted to a stronger class.`,
      basis,
    };
  const shortCount = atRisk?.files.filter(({ isCurrent }) => isCurrent).length ?? 0;
  if (chunks.under > 0 && shortCount > 0)
    return {
      tone: "warn",
      text: `${readable}${atRisk?.hasMore === true ? "At least " : ""}${formatItems(shortCount, "file has", "files have")} ${shortage}.`,
      basis: `${chunksHave(chunks.under)} ${shortage}. ${basis}`,
    };
  if (chunks.under > 0)
    return {
      tone: "warn",
      text: `${readable}${chunksHave(chunks.under)} ${shortage}.`,
      basis,
    };
  if (chunks.corrupt > 0)
    return { tone: "warn", text: `${readable}${chunksHave(chunks.corrupt)} a damaged replica.`, basis };
  if (nodes.length === 0) return { tone: "warn", text: "No node has joined yet.", basis: "Add a node to store files." };
  if (files.total === 0) return { tone: "ok", text: "No files yet.", basis };
  return { tone: "ok", text: `${allFiles} ${fullProtectionText(cluster)}.`, basis };
}

function describeMissingChunks({ chunks, nodes, protection }: Cluster): Headline {
  const isAnyAway = nodes.some(({ liveness, intent }) => liveness !== "live" || intent === "failed");
  const parity = protection?.hasStripes === true ? " and can’t be computed from parity" : "";
  return {
    tone: "crit",
    text: "Some files can't be read.",
    basis: `${chunksHave(chunks.missing)} no replica on a node that is online${parity}${isAnyAway ? "" : ", although no node is offline"}.`,
  };
}

function chunksHave(count: number): string {
  return formatItems(count, "chunk has", "chunks have");
}

/** Completes a sentence about all files, when every chunk has the protection of its storage class. */
function fullProtectionText(cluster: Cluster): string {
  const { files, replication, protection } = cluster;
  if (protection === undefined || isPlainlyReplicated(cluster))
    return `${files.total === 1 ? "has" : "have"} ${formatItems(replication, "replica")}`;
  const { failuresLeft } = protection;
  return failuresLeft > 0 ? `can survive ${formatItems(failuresLeft, "machine failure")}` : "can be read";
}

function reportsText(nodes: readonly ClusterNode[]): string {
  const live = nodes.filter(({ liveness }) => liveness === "live");
  if (live.length === 0) return "No node is online.";
  const ageMs = live.reduce((oldest, { heartbeatAgeMs }) => Math.max(oldest, heartbeatAgeMs), 0);
  const who =
    live.length === nodes.length ? "Every node" : `${formatCount(live.length)} of ${formatItems(nodes.length, "node")}`;
  const rest = nodes.some(({ liveness }) => liveness === "dead") ? " Replicas on offline nodes are not counted." : "";
  return `${who} reported in the last ${formatDuration(Math.ceil(ageMs / secondMs) * secondMs)}.${rest}`;
}
