import type { Clock } from "@holdfast/runtime";

/** How long bytes are sent on the strength of one answer of the masters. Access ends within a second of its revocation. */
const recheckIntervalMs = 500;

/**
 * Passes on somebody else's content for as long as the caller may have it. `check` asks the masters and throws if not. It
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
