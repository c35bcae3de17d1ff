import { hash, randomBytes, randomInt } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { EdgeClient } from "@holdfast/tests-harness";
import type { Acknowledged } from "../uploading-client.ts";

/** A request that has ended. `failure` is undefined if it succeeded. */
export interface Outcome {
  readonly what: string;
  readonly startedAt: Date;
  readonly durationMs: number;
  readonly failure: string | undefined;
}

interface StoredFile extends Acknowledged {
  readonly entryId: bigint;
}

const workerCount = 3;
const pauseMs = 200;
const requestTimeoutMs = 60_000;
/** These sizes take different paths: into the log, into a pack, to all nodes at once, and along a chain. */
const smallSizesBytes = [2000, 20_000, 200_000];
const largeSizeBytes = 5_000_000;
const largeEvery = 40;

/** Users who upload and download files, and never retry a request. */
export class Load {
  readonly acknowledged: StoredFile[] = [];
  /** The downloads that succeeded, but returned other bytes than were uploaded. */
  readonly corruptions: string[] = [];
  #uploadCount = 0;

  /** Sends requests for as long as `work` runs, and returns their outcomes. */
  async during(client: EdgeClient, work: () => Promise<unknown>): Promise<readonly Outcome[]> {
    const outcomes: Outcome[] = [];
    const done = new AbortController();
    const workers = Array.from({ length: workerCount }, async () => {
      while (!done.signal.aborted) {
        outcomes.push(await this.#upload(client));
        const file = this.acknowledged[randomInt(Math.max(1, this.acknowledged.length))];
        if (file !== undefined) outcomes.push(await this.#download(client, file));
        await delay(pauseMs);
      }
    });
    try {
      await work();
    } finally {
      done.abort();
      await Promise.all(workers);
    }
    return outcomes;
  }

  #upload(client: EdgeClient): Promise<Outcome> {
    const count = this.#uploadCount++;
    const name = `file-${count}.bin`;
    const sizeBytes = count % largeEvery === 0 ? largeSizeBytes : (smallSizesBytes[count % 3] ?? 0);
    const bytes = randomBytes(sizeBytes);
    // The Service chooses a pod for each connection. Most connections are reused, but some must be new.
    const headers = count % 10 === 0 ? { Connection: "close" } : {};
    return timed(`upload of ${sizeBytes} bytes`, async () => {
      const signal = AbortSignal.timeout(requestTimeoutMs);
      const response = await requireSuccess(await client.put(name, bytes, { headers, signal }));
      const { entryId } = (await response.json()) as { readonly entryId: string };
      this.acknowledged.push({ name, sizeBytes, sha256: hash("sha256", bytes), entryId: BigInt(entryId) });
    });
  }

  #download({ origin, token }: EdgeClient, file: StoredFile): Promise<Outcome> {
    return timed(`download of ${file.sizeBytes} bytes`, async () => {
      const response = await fetch(`${origin}/api/v1/files/${file.entryId}/content`, {
        headers: { Authorization: `Bearer ${token}` },
        signal: AbortSignal.timeout(requestTimeoutMs),
      });
      const bytes = await (await requireSuccess(response)).bytes();
      if (hash("sha256", bytes) !== file.sha256) this.corruptions.push(`${file.name} was served with other bytes`);
    });
  }
}

async function requireSuccess(response: Response): Promise<Response> {
  if (!response.ok) throw new Error(`HTTP ${response.status} ${await response.text()}`);
  return response;
}

async function timed(what: string, request: () => Promise<void>): Promise<Outcome> {
  const [startedAt, startedAtMs] = [new Date(), performance.now()];
  const failure = await request().then(
    () => undefined,
    (error: Error) => (error.cause instanceof Error ? error.cause.message : error.message),
  );
  return { what, startedAt, durationMs: performance.now() - startedAtMs, failure };
}
