import { backOffMs, ignoreHoldfastError, must } from "@holdfast/base";
import { create } from "zustand";
import { isLinkPage } from "../../lib/base-path.ts";
import { explainFailure, failureText, isRetryable } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { randomFraction, randomHex } from "../../lib/random.ts";
import { drive, fromConnect, reportSignedOut } from "../../lib/rpc.ts";
import { after, delay, every, nowMs } from "../../lib/time.ts";
import { defaultPartSizeBytes, type UploadOffer } from "../../lib/upload-port.ts";
import { showToast } from "../../ui/toast-store.ts";
import { formatNames } from "../sharing/model/names.ts";
import type { ExistingFile } from "./existing-files.ts";
import { droppedName, progressOf } from "./model/batch-progress.ts";
import { startRate, withSample, type Rate } from "./model/rate.ts";
import { wholeFileKey, type UploadEffect, type UploadItem } from "./model/upload-item.ts";
import { retriesMax, retryPauses, UploadQueue } from "./model/upload-queue.ts";
import { hasUnfinished, summarize, type UploadSummary } from "./model/upload-summary.ts";
import { classifyFailure, sendRequest, type ItemEffect, type RequestOutcome } from "./upload-requests.ts";
import { forgetUpload, recallUpload, rememberUpload, type FileIdentity } from "./upload-memory.ts";
import { BatchLog, takeOver, type BatchTarget, type SavedBatch, type SavedHandles } from "./saved-batches.ts";
import { warnIfAlsoReplaced } from "./concurrent-replace.ts";
import { withoutSent } from "./sent-files.ts";
import { checkFreeSpace } from "./free-space.ts";
import { chunkFiles, join, walkEntries, walkHandles, type WalkChunk } from "./walk-drop.ts";

interface UploadView {
  /** A counter that increases four times a second while the queue changes. */
  readonly tick: number;
  /** The account that the uploads belong to. It is undefined before the first upload. */
  readonly account: string | undefined;
  readonly summary: UploadSummary;
  readonly rate: Rate;
  /** The number of files found so far while a dropped folder is being read. It is undefined at other times. */
  readonly preparing: number | undefined;
  /** A warning that is set while the files being uploaded need more space than is free. */
  readonly spaceWarning: string | undefined;
}

/** A batch that is not complete. */
interface OpenBatch {
  readonly log: BatchLog;
  /** The number of files that were uploaded before the page was reloaded. */
  readonly earlierCount: number;
  readonly replaced?: UploadOffer["replaced"];
  /** Whether all files of the batch have been added to the queue. */
  isCounted: boolean;
}

const updateViewMs = 250;

