import { isHoldfastError } from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";

/**
 * How long a permission check stays valid. The interval is short enough that revoking access stops a download within a
 * second.
 */
export const recheckIntervalMs = 500;
/** How long an owner's download waits for a permission check before it continues. */
const ownerWaitMs = 250;

/** The masters' last confirmation that the caller may read a file. */
export interface Allowance {
  readonly clock: Clock;
  /** Asks the masters again, and throws if access has ended. */
  readonly check: () => Promise<unknown>;
  /** The time of the last check, on the monotonic clock. */
  readonly checkedAtMs: number;
}

/** Whether the masters have to be asked again before bytes are sent. */
export function isCheckDue({ clock, checkedAtMs }: Omit<Allowance, "check">): boolean {
  return clock.monotonicMs() >= checkedAtMs + recheckIntervalMs;
}

/** Passes content through for as long as the caller may read it. Throws if `check` fails. */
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
 * Runs the permission check for a download that should continue during a leader election. Returns the error that must
 * end the download, or undefined if access was confirmed or the masters did not answer.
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
 * Wraps the permission check that runs while an owner downloads their own file. The check is needed because an owner
 * can lose access through an ownership transfer. The wrapper throws only after the masters have refused access. While
 * the masters are slow or unreachable, the download continues with one check pending.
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
