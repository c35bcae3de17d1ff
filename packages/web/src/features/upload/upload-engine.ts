import { backOffMs, isHoldfastError } from "@holdfast/base";
import { create } from "zustand";
import { explainFailure, isRetryable } from "../../lib/failure.ts";
import { randomFraction, randomHex } from "../../lib/random.ts";
import { drive, fromConnect, reportSignedOut } from "../../lib/rpc.ts";
import { after, delay, every, nowMs } from "../../lib/time.ts";
import type { UploadOffer } from "../../lib/upload-port.ts";
import { showToast } from "../../ui/toast-store.ts";
import { startRate, withSample, type Rate } from "./model/rate.ts";
import { isFinished, type UploadEffect, type UploadItem } from "./model/upload-item.ts";
import { retriesMax, retryPauses, UploadQueue } from "./model/upload-queue.ts";
import { hasUnfinished, summarize, type UploadSummary } from "./model/upload-summary.ts";
import { classifyFailure, sendRequest, type ItemEffect, type RequestOutcome } from "./upload-requests.ts";
import { forgetUpload, recallUpload, rememberUpload, type FileIdentity } from "./upload-memory.ts";
import { continueBatch, saveBatch, type BatchLog, type InterruptedBatch } from "./saved-batches.ts";
import { tellShortRoom } from "./short-room.ts";
import { chunkFiles, join, walkEntries, walkHandles, type WalkChunk } from "./walk-drop.ts";

interface UploadView {
  /** Increases four times a second while something changes. */
  readonly tick: number;
  readonly summary: UploadSummary;
  readonly rate: Rate;
  /** Files found so far while a dropped folder is being read; otherwise undefined. */
  readonly preparing: number | undefined;
}

const mirrorMs = 250;

/** A copy of the queue's state for the upload panel. */
export const useUploads = create<UploadView>(() => ({
  tick: 0,
  summary: summarize([]),
  rate: startRate(0, 0),
  preparing: undefined,
}));

let queue: UploadQueue | undefined;
let cancelWake: () => void = () => undefined;
let isDirty = false;
const files = new Map<number, File>();
const identities = new Map<number, FileIdentity>();
const stops = new Map<number, AbortController>();
/** Records of uploads that can continue after a reload, by batch id. */
const logs = new Map<number, BatchLog>();
/**
 * Interrupted batches that this page continues. If one of their files exists on the server, its upload was finished but
 * not recorded, so the user is not asked.
 */
const resumed = new Set<number>();
/** Batches whose files are all in the queue. */
const walked = new Set<number>();

/** The server's part size is needed only at the first call. */
export function uploadQueue(partSizeBytes = 8_388_608): UploadQueue {
  if (queue !== undefined) return queue;
  queue = new UploadQueue(
    { partSizeBytes, requestsMax: requestsMax(), partsPerFileMax: requestsMax() - 1, foldersMax: 4 },
    () => randomHex(),
  );
  every(mirrorMs, mirror);
  addEventListener("beforeunload", (event) => {
    if (hasUnfinished(queue?.items.values() ?? [])) event.preventDefault();
  });
  return queue;
}

/** Uploads dropped or selected files. Settles when all are in the queue. */
export async function takeOffer(
  offer: UploadOffer,
  context: { readonly account: string; readonly partSizeBytes: number },
): Promise<void> {
  const unreadable: string[] = [];
  const chunks =
    offer.entries === undefined
      ? chunkFiles(offer.files ?? [])
      : walkEntries(offer.entries, (name) => unreadable.push(name));
  const { parentId, folderName } = offer;
  const log = offer.handles
    ?.then((roots) => saveBatch({ account: context.account, parentId, folderName, roots }))
    .catch(() => undefined); // Storage may be forbidden or full: the upload works, it only cannot go on by itself.
  await queueFiles({ parentId, folderName, chunks, log, unreadable }, context.partSizeBytes);
}

/** Continues an interrupted upload. */
export async function resumeBatch(batch: InterruptedBatch, partSizeBytes: number): Promise<void> {
  const { parentId, folderName, roots, donePaths } = batch;
  const unreadable: string[] = [];
  const chunks = walkHandles(roots, {
    isDone: (path) => donePaths.has(path),
    onUnreadable: (name) => unreadable.push(name),
  });
  const log = Promise.resolve(continueBatch(batch));
  await queueFiles({ parentId, folderName, chunks, log, unreadable, isResumed: true }, partSizeBytes);
}