/** A copy of the queue's state for the upload panel. */
export const useUploads = create<UploadView>(() => ({
  tick: 0,
  account: undefined,
  spaceWarning: undefined,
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
const existingFiles = new Map<number, ExistingFile>();
/** The incomplete batches, by batch id. */
const openBatches = new Map<number, OpenBatch>();
/** Whether the page is reloading on purpose, so that the browser must not ask for confirmation. */
let isLeaving = false;
/** Whether the user has left the page. */
let isClosed = false;

/** Returns the page's upload queue. The first call creates it, and only that call uses `partSizeBytes`. */
export function uploadQueue(partSizeBytes = defaultPartSizeBytes): UploadQueue {
  if (queue !== undefined) return queue;
  // One file must not use all available requests, so that a large file does not block small files.
  queue = new UploadQueue(
    { partSizeBytes, requestsMax: requestsMax(), partsPerFileMax: requestsMax() - 1, foldersMax: 4 },
    () => randomHex(),
  );
  every(updateViewMs, updateView);
  addEventListener("beforeunload", (event) => {
    if (!isLeaving && hasUnfinished(queue?.items.values() ?? [])) event.preventDefault();
  });
  addEventListener("pagehide", () => setClosed(true));
  addEventListener("pageshow", () => setClosed(false));
  return queue;
}

/**
 * Reloads the page after a different user has signed in. The previous user's uploads are saved as interrupted uploads.
 */
export function leaveUploads(): void {
  isLeaving = true;
  location.reload();
}

/** Uploads dropped or selected files. Resolves when all of them are in the queue. */
export async function takeOffer(
  offer: UploadOffer,
  { account, partSizeBytes }: { readonly account: string; readonly partSizeBytes: number },
): Promise<void> {
  const unreadable: string[] = [];
  const chunks =
    offer.entries === undefined
      ? chunkFiles(offer.files ?? [])
      : walkEntries(offer.entries, (name) => unreadable.push(name));
  const target = { account, parentId: offer.parentId, folderName: offer.folderName };
  const log = new BatchLog(target);
  if (offer.handles !== undefined) log.keepHandles(offer.handles);
  await queueFiles(
    { ...target, chunks: isLinkPage ? withoutSent(chunks, account, log) : chunks, unreadable },
    { log, earlierCount: 0, isCounted: false, replaced: offer.replaced },
    partSizeBytes,
  );
}

/** Continues an interrupted upload. */
export async function resumeBatch(batch: SavedBatch, handles: SavedHandles, partSizeBytes: number): Promise<void> {
  const { roots, donePaths } = handles;
  const unreadable: string[] = [];
  const chunks = walkHandles(roots, {
    isDone: (path) => donePaths.has(path),
    onUnreadable: (name) => unreadable.push(name),
  });
  const open = { log: new BatchLog(batch, batch), earlierCount: donePaths.size, isCounted: false };
  await queueFiles({ ...batch, chunks, unreadable }, open, partSizeBytes);
}

async function queueFiles(
  batch: BatchTarget & {
    readonly chunks: AsyncIterable<WalkChunk> | Iterable<WalkChunk>;
    readonly unreadable: readonly string[];
  },
  open: OpenBatch,
  partSizeBytes: number,
): Promise<void> {
  const { account, parentId, chunks, unreadable } = batch;
  const target = uploadQueue(partSizeBytes);
  const batchId = target.openBatch(batch, open.replaced && "replace");
  useUploads.setState({ account });
  let found = 0;
  for await (const chunk of chunks) {
    for (const path of chunk.folders) target.addFolder(batchId, path);
    const items = chunk.files.map(({ folderPath, file }) => addFile({ batchId, parentId, folderPath, file }));
    openBatches.set(batchId, open);
    takeOver(batch, new Set(items.map(droppedName)));
    found += chunk.files.length;
    useUploads.setState({ preparing: found });
    run();
    await delay(0);
  }
  useUploads.setState({ preparing: undefined });
  open.isCounted = true;
  openBatches.set(batchId, open);
  isDirty = true;
  updateView();
  void checkFreeSpace(target.items.values(), parentId).then((warning) =>
    useUploads.setState(({ summary }) => ({ spaceWarning: summary.moving > 0 ? warning : undefined })),
  );
  if (unreadable.length > 0)
    showToast(t("Could not read {names}", { names: formatNames(unreadable.slice(0, 3), unreadable.length) }), {
      detail: t("The other files are being uploaded."),
      isError: true,
    });
}

/** Changes the queue and executes the resulting effects. */
export function changeUploads(change: (queue: UploadQueue) => void): void {
  const target = uploadQueue();
  change(target);
  for (const byItem of [files, existingFiles])
    for (const id of byItem.keys()) if (!target.items.has(id)) byItem.delete(id);
  run();
  updateView();
}

/** Applies an action to several items. `retry` affects only failed items, and `resume` affects only paused items. */
export function changeItems(items: Iterable<UploadItem>, how: "pause" | "resume" | "retry" | "cancel"): void {
  changeUploads((target) => {
    for (const { id, status } of items) {
      if (how === "pause" || how === "cancel") target[how](id);
      else if (status === (how === "resume" ? "paused" : "failed")) target.resume(id);
    }
  });
}

function addFile(found: {
  readonly batchId: number;
  readonly parentId: number;
  readonly folderPath: string;
  readonly file: File;
}): UploadItem {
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
  return item;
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
    // If this fails, the upload expires automatically.
    await drive.abortUpload({ uploadId: effect.uploadId }).catch(ignoreHoldfastError);
    return;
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
    const part = effect.kind === "putPart" ? effect.part : wholeFileKey;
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
  else if (outcome.kind === "completed") {
    const existing = existingFiles.get(item.id);
    const seen = existing?.isShared === true ? existing : openBatches.get(item.batchId)?.replaced;
    if (seen !== undefined && item.sent?.choice === "replace") void warnIfAlsoReplaced(item.name, seen);
    target.completed(item.id);
    finish(item);
  } else if (outcome.kind === "compared") {
    const { existing } = outcome;
    target.compared(item.id, existing === undefined ? "absent" : existing.isSame ? "identical" : "different");
    if (existing?.isSame === true) finish(item);
    else if (existing !== undefined) existingFiles.set(item.id, existing);
  } else {
    target.started(item.id, outcome);
    const identity = identities.get(item.id);
    if (identity !== undefined) rememberUpload(identity, item.uploadId);
  }
}

function finish(item: UploadItem): void {
  openBatches.get(item.batchId)?.log.done(join(item.folderPath, item.name), fileOf(item));
  if (identities.delete(item.id)) forgetUpload(item.uploadId);
  stops.delete(item.id);
}

function onFailure(effect: ItemEffect, thrown: unknown): void {
  const target = uploadQueue();
  const error = fromConnect(thrown);
  if (error.kind === "unauthenticated") {
    for (const item of target.items.values()) target.pause(item.id);
    reportSignedOut();
    return;
  }
  const part = effect.kind === "putPart" ? { part: effect.part } : {};
  const failure = classifyFailure(effect, error);
  const isFirstRefusal = failure.kind === "tooLarge" && target.bodyBytesMax === undefined;
  target.failed(effect.item.id, failure, { ...part, nowMs: nowMs(), jitter: randomFraction() });
  if (isFirstRefusal && target.bodyBytesMax !== undefined)
    showToast(t("Uploads continue in smaller parts"), {
      detail: t(
        "The reverse proxy in front of Holdfast rejects large requests. An administrator can speed up uploads by raising its limit (nginx: client_max_body_size 0).",
      ),
    });
}

async function makeFolder(effect: Extract<UploadEffect, { kind: "makeFolder" }>): Promise<void> {
  const target = uploadQueue();
  const requestId = randomHex();
  for (let attempt = 0; ; attempt++) {
    try {
      const parentId = BigInt(effect.parentId);
      const answer = await drive.createFolder({ requestId, parentId, name: effect.name, keepExisting: true });
      target.folderCreated(
        effect.batchId,
        effect.path,
        Number(must(answer.entry, "createFolder returns the folder").entryId),
      );
      break;
    } catch (thrown) {
      if (attempt < retriesMax && isRetryable(thrown)) {
        await delay(backOffMs(retryPauses, attempt, randomFraction()));
        continue;
      }
      const reason = failureText(explainFailure(thrown));
      const message = `${t("The folder “{name}” could not be created.", { name: effect.name })} ${reason}`;
      target.folderRefused(effect.batchId, effect.path, message);
      break;
    }
  }
  run();
}

/** Returns the existing file with the same name as an item. It is undefined until the two have been compared. */
export function existingOf(item: UploadItem): ExistingFile | undefined {
  return existingFiles.get(item.id);
}

export function fileOf(item: UploadItem): File {
  return files.get(item.id) ?? new File([], item.name);
}

function setClosed(isClosedNow: boolean): void {
  isClosed = isClosedNow;
  saveBatches();
}

/** Saves the progress of open batches, and deletes the records of complete ones. */
function saveBatches(): void {
  if (openBatches.size === 0) return;
  const itemsByBatch = Map.groupBy(uploadQueue().items.values(), (item) => item.batchId);
  for (const [batchId, open] of openBatches) {
    const progress = progressOf(itemsByBatch.get(batchId) ?? [], open);
    if (progress !== undefined) open.log.save(progress, isClosed);
    else {
      open.log.end();
      openBatches.delete(batchId);
    }
  }
}

/**
 * Returns how many requests may be open at a time. Over HTTP/1.1, browsers open only six connections per host, and the
 * change feed and the rest of the page need some of them.
 */
function requestsMax(): number {
  const [navigation] = performance.getEntriesByType("navigation");
  const protocol = navigation instanceof PerformanceNavigationTiming ? navigation.nextHopProtocol : "";
  return protocol === "h2" || protocol === "h3" ? 6 : 4;
}

/** Copies the queue's state to `useUploads` and saves the batches, if anything has changed. */
function updateView(): void {
  if (!isDirty || queue === undefined) return;
  const summary = summarize(queue.items.values());
  isDirty = summary.moving > 0;
  saveBatches();
  useUploads.setState((view) => {
    const isFirst = view.summary.moving === 0 && summary.moving > 0;
    const rate = isFirst ? startRate(summary.sentBytes, nowMs()) : withSample(view.rate, summary.sentBytes, nowMs());
    return { tick: view.tick + 1, summary, rate, spaceWarning: summary.moving > 0 ? view.spaceWarning : undefined };
  });
}
