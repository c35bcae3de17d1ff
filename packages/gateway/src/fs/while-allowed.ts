import { isHoldfastError } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";

/** How long bytes are sent on the strength of one answer of the masters. Access ends within a second of its revocation. */
const recheckIntervalMs = 500;
/** How long the download of an owner waits for the masters. */
const ownerWaitMs = 250;

/**
 * Passes on content for as long as the caller may have it. `check` asks the masters and throws if not. It
 * was answered at `checkedAtMs` of the monotonic clock, and is asked again before any piece that would be sent too long after.
 */
export async function* whileAllowed(
  source: AsyncIterable<Uint8Array>,
  {
    clock,
    check,
    checkedAtMs,
  }: { readonly clock: Clock; readonly check: () => Promise<unknown>; readonly checkedAtMs: number },
): AsyncGenerator<Uint8Array> {
  let dueAtMs = checkedAtMs + recheckIntervalMs;
  for await (const piece of source) {
    if (clock.monotonicMs() >= dueAtMs) {
      await check();
      dueAtMs = clock.monotonicMs() + recheckIntervalMs;
    }
    yield piece;
  }
}

/**
 * The check for a download that began as the owner's, who can lose the file by a transfer. It throws only once the masters
 * have answered `notFound`: while they are slow or away, the download goes on and has one question open.
 */
export function checkOfOwner(check: () => Promise<unknown>, timers: Timers): () => Promise<void> {
  let refusal: Error | undefined;
  let isAsking = false;
  const ask = async (): Promise<void> => {
    isAsking = true;
    await check().catch((thrown: unknown) => {
      if (isHoldfastError(thrown, "notFound")) refusal = thrown;
    });
    isAsking = false;
  };
  return async () => {
    if (!isAsking && refusal === undefined) {
      const waited = Promise.withResolvers<void>();
      const timer = timers.after(ownerWaitMs, waited.resolve);
      await Promise.race([ask(), waited.promise]);
      timer.cancel();
    }
    if (refusal !== undefined) throw refusal;
  };
}
