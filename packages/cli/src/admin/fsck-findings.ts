import { setTimeout as delay } from "node:timers/promises";
import { formatBytes, listWords, unreadableReason, unreadableWords, type UnreadableReason } from "@holdfast/base";
import { listAllOrphans, listAllUnreadable } from "@holdfast/proto/fsck-paging";
import type {
  FsckNode,
  GetFsckStatusResponse,
  Orphan,
  UnreadableUpload,
  UnreadableVersion,
} from "@holdfast/proto/fsck/v1/fsck";
import type { CommandContext } from "../command.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

/** One run of `admin fsck`. */
export interface FsckRun extends CommandContext {
  readonly session: Session;
  readonly includeAway: boolean;
}

/** What `fsck` has listed; only what is needed to count it and to give it up. */
export interface Findings {
  readonly versionIds: Record<UnreadableReason, bigint[]>;
  /** One chunk of each upload. */
  readonly uploadChunkIds: Record<UnreadableReason, bigint[]>;
  /** The replicas that may be freed, by node id. */
  readonly orphans: Map<number, Orphan[]>;
  orphanChunkCount: number;
  /** Of all their replicas. */
  orphanBytes: number;
  unexplainedChunkCount: number;
}

/** Asks for the status until `isFinal` or the time is over, and returns the last one. */
export async function awaitStatus(
  { session, signal, output, includeAway }: FsckRun,
  { timeoutMs, isFinal }: { readonly timeoutMs: number; readonly isFinal: (status: GetFsckStatusResponse) => boolean },
): Promise<GetFsckStatusResponse> {
  const untilMs = performance.now() + timeoutMs;
  for (let tries = 0; ; tries++) {
    const status = await withRetries(() => session.fsck.getFsckStatus({ includeAway }, { signal }), signal);
    if (isFinal(status) || performance.now() >= untilMs) return status;
    if (tries === 4 && status.checkingNodes.length > 0)
      output.note(`Waiting until the leader has checked ${listWords(status.checkingNodes)} ...`);
    await delay(250, undefined, { signal });
  }
}

/** Prints what can't be read, and what belongs to nothing on these nodes, page by page. */
export async function listFindings(run: FsckRun, nodes: readonly FsckNode[]): Promise<Findings> {
  const findings: Findings = {
    versionIds: { lost: [], away: [] },
    uploadChunkIds: { lost: [], away: [] },
    orphans: new Map(),
    orphanChunkCount: 0,
    orphanBytes: 0,
    unexplainedChunkCount: 0,
  };
  await listUnreadable(run, findings);
  await listOrphans(run, nodes, findings);
  return findings;
}

async function listUnreadable(run: FsckRun, findings: Findings): Promise<void> {
  const { session, signal } = run;
  const all = listAllUnreadable((request) =>
    withRetries(() => session.fsck.listUnreadable(request, { signal }), signal),
  );
  for await (const found of all)
    if ("version" in found) findings.versionIds[showVersion(run, found.version)].push(found.version.versionId);
    else findings.uploadChunkIds[showUpload(run, found.upload)].push(found.upload.chunkId);
}

async function listOrphans(run: FsckRun, nodes: readonly FsckNode[], findings: Findings): Promise<void> {
  const { session, signal, output } = run;
  const byChunk = new Map<bigint, { readonly orphan: Orphan; readonly nodeNames: string[] }>();
  for (const { nodeId, name } of nodes) {
    const freeable: Orphan[] = [];
    const orphans = await listAllOrphans(
      (request) => withRetries(() => session.fsck.listOrphans(request, { signal }), signal),
      nodeId,
    );
    for (const orphan of orphans) {
      const found = byChunk.get(orphan.chunkId) ?? { orphan, nodeNames: [] };
      found.nodeNames.push(name);
      byChunk.set(orphan.chunkId, found);
      if (!orphan.isUnexplained) freeable.push(found.orphan);
    }
    findings.orphans.set(nodeId, freeable);
  }
  for (const [chunkId, { orphan, nodeNames }] of byChunk) {
    const { lengthBytes: sizeBytes, isUnexplained } = orphan;
    const state = isUnexplained ? "unexplained" : "orphan";
    output.record({ messageType: "chunk", state, chunkId: String(chunkId), sizeBytes, nodes: nodeNames });
    output.line(row(state, `chunk ${chunkId}`, `${formatBytes(sizeBytes)} on ${nodeNames.join(", ")}`));
    findings[isUnexplained ? "unexplainedChunkCount" : "orphanChunkCount"]++;
    if (!isUnexplained) findings.orphanBytes += sizeBytes * nodeNames.length;
  }
}

function showVersion({ output }: FsckRun, version: UnreadableVersion): UnreadableReason {
  const { ownerEmail, path, isCurrent, isInTrash, versionId } = version;
  const state = reasonOf(version);
  const sizeBytes = Number(version.sizeBytes);
  output.record({
    messageType: "file",
    state,
    owner: ownerEmail,
    path,
    entryId: String(version.entryId),
    versionId: String(versionId),
    sizeBytes,
    isCurrent,
    isInTrash,
  });
  const notes = [formatBytes(sizeBytes), !isCurrent && `older version ${versionId}`, isInTrash && "in the trash"];
  output.line(row(unreadableWords[state].label, ownerEmail, `${path}  (${notes.filter(Boolean).join(", ")})`));
  return state;
}

function showUpload({ output }: FsckRun, upload: UnreadableUpload): UnreadableReason {
  const { ownerEmail, path, uploadId } = upload;
  const state = reasonOf(upload);
  output.record({ messageType: "upload", state, owner: ownerEmail, path, uploadId });
  output.line(row(unreadableWords[state].label, ownerEmail, `${path}  (unfinished upload)`));
  return state;
}

function reasonOf({ unreadable }: UnreadableVersion | UnreadableUpload): UnreadableReason {
  return unreadableReason(unreadable) ?? "away";
}

function row(state: string, subject: string, detail: string): string {
  return `${state.padEnd(13)}${subject.padEnd(24)}  ${detail}`;
}
