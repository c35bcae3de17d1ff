/** Reads a range of an encrypted file. Both the pages and the service worker use this module. */
import { errorFromHttp } from "@holdfast/base";
import { decryptChunks, plainChunkBytes, storedRangeOf, VaultError, type Bytes, type FileKey } from "@holdfast/vault";
import { delay } from "../../../lib/time.ts";

/** One version of an encrypted file, with its own key. A page sends this to the worker. */
export interface EncryptedFile extends FileKey {
  readonly url: string;
  readonly storedBytes: number;
  readonly plainBytes: number;
}

/** This much is requested and decrypted at a time. The first step is small, so that videos and downloads start soon. */
const stepBytes = { first: 8 * plainChunkBytes, later: 128 * plainChunkBytes };
const attemptsMax = 4;
const retryMs = 1000;

/** Returns a stored range, and the size of the whole file. `end` is exclusive. Errors: unavailable, and the gateway's. */
export async function fetchRange(url: string, start: number, end: number) {
  for (let attempt = 1; ; attempt++) {
    try {
      const answer = await fetch(url, { headers: { Range: `bytes=${start}-${end - 1}` }, cache: "no-store" });
      if (answer.status === 416) throw new VaultError("damaged", "The file ends too early.");
      if (answer.status !== 206) throw errorFromHttp(answer.status, await answer.text());
      const storedBytes = Number(answer.headers.get("Content-Range")?.split("/")[1]);
      return { bytes: new Uint8Array(await answer.arrayBuffer()), storedBytes };
    } catch (thrown) {
      // `fetch` reports a broken connection as a `TypeError`.
      if (!(thrown instanceof TypeError)) throw thrown;
      if (attempt === attemptsMax) throw errorFromHttp(0, "");
      await delay(attempt * retryMs);
    }
  }
}

/** Yields the plain bytes from `start` up to `end`. It throws a `VaultError` instead of yielding anything damaged. */
export async function* decryptRange(file: EncryptedFile, start: number, end: number): AsyncGenerator<Bytes, void> {
  let at = start;
  do {
    const next = Math.min(end, at - (at % plainChunkBytes) + stepBytes[at === start ? "first" : "later"]);
    const range = storedRangeOf(at, next);
    // A last chunk without content must be checked too, because a file that was cut off can look like that.
    const storedEnd = next === file.plainBytes ? file.storedBytes : Math.min(range.end, file.storedBytes);
    if (storedEnd <= range.start) return;
    const { bytes } = await fetchRange(file.url, range.start, storedEnd);
    if (bytes.length !== storedEnd - range.start) throw new VaultError("damaged", "The file ends too early.");
    const plain = await decryptChunks(file, range.firstChunk, bytes);
    yield plain.subarray(range.skippedBytes, range.skippedBytes + next - at);
    at = next;
  } while (at < end);
}
