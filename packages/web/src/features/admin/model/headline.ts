import { listFewWords } from "@holdfast/base";
import type { FileAtRisk } from "@holdfast/proto/fleet/v1/fleet";
import type { Problem } from "@holdfast/proto/machines/v1/machines";
import { formatCount, formatItems } from "../../../lib/format.ts";
import type { Cluster } from "./cluster.ts";
import { hasLostProtection, isPlainlyReplicated, shortageOf } from "./protection.ts";
import type { Snapshot } from "./snapshot.ts";

/** The severity that determines the colour of a status. The tone "unknown" is shown in grey, never in green. */
export type Tone = "ok" | "warn" | "crit" | "unknown";

/** The summary at the top of the overview. */
export interface Headline {
  readonly tone: Tone;
  /** One sentence that names the most urgent failure, if any, and describes the state of the data. */
  readonly text: string;
  /** What the administrator should know or do next. It is empty if nothing is wrong. */
  readonly advice: string;
  /** The problem that the headline is about. */
  readonly problem?: Problem | undefined;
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
  const failure = findFailure(cluster, problems) ?? findFailedNodes(cluster) ?? findFullDisks(problems);
  const ofData = problems.find(({ kind }) => dataProblemKinds.includes(kind));
  const stopped = problems.find(({ kind }) => kind === "uploads_stopped");
  const isCritical =
    data.tone === "crit" || stopped !== undefined || problems.some(({ kind }) => kind === "no_redundancy");
  const effect = stopped === undefined || stopped === failure?.problem ? "" : `${stopped.title}.`;
  const advice = [effect, data.advice, failure?.advice ?? remedyOf(ofData)].filter(Boolean).join(" ");
  if (failure === undefined) return { ...data, tone: isCritical ? "crit" : data.tone, advice, problem: ofData };
  const clause = data.text.replace(/^./, (letter) => letter.toLowerCase());
  return {
    tone: isCritical ? "crit" : "warn",
    text:
      cluster.files.total === 0 && data.tone === "ok"
        ? `${failure.text}.`
        : `${failure.text}, ${data.tone === "ok" ? "but" : "and"} ${clause}`,
    advice,
    problem: failure.problem ?? ofData,
  };
}

/** The kinds of problems that are about the protection of files. */
export const dataProblemKinds: readonly string[] = ["chunks_missing", "no_redundancy", "copies_short"];

/** A remedy that introduces a command is too long for the headline, and is left to the list of problems. */
function remedyOf(problem: Problem | undefined): string {
  return problem?.command === "" ? problem.action : "";
}

/** Returns the most urgent failure of a machine, a process or a disk. Its text has no full stop. */
function findFailure({ nodes }: Cluster, problems: readonly Problem[]): Omit<Headline, "tone"> | undefined {
  const offline = problems.filter(({ kind }) => kind === "machine_away" || kind === "node_away");
  if (offline.length > 1)
    return {
      text: `${listFewWords(offline.map(({ subject }) => subject))} are offline`,
      advice: "Check their power and network, and restart them.",
      problem: offline[0],
    };
  const suspects = nodes.filter(({ liveness, intent }) => liveness === "suspect" && intent !== "failed");
  if (offline.length === 0 && suspects.length > 0)
    return {
      text: `${listFewWords(suspects.map(({ name }) => name))} ${suspects.length === 1 ? "is" : "are"} not responding`,
      advice: "Repair starts only after a node is considered offline.",
    };
  const problem =
    offline[0] ??
    problems.find(({ kind }) => kind === "node_unreachable" || kind === "connections_failing") ??
    problems.find(({ kind, severity }) => severity === "critical" && !dataProblemKinds.includes(kind)) ??
    problems.find(({ kind }) => ["master_away", "master_unreachable", "disk_absent", "disk_failed"].includes(kind));
  return (
    problem && {
      text: problem.title,
      advice:
        problem.kind === "machine_away"
          ? `Restart ${problem.subject}, or replace it if it is gone permanently.`
          : remedyOf(problem),
      problem,
    }
  );
}

