import { createHash, randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { EdgeClient } from "@holdfast/tests-harness";

/** An acknowledged file. */
export interface Acknowledged {
  readonly name: string;
  readonly sizeBytes: number;
  readonly sha256: string;
}

export interface UploadingOptions {
  readonly client: EdgeClient;
  readonly label: string;
  readonly sizesBytes: readonly number[];
  readonly signal: AbortSignal;
  /** Every file is added when it is acknowledged. */
  readonly acknowledged: Acknowledged[];
}

const attemptTimeoutMs = 30_000;

/**
 * Uploads files of the given sizes until aborted, retrying each with the same request id. Throws after an error
 * that a retry would not change.
 */
export async function uploadUntil(options: UploadingOptions): Promise<void> {
  const { client, label, sizesBytes, signal, acknowledged } = options;
  for (let count = 0; !signal.aborted; count++) {
    const bytes = randomBytes(sizesBytes[count % sizesBytes.length] ?? 0);
    const name = `${label}-${count}.bin`;
    const requestId = randomBytes(16).toString("hex");
    const isDone = await putWithRetries(client, { name, bytes, requestId }, signal);
    if (!isDone) break;
    acknowledged.push({
      name,
      sizeBytes: bytes.length,
      sha256: createHash("sha256").update(bytes).digest("hex"),
    });
  }
}

async function putWithRetries(
  client: EdgeClient,
  file: { readonly name: string; readonly bytes: Buffer; readonly requestId: string },
  signal: AbortSignal,
): Promise<boolean> {
  while (!signal.aborted) {
    try {
      const response = await client.put(file.name, file.bytes, {
        requestId: file.requestId,
        signal: AbortSignal.timeout(attemptTimeoutMs),
      });
      const body = await response.text();
      if (response.ok) return true;
      if (response.status < 500 && response.status !== 429)
        throw new Refused(`${file.name}: HTTP ${response.status} ${body}`);
    } catch (error) {
      if (error instanceof Refused) throw error;
    }
    await delay(50);
  }
  return false;
}

class Refused extends Error {}

/** Downloads all files and returns any problems found. */
export async function findLosses(
  client: EdgeClient,
  acknowledged: readonly Acknowledged[],
): Promise<readonly string[]> {
  const entryIds = new Map<string, bigint>();
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await client.drive.listFolder({ limit: 1_000, cursor });
    for (const entry of page.entries) {
      if (entryIds.has(entry.name)) return [`${entry.name} is listed twice`];
      entryIds.set(entry.name, entry.entryId);
    }
    cursor = page.cursor;
  } while (cursor.length > 0);
  const losses: string[] = [];
  for (const file of acknowledged) {
    const entryId = entryIds.get(file.name);
    if (entryId === undefined) {
      losses.push(`${file.name} was acknowledged and is gone`);
      continue;
    }
    const response = await client.get(entryId);
    const bytes = Buffer.from(await response.arrayBuffer());
    const sha256 = createHash("sha256").update(bytes).digest("hex");
    if (!response.ok || sha256 !== file.sha256)
      losses.push(`${file.name}: HTTP ${response.status}, ${bytes.length} of ${file.sizeBytes} bytes, other hash`);
  }
  return losses;
}
