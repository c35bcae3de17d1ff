/** Connects a `RestoreJob` to the running cluster, and tells the administrator how the restore has ended. */
import { existsSync } from "node:fs";
import { open, readFile, rename, rm } from "node:fs/promises";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import {
  counted,
  dataFolderNames,
  errorMessageOf,
  HoldfastError,
  isHoldfastError,
  isSystemError,
  minuteMs,
  must,
} from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { listAllUnreadable } from "@holdfast/proto/fsck-paging";
import { FsckService, GetFsckStatusRequestSchema, ListUnreadableRequestSchema } from "@holdfast/proto/fsck/v1/fsck";
import { createLeaderCaller } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { ClusterTrust, issueOwnCredentials, keepRenewed, openAuthority } from "@holdfast/trust";
import type { DataDirectory } from "../data-directory.ts";
import { hasDiskKeyFile } from "../encryption/file-names.ts";
import { helpPages } from "../help-pages.ts";
import type { Roles } from "../machine/roles.ts";
import type { ClusterLink } from "./chunk-copier.ts";
import { readRestoreRecord, writeRestoreRecord, type RestoreRecord } from "./find-restore.ts";
import { openSource, type OpenSource, type RestoreSource } from "./open-source.ts";
import { RestoreJob, type RestoreOutcome } from "./restore-job.ts";

export interface ContinueOptions {
  readonly data: DataDirectory;
  readonly roles: Pick<Roles, "masterAddresses" | "state">;
  /** Undefined to abandon the restore. */
  readonly source: RestoreSource | undefined;
  readonly report: (line: string) => void;
}

const printedFilesMax = 20;
const listName = "not-restored.txt";
const pollMs = 250;

/** Copies the missing chunks back in the background. Returns a function that stops this; the next start resumes it. */
export function continueRestore(options: ContinueOptions): () => Promise<void> {
  return inBackground(
    (signal) => run(options, signal),
    (reason) => options.report(`The restore cannot continue. ${reason}`),
  );
}

/**
 * Names the files whose contents no longer exist after `--restore-until`. This is known only when the leader has
 * searched every node and its trash, so it happens in the background. Returns a function that stops waiting.
 */
export function reportLostContents(options: Omit<ContinueOptions, "source">): () => Promise<void> {
  const { data, report } = options;
  const list = async (signal: AbortSignal): Promise<void> => {
    await using cleanup = new AsyncDisposableStack();
    const authority = await readFile(path.join(data.path, dataFolderNames.authorityKey), "utf8");
    report(
      "Files whose contents no longer exist will be listed when all nodes are online. If a node is lost, run: holdfast admin fsck",
    );
    const files = await saveList(data, listUnreadableFiles(connect(options, authority, signal, cleanup), Infinity));
    if (files.count === 0) return report("The contents of all restored files still exist.");
    reportFiles(options, files, [
      `Warning: The contents of ${counted(files.count, "restored file")} no longer exist.`,
      "Upload them again, restore them from an off-site backup, or delete them with `holdfast admin fsck --give-up`.",
    ]);
  };
  return inBackground(list, (reason) =>
    report(`The restored files could not be checked. ${reason} Run: holdfast admin fsck`),
  );
}

function inBackground(work: (signal: AbortSignal) => Promise<void>, onFailure: (reason: string) => void) {
  const stopping = new AbortController();
  const running = work(stopping.signal).catch((error: unknown) => {
    if (stopping.signal.aborted) return;
    if (!isHoldfastError(error) && !isSystemError(error)) throw error;
    onFailure(errorMessageOf(error));
  });
  return () => (stopping.abort(), running);
}

async function run(options: ContinueOptions, signal: AbortSignal): Promise<void> {
  const { data, roles, source, report } = options;
  const authorityFile = path.join(data.path, dataFolderNames.authorityKey);
  // A machine without a master has no key with which it could write chunks.
  if (!existsSync(authorityFile)) return report("This machine has no master, so it does not take part in the restore.");
  await using cleanup = new AsyncDisposableStack();
  const link = connect(options, await readFile(authorityFile, "utf8"), signal, cleanup);
  const record = await readRestoreRecord(data.path);
  const openBackup = () => reopen(must(source, "an abandoned restore reads nothing"), signal);
  const job = new RestoreJob({ ...link, machineName: roles.state.name, openBackup, report });
  const save = (stage: RestoreRecord["stage"]) =>
    record && writeRestoreRecord(data.path, { ...record, ...(source && { source }), stage });
  await save(record?.stage ?? "chunks");
  let outcome: RestoreOutcome;
  if (source === undefined) outcome = await job.abandon();
  else outcome = await (record?.stage === "incomplete" ? job.fillGaps() : job.run());
  // A machine that has joined says nothing about a restore that it had no part in.
  if (record === undefined && outcome.wasEndedElsewhere) return;
  const files = await saveList(options.data, outcome.hasGaps ? listUnreadableFiles(link) : []);
  announceEnd(options, files, outcome.failure);
  await save(files.count === 0 ? "complete" : "incomplete");
}