/** Names the nodes that are marked as failed, until their replicas have been repaired. */
function findFailedNodes(cluster: Cluster): Omit<Headline, "tone"> | undefined {
  const names = cluster.nodes.filter(({ intent }) => intent === "failed").map(({ name }) => name);
  if (names.length === 0 || !hasLostProtection(cluster)) return undefined;
  return {
    text: `${listFewWords(names)} ${names.length === 1 ? "is" : "are"} marked as failed`,
    advice: "Replace a broken node, or return a working one to service.",
  };
}

function findFullDisks(problems: readonly Problem[]): Omit<Headline, "tone"> | undefined {
  const full = problems.filter(({ kind }) => kind === "disk_filling");
  const [problem] = full;
  if (full.length > 1)
    return { text: `${full.length} disks are nearly full`, advice: "Free up space, or add a machine.", problem };
  return problem && { text: problem.title, advice: remedyOf(problem), problem };
}

/** The state of the data during a restore, when chunks without a replica are not lost. */
const restoring: Headline = {
  tone: "warn",
  text: "Files are being restored.",
  advice: "A file can be read as soon as its contents have been copied back from the off-site backup.",
};

/** Returns the opening words of a sentence about all files, such as "All 36 files and 4 more in the trash". */
function describeFiles(totalCount: number, trashedCount: number): string {
  const count = Math.max(0, totalCount - trashedCount);
  const all = (fileCount: number) => (fileCount === 1 ? "The only file" : `All ${formatCount(fileCount)} files`);
  if (count === totalCount) return all(totalCount);
  if (count === 0) return `${all(totalCount)} (in the trash)`;
  return `${count === 1 ? "1 file" : all(count)} and ${formatCount(trashedCount)} more in the trash`;
}

function describeData(cluster: Cluster, trashedCount: number, atRisk: FilesAtRisk | undefined): Headline {
  const { chunks, files, nodes } = cluster;
  const shortage = shortageOf(cluster);
  const allFiles = describeFiles(files.total, trashedCount);
  if (chunks.missing > 0) return describeMissingChunks(cluster);
  if (nodes.some(({ liveness }) => liveness === "unknown"))
    return {
      tone: "unknown",
      text: "Some nodes have not reported yet.",
      advice:
        chunks.under === 0
          ? "No missing data has been found so far."
          : `${chunksHave(chunks.under)} ${shortage} so far.`,
    };
  if (chunks.under + chunks.corrupt > 0)
    return { tone: "warn", text: reducedProtectionText(cluster, atRisk), advice: "All files can still be read." };
  if (nodes.length === 0)
    return { tone: "warn", text: "No node has joined yet.", advice: "Add a node to store files." };
  const text =
    files.total === 0 ? "The cluster is ready for your files." : `${allFiles} ${fullProtectionText(cluster)}.`;
  return { tone: "ok", text, advice: "" };
}

function reducedProtectionText(cluster: Cluster, atRisk: FilesAtRisk | undefined): string {
  const { under, converting, corrupt } = cluster.chunks;
  if (under === 0) return `${chunksHave(corrupt)} a damaged replica.`;
  if (under === converting)
    return `${formatItems(under, "chunk is", "chunks are")} being converted to a stronger class.`;
  // The files are counted by a separate request. During a repair, an exact number would contradict the chart.
  if (cluster.repair.activeChunks > 0 && atRisk?.hasMore !== true) return `Some files have ${shortageOf(cluster)}.`;
  const fileCount = atRisk?.files.filter(({ isCurrent }) => isCurrent).length ?? 0;
  if (fileCount === 0) return `${chunksHave(under)} ${shortageOf(cluster)}.`;
  return `${atRisk?.hasMore === true ? "At least " : ""}${formatItems(fileCount, "file has", "files have")} ${shortageOf(cluster)}.`;
}

function describeMissingChunks({ chunks, protection }: Cluster): Headline {
  const parity = protection?.hasStripes === true ? " and can’t be computed from parity" : "";
  return {
    tone: "crit",
    text: "Some files can't be read.",
    advice: `${chunksHave(chunks.missing)} no replica that can be read now${parity}.`,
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
