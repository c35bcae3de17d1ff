import { isHoldfastError } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";

/** How long bytes are sent on the strength of one answer of the masters. Access ends within a second of its revocation. */
export const recheckIntervalMs = 500;
/** How long the download of an owner waits for the masters. */
const ownerWaitMs = 250;

/** The last answer of the masters that the caller may have a file. */
export interface Allowance {
  readonly clock: Clock;
  /** Asks the masters again, and throws if not. */
  readonly check: () => Promise<unknown>;
  /** By the monotonic clock. */
  readonly checkedAtMs: number;
}

/** Whether the masters have to be asked again before bytes are sent. */
export function isCheckDue({ clock, checkedAtMs }: Omit<Allowance, "check">): boolean {
  return clock.monotonicMs() >= checkedAtMs + recheckIntervalMs;
}

/** Passes on content for as long as the caller may have it. */
export async function* whileAllowed(
  source: AsyncIterable<Uint8Array>,
  { clock, check, checkedAtMs: firstAtMs }: Allowance,
): AsyncGenerator<Uint8Array> {
  let checkedAtMs = firstAtMs;
  for await (const piece of source) {
    if (isCheckDue({ clock, checkedAtMs })) {
      await check();
      checkedAtMs = clock.monotonicMs();
    }
    yield piece;
  }
}

export interface Refusal {
  readonly thrown: unknown;
}

/**
 * Runs the check of a download that is to outlast an election. Returns the error that ends the download: any, unless it only
 * says that the masters gave no answer.
 */
export async function refusalBy(check: () => Promise<unknown>): Promise<Refusal | undefined> {
  try {
    await check();
  } catch (thrown) {
    if (!isHoldfastError(thrown, "unavailable", "notLeader", "tooBusy", "deadline")) return { thrown };
  }
  return undefined;
}

/**
 * The check for a download that began as the owner's, who can lose the file by a transfer. It throws only once the masters
 * have refused: while they are slow or away, the download goes on and has one question open.
 */
export function checkOfOwner(check: () => Promise<unknown>, timers: Timers): () => Promise<void> {
  let refusal: Refusal | undefined;
  let isAsking = false;
  const ask = async (): Promise<void> => {
    isAsking = true;
    refusal = await refusalBy(check);
    isAsking = false;
  };
  return async () => {
    if (!isAsking && refusal === undefined) {
      const waited = Promise.withResolvers<void>();
      const timer = timers.after(ownerWaitMs, waited.resolve);
      await Promise.race([ask(), waited.promise]);
      timer.cancel();
    }
    if (refusal !== undefined) throw refusal.thrown;
  };
}
