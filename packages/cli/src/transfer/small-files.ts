import { hash } from "node:crypto";
import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from "node:fs";
import { isHoldfastError, keptModifiedAtMs } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Session } from "../session.ts";
import type { UploadTarget } from "./upload-parts.ts";

/** The gateway packs files up to this size. */
const smallFileBytesMax = 128 * 1024;

/** With their names, they stay below the 1 MiB that the gateway and nginx allow. */
const filesMax = 128;
const bytesMax = 900 * 1024;
const gatherMs = 20;
const timeoutMs = 60_000;

interface Waiting {
  readonly content: Uint8Array;
  readonly modifiedAtMs: number;
  readonly target: UploadTarget;
  readonly settle: (isStored: boolean) => void;
}

/** Sends the small files that are found within a moment in one request. */
export class SmallFiles {
  readonly #session: Session;
  readonly #signal: AbortSignal;
  readonly #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #isRefused = false;

  /** Only `signal` ends a request. If the failure of another file did, files would be stored but not counted. */
  constructor(session: Session, signal: AbortSignal) {
    this.#signal = signal;
    this.#session = session;
  }

  /**
   * Returns whether the file was stored. After any failure it is for `uploadFile`, with the same request id: that one
   * retries, makes requests smaller for proxies, works with older gateways, and says what is wrong.
   */
  async tryPut(path: Buffer, found: Stats, target: UploadTarget): Promise<boolean> {
    const content =
      this.#isRefused || target.signal.aborted || !found.isFile() || found.size > smallFileBytesMax
        ? undefined
        : readUnchanged(path, found);
    if (content === undefined) return false;
    if (this.#waiting.length >= filesMax || this.#waitingBytes + content.length > bytesMax) void this.#send();
    this.#waitingBytes += content.length;
    this.#timer ??= setTimeout(() => void this.#send(), gatherMs);
    return new Promise((settle) =>
      this.#waiting.push({ content, modifiedAtMs: keptModifiedAtMs(found.mtimeMs), target, settle }),
    );
  }

  async #send(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#waitingBytes = 0;
    const group = this.#waiting.splice(0);
    const files = group.map(({ content, modifiedAtMs, target }) => ({
      requestId: target.requestId ?? "",
      parentId: target.parentId,
      name: target.name,
      conflict: target.conflict === "replace" ? ConflictPolicy.REPLACE : ConflictPolicy.FAIL,
      modifiedAtMs: BigInt(modifiedAtMs),
      content,
      sha256: hash("sha256", content, "buffer"),
    }));
    const signal = this.#signal;
    const answer = await this.#session.drive.putFiles({ files }, { signal, timeoutMs }).catch((error: unknown) => {
      this.#isRefused ||= !isHoldfastError(error, "unavailable", "tooBusy");
      return undefined;
    });
    for (const [position, { settle }] of group.entries()) settle((answer?.results[position]?.entryId ?? 0n) !== 0n);
  }
}

/**
 * Returns undefined if the file can't be read or is not as it was found. Synchronous, because four trips through the
 * thread pool cost more than reading a small file.
 */
function readUnchanged(path: Buffer, found: Stats): Uint8Array | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const buffer = Buffer.allocUnsafe(found.size + 1);
    const isSame = readSync(descriptor, buffer) === found.size && fstatSync(descriptor).mtimeMs === found.mtimeMs;
    return isSame ? buffer.subarray(0, found.size) : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