async function queueFiles(
  batch: {
    readonly parentId: number;
    readonly folderName: string;
    readonly chunks: AsyncIterable<WalkChunk> | Iterable<WalkChunk>;
    readonly log: Promise<BatchLog | undefined> | undefined;
    readonly unreadable: readonly string[];
    readonly isResumed?: boolean;
  },
  partSizeBytes: number,
): Promise<void> {
  const { parentId, chunks, unreadable } = batch;
  const target = uploadQueue(partSizeBytes);
  const batchId = target.openBatch(batch);
  if (batch.isResumed === true) resumed.add(batchId);
  if (batch.log !== undefined) void batch.log.then((log) => log !== undefined && logs.set(batchId, log));
  let found = 0;
  for await (const chunk of chunks) {
    for (const path of chunk.folders) target.addFolder(batchId, path);
    for (const { folderPath, file } of chunk.files) addFile({ batchId, parentId, folderPath, file });
    found += chunk.files.length;
    useUploads.setState({ preparing: found });
    run();
    await delay(0);
  }
  useUploads.setState({ preparing: undefined });
  walked.add(batchId);
  mirror();
  void tellShortRoom(target.items.values());
  if (unreadable.length > 0)
    showToast(`Could not read ${unreadable.slice(0, 3).join(", ")}${unreadable.length > 3 ? " and others" : ""}`, {
      detail: "Everything else is being uploaded.",
      isError: true,
    });
}

/** Changes the queue and executes the resulting effects. */
export function changeUploads(change: (queue: UploadQueue) => void): void {
  const target = uploadQueue();
  change(target);
  for (const id of files.keys()) if (!target.items.has(id)) files.delete(id);
  run();
  mirror();
}

function addFile(found: {
  readonly batchId: number;
  readonly parentId: number;
  readonly folderPath: string;
  readonly file: File;
}): void {
  const { file } = found;
  const target = uploadQueue();
  const identity = { parentId: found.parentId, path: found.folderPath, file };
  const recalled = recallUpload(identity);
  const item = target.add(found.batchId, {
    name: file.name.normalize("NFC"),
    folderPath: found.folderPath,
    sizeBytes: file.size,
    ...(recalled === undefined ? {} : { resumedUploadId: recalled }),
  });
  files.set(item.id, file);
  if (target.isInParts(item)) identities.set(item.id, identity);
}

/** Executes all pending effects of the queue. */
function run(): void {
  const target = uploadQueue();
  isDirty = true;
  for (const effect of target.drain(nowMs())) void execute(effect);
  cancelWake();
  const wakeMs = target.nextWakeMs();
  if (wakeMs !== undefined) cancelWake = after(Math.max(10, wakeMs - nowMs()), run);
}

async function execute(effect: UploadEffect): Promise<void> {
  if (effect.kind === "makeFolder") return makeFolder(effect);
  if (effect.kind === "abort") {
    forgetUpload(effect.uploadId);
    return drive.abortUpload({ uploadId: effect.uploadId }).then(
      () => undefined,
      () => undefined,
    ); // It expires by itself.
  }
  const { item } = effect;
  if (effect.kind === "stop") {
    stops.get(item.id)?.abort();
    stops.delete(item.id);
    return;
  }
  const stop = stops.get(item.id) ?? new AbortController();
  stops.set(item.id, stop);
  try {
    const part = effect.kind === "putPart" ? effect.part : 0;
    const onProgress = (bytes: number) => {
      uploadQueue().progressed(item.id, part, bytes);
      isDirty = true;
    };
    const { bodyBytesMax } = uploadQueue();
    const outcome = await sendRequest(effect, { file: fileOf(item), signal: stop.signal, bodyBytesMax, onProgress });
    if (!stop.signal.aborted) onOutcome(item, outcome);
  } catch (thrown) {
    if (!stop.signal.aborted) onFailure(effect, thrown);
  }
  run();
}

