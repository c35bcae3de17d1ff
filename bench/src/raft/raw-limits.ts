import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { must } from "@holdfast/base";
import { openRawLog, type RawLog } from "./raw-log.ts";

/** Overhead of a log record: header, metadata of the entry, padding. */
const recordExtraBytes = 80;
const warmUpCount = 200;
const measuredCount = 1_000;

/**
 * The lower bounds on the time to commit an entry, measured without Holdfast's code. Each value is the median, in ms,
 * of operations that ran one after another.
 */
export interface RawLimits {
  /** The time to append a record durably with a single system call, as Holdfast's log does. */
  readonly syncMs: number;
  /** The time to append a record with a write followed by an fdatasync. */
  readonly twoCallSyncMs: number;
  /** The time for a TCP round trip to another process, with a message the size of an entry. */
  readonly roundTripMs: number;
  /**
   * The time to replicate a record without Raft. This process and two others write the record, and the time ends when
   * two of the three have finished.
   */
  readonly replicationMs: number;
}

/** Measures on the disk of the temporary folder, which the benchmark's members use too. */
export async function measureRawLimits(entryBytes: number): Promise<RawLimits> {
  const folder = await mkdtemp(join(tmpdir(), "holdfast-raw-"));
  const recordBytes = entryBytes + recordExtraBytes;
  const peers = await Promise.all([1, 2].map((id) => RawPeer.start(join(folder, `peer-${id}`), recordBytes)));
  try {
    const log = openRawLog(join(folder, "log"), recordBytes);
    const twoCallLog = openRawLog(join(folder, "two-calls"), recordBytes, "twoCalls");
    return {
      syncMs: await median(() => appended(log)),
      twoCallSyncMs: await median(() => appended(twoCallLog)),
      roundTripMs: await median(() => must(peers[0], "there are two peers").ask("echo", entryBytes)),
      replicationMs: await median(() => replicate(log, peers, recordBytes)),
    };
  } finally {
    for (const peer of peers) peer.stop();
    await rm(folder, { recursive: true });
  }
}

function appended(log: RawLog): Promise<void> {
  return new Promise((resolve) => log.append(resolve));
}

/**
 * Like Raft, this function does not wait for the slowest process, which may still be writing when the next entry
 * arrives.
 */
async function replicate(log: RawLog, peers: readonly RawPeer[], recordBytes: number): Promise<void> {
  await new Promise<void>((resolve) => {
    let count = 0;
    const arrived = (): void => {
      if (++count === 2) resolve();
    };
    for (const peer of peers) void peer.ask("append", recordBytes).then(arrived);
    log.append(arrived);
  });
}

/** A process that echoes data or appends it to its own log. */
class RawPeer {
  readonly #child: ChildProcess;
  readonly #socket: Socket;
  readonly #waiting: { bytes: number; readonly resolve: () => void }[] = [];

  private constructor(child: ChildProcess, socket: Socket) {
    this.#child = child;
    this.#socket = socket;
    socket.on("data", (part) => this.#take(part.length));
  }

  static async start(path: string, recordBytes: number): Promise<RawPeer> {
    const script = fileURLToPath(new URL("raw-peer.ts", import.meta.url));
    const child = fork(script, [path, String(recordBytes)]);
    const [port] = (await once(child, "message")) as [number];
    const socket = connect(port, "127.0.0.1").setNoDelay(true);
    await once(socket, "connect");
    return new RawPeer(child, socket);
  }

  /**
   * Sends a request of `bytes` and waits for the answer, which has the same size for "echo" and one byte for "append".
   */
  ask(what: "echo" | "append", bytes: number): Promise<void> {
    const request = Buffer.alloc(bytes);
    request[0] = what === "echo" ? 0 : 1;
    return new Promise((resolve) => {
      this.#waiting.push({ bytes: what === "echo" ? bytes : 1, resolve });
      this.#socket.write(request);
    });
  }

  stop(): void {
    this.#socket.destroy();
    this.#child.kill();
  }

  #take(lengthBytes: number): void {
    for (let left = lengthBytes; left > 0;) {
      const first = must(this.#waiting[0], "an answer was asked for");
      const count = Math.min(left, first.bytes);
      left -= count;
      first.bytes -= count;
      if (first.bytes === 0) this.#waiting.shift()?.resolve();
    }
  }
}

async function median(step: () => Promise<void>): Promise<number> {
  const times: number[] = [];
  for (let count = 0; count < warmUpCount + measuredCount; count++) {
    const startedMs = performance.now();
    await step();
    if (count >= warmUpCount) times.push(performance.now() - startedMs);
  }
  return times.toSorted((left, right) => left - right)[times.length >> 1] ?? 0;
}
