import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { CallOptions } from "@connectrpc/connect";
import { backOffMs, HoldfastError, isHoldfastError } from "@holdfast/base";

/** How long a request is retried. This is long enough for a killed gateway or leader to be replaced. */
const retryForMs = 120_000;
const backOffLimits = { minMs: 250, maxMs: 8_000 };
/** After this time, the user is told why the command is waiting. The message is shown only once per process. */
const silenceMsMax = 2_000;
let hasReportedWaiting = false;

const pageItemsMax = 1_000;

/**
 * An error that concerns only one file. Regardless of the error's kind, the file is not retried, and the transfer
 * continues with the other files.
 */
export class FinalError extends HoldfastError {}

/** Creates a random request id. Use the same id for all attempts of a request, so that it is executed only once. */
export function newRequestId(): string {
  return randomBytes(16).toString("hex");
}

/**
 * Calls a method that changes something on the server. Every retry uses the same request id, so the change is made only
 * once.
 */
export function sendChange<Request extends { readonly requestId?: string | undefined }, Answer>(
  method: (request: Request, options: CallOptions) => Promise<Answer>,
  fields: NoInfer<Request>,
  signal?: AbortSignal,
): Promise<Answer> {
  const request = { ...fields, requestId: newRequestId() };
  return withRetries(() => method(request, signal === undefined ? {} : { signal }), signal);
}

/** Yields every page of a listing. Each request is retried after temporary errors. */
export async function* pagesOf<Page extends { readonly cursor: Uint8Array }>(
  list: (paging: { readonly limit: number; readonly cursor: Uint8Array }) => Promise<Page>,
  signal?: AbortSignal,
): AsyncIterable<Page> {
  let cursor: Uint8Array = new Uint8Array();
  do {
    const paging = { limit: pageItemsMax, cursor };
    const page: Page = await withRetries(() => list(paging), signal);
    yield page;
    cursor = page.cursor;
  } while (cursor.length > 0);
}

/**
 * Repeats `attempt`, which must be idempotent, for up to two minutes while it fails with a temporary error. An attempt
 * that resumes where the previous one stopped reports its position through `bytesDone`. The two minutes start again
 * whenever that position has advanced, so that a long transfer can still be resumed.
 */
export async function withRetries<T>(
  attempt: () => Promise<T>,
  signal?: AbortSignal,
  bytesDone: () => number = () => 0,
): Promise<T> {
  let startedAtMs = performance.now();
  for (let tries = 0; ; tries++) {
    const bytesBefore = bytesDone();
    try {
      return await attempt();
    } catch (error) {
      if (bytesDone() > bytesBefore) {
        startedAtMs = performance.now();
        tries = 0;
      }
      const elapsedMs = performance.now() - startedAtMs;
      if (!isTemporary(error) || signal?.aborted === true || elapsedMs > retryForMs) throw error;
      if (elapsedMs > silenceMsMax && error.kind !== "tooBusy") reportWaiting(error);
      await pause(backOffMs(backOffLimits, tries, Math.random()), signal);
    }
  }
}

/** Waits before a request is repeated. Throws `cancelled` as soon as the signal is aborted. */
export function pause(durationMs: number, signal: AbortSignal | undefined): Promise<void> {
  return delay(durationMs, undefined, { signal }).catch((cause: unknown) => {
    throw new HoldfastError("cancelled", "Interrupted.", { cause });
  });
}

function isTemporary(error: unknown): error is HoldfastError {
  return isHoldfastError(error, "unavailable", "tooBusy", "notLeader", "deadline") && !(error instanceof FinalError);
}

function reportWaiting({ kind, message }: HoldfastError): void {
  if (hasReportedWaiting) return;
  hasReportedWaiting = true;
  const firstSentence = message.replace(/(?<=\.) .*/, "");
  const reason = kind === "notLeader" ? "The cluster has no leader." : firstSentence;
  process.stderr.write(`Retrying for up to two minutes: ${reason}\n`);
}