async function reopen(source: RestoreSource, signal: AbortSignal): Promise<OpenSource> {
  try {
    return await openSource(source, signal);
  } catch (cause) {
    if (!isHoldfastError(cause, "notFound")) throw cause;
    const message = `The backup was not found at ${source.location}. Reconnect it, or restart with --restore and its new location.`;
    throw new HoldfastError("notFound", message, { cause });
  }
}

function announceEnd({ data, report }: ContinueOptions, files: SavedList, failure: string): void {
  if (files.count === 0) {
    return report(
      `The restore is complete. Off-site backups stay suspended until you resume them. For the remaining steps, see ${helpPages.restore}.`,
    );
  }
  reportFiles({ data, report }, files, [
    `Error: The restore has finished, but ${counted(files.count, "file")} could not be restored.`,
    failure,
    "All other files are intact. If you have another copy of the backup, restart with --restore and its location to fill the gaps.",
  ]);
}

interface SavedList {
  readonly count: number;
  readonly firstLines: readonly string[];
}

/** Writes the list of affected files, which may be too long for memory. An empty list removes the file. */
async function saveList(
  { runPath }: ContinueOptions["data"],
  lines: AsyncIterable<string> | readonly string[],
): Promise<SavedList> {
  const listFile = path.join(runPath, listName);
  const list = { count: 0, firstLines: [] as string[] };
  await using file = await open(`${listFile}.partial`, "w", 0o600);
  for await (const line of lines) {
    if (list.count++ < printedFilesMax) list.firstLines.push(line);
    await file.appendFile(`${line}\n`);
  }
  await rename(`${listFile}.partial`, listFile);
  if (list.count === 0) await rm(listFile);
  return list;
}

/** Prints an introduction and the beginning of the list. */
function reportFiles(
  { data, report }: Pick<ContinueOptions, "data" | "report">,
  files: SavedList,
  introduction: readonly string[],
): void {
  const listFile = path.join(data.runPath, listName);
  const sentences = [...introduction, `The affected files are listed in ${listFile}.`];
  // The output may go to the system's journal, which must not reveal the names in an encrypted data folder.
  const printed = hasDiskKeyFile(data.path) ? [] : files.firstLines;
  report([sentences.filter(Boolean).join(" "), ...printed].join("\n  "));
}

/** The supervisor has the authority's key, and issues its own certificate. */
function connect(
  { data, roles }: Pick<ContinueOptions, "data" | "roles">,
  authorityPem: string,
  signal: AbortSignal,
  cleanup: AsyncDisposableStack,
): ClusterLink {
  const { clusterId, chunkSizeBytes } = data.identity;
  const ports = {
    clock: createNodeClock(),
    timers: createNodeTimers(),
    random: createNodeRandom(),
    logger: silentLogger,
  };
  const authority = openAuthority(authorityPem);
  const identity = { clusterId, role: "supervisor", id: "restore" } as const;
  const issue = () => issueOwnCredentials(authority, identity, ports.clock.wallMs());
  const security = new ClusterTrust(clusterId, issue());
  cleanup.defer(keepRenewed(security, async () => issue(), ports));
  const network = createGrpcNetwork({ ...ports, metrics: createMetrics(), security });
  cleanup.defer(() => network.close());
  const leader = createLeaderCaller({ ...ports, network, addresses: () => roles.masterAddresses });
  return { ...ports, clusterId, chunkSizeBytes, network, leader, signal };
}

/** Yields a line with the owner and the path of each file version and upload that cannot be read. */
async function* listUnreadableFiles(
  { leader, timers, signal }: ClusterLink,
  waitMsMax = minuteMs,
): AsyncGenerator<string> {
  // The files on a node that is still starting cannot be read either, although they have been restored.
  for (let waitedMs = 0; waitedMs < waitMsMax; waitedMs += pollMs) {
    const request = create(GetFsckStatusRequestSchema);
    const status = await leader.call(FsckService, (client, call) => client.getFsckStatus(request, call), { signal });
    if (status.awayNodes.length + status.checkingNodes.length === 0) break;
    await timers.sleep(pollMs, signal);
  }
  const findings = listAllUnreadable(({ cursor }) => {
    const request = create(ListUnreadableRequestSchema, cursor && { cursor });
    return leader.call(FsckService, (client, call) => client.listUnreadable(request, call), {
      signal,
      timeoutMs: minuteMs,
    });
  });
  for await (const finding of findings) {
    const { ownerEmail, path: filePath } = "version" in finding ? finding.version : finding.upload;
    const note = "upload" in finding ? " (unfinished upload)" : finding.version.isCurrent ? "" : " (older version)";
    // Quoting escapes the control characters that an S3 key may contain.
    yield `${ownerEmail}: ${JSON.stringify(filePath)}${note}`;
  }
}