function onOutcome(item: UploadItem, outcome: RequestOutcome): void {
  const target = uploadQueue();
  if (outcome.kind === "partStored") target.partStored(item.id, outcome.part);
  else if (outcome.kind === "completed") finish(item);
  else {
    target.started(item.id, outcome);
    const identity = identities.get(item.id);
    if (identity !== undefined) rememberUpload(identity, item.uploadId);
  }
}

function finish(item: UploadItem): void {
  uploadQueue().completed(item.id);
  logs.get(item.batchId)?.done(join(item.folderPath, item.name));
  if (identities.delete(item.id)) forgetUpload(item.uploadId);
  stops.delete(item.id);
}

function onFailure(effect: ItemEffect, thrown: unknown): void {
  const target = uploadQueue();
  const error = isHoldfastError(thrown) ? thrown : fromConnect(thrown);
  if (error.kind === "unauthenticated") {
    for (const item of target.items.values()) target.pause(item.id);
    reportSignedOut();
    return;
  }
  const part = effect.kind === "putPart" ? { part: effect.part } : {};
  const failure = classifyFailure(effect, error);
  const isFirstRefusal = failure.kind === "tooLarge" && target.bodyBytesMax === 0;
  target.failed(effect.item.id, failure, { ...part, nowMs: nowMs(), jitter: randomFraction() });
  if (isFirstRefusal && target.bodyBytesMax > 0)
    showToast("Uploads go on in small pieces", {
      detail:
        "The proxy in front of this Drive takes no larger ones. An administrator can make uploads faster by raising its limit (nginx: client_max_body_size 0).",
    });
}

async function makeFolder(effect: Extract<UploadEffect, { kind: "makeFolder" }>): Promise<void> {
  const target = uploadQueue();
  const requestId = randomHex();
  for (let attempt = 0; ; attempt++) {
    try {
      const answer = await drive.createFolder({
        requestId,
        parentId: BigInt(effect.parentId),
        name: effect.name,
        keepExisting: true,
      });
      target.folderMade(effect.batchId, effect.path, Number(answer.entry?.entryId ?? 0n));
      break;
    } catch (thrown) {
      if (attempt < retriesMax && isRetryable(thrown)) {
        await delay(backOffMs(retryPauses, attempt, randomFraction()));
        continue;
      }
      const { title, advice } = explainFailure(thrown);
      target.folderRefused(
        effect.batchId,
        effect.path,
        `The folder “${effect.name}” could not be made. ${title}. ${advice}`,
      );
      break;
    }
  }
  run();
}

/** Returns an item's file and the target folder of its batch. */
export function sourceOf(item: UploadItem): { readonly file: File; readonly parentId: number } {
  const parentId = uploadQueue().batches.get(item.batchId)?.folders.get("")?.entryId ?? 0;
  return { file: fileOf(item), parentId };
}

export function isResumed(item: UploadItem): boolean {
  return resumed.has(item.batchId);
}

/** Deletes the records of complete batches. */
function endLogs(): void {
  if (logs.size === 0) return;
  const open = new Set<number>();
  for (const item of uploadQueue().items.values()) if (!isFinished(item)) open.add(item.batchId);
  for (const [batchId, log] of logs) {
    if (open.has(batchId) || !walked.has(batchId)) continue;
    log.end();
    logs.delete(batchId);
  }
}

function fileOf(item: UploadItem): File {
  return files.get(item.id) ?? new File([], item.name);
}

/**
 * One request is reserved for the next file, so that a large file does not block small ones. Over HTTP/1.1 browsers
 * open six connections per host, and the change feed needs one.
 */
function requestsMax(): number {
  const [navigation] = performance.getEntriesByType("navigation");
  const protocol = navigation instanceof PerformanceNavigationTiming ? navigation.nextHopProtocol : "";
  return protocol === "h2" || protocol === "h3" ? 6 : 4;
}

function mirror(): void {
  if (!isDirty || queue === undefined) return;
  const summary = summarize(queue.items.values());
  isDirty = summary.moving > 0;
  endLogs();
  useUploads.setState((view) => {
    const isFirst = view.summary.moving === 0 && summary.moving > 0;
    const rate = isFirst ? startRate(summary.sentBytes, nowMs()) : withSample(view.rate, summary.sentBytes, nowMs());
    return { tick: view.tick + 1, summary, rate };
  });
}
