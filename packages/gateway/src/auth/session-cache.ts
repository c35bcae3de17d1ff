import { toHex } from "@holdfast/base";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import { createCache, type Cache, type Clock } from "@holdfast/runtime";
import type { Caller } from "../fs/caller.ts";
import { evictOldest } from "../fs/evict-oldest.ts";

export interface SessionCacheLimits {
  /** Entries older than this are refreshed from the masters. */
  readonly freshMsMax: number;
  /**
   * While the masters are unreachable, entries are used for up to this long. A revoked session can therefore remain
   * valid for at most this long.
   */
  readonly staleMsMax: number;
  readonly sessionsMax: number;
}

interface Cached {
  readonly caller: Caller;
  readonly storedAtMs: number;
}

const goneKeptMax = 10_000;

/**
 * Caches sessions and app passwords, so that most requests need no query to the masters. A revoked credential is
 * removed as soon as the change feed reports it. The age limits apply in case the feed is interrupted.
 */
export class SessionCache {
  readonly #clock: Clock;
  readonly #limits: SessionCacheLimits;
  readonly #sessions: Cache<string, Cached>;
  /**
   * The sessions that have ended, oldest first. The list prevents a delayed response from putting an ended session back
   * into the cache.
   */
  readonly #gone = new Set<string>();
  /**
   * The monotonic time of the most recent change to any account. If a query was sent before this time, its response may
   * be outdated.
   */
  #accountChangedAtMs = -Infinity;
  /** The monotonic time of the last `clear`. The response to an earlier query may be outdated too. */
  #clearedAtMs = -Infinity;

  constructor(clock: Clock, limits: SessionCacheLimits) {
    this.#clock = clock;
    this.#limits = limits;
    this.#sessions = createCache({ sizeMax: limits.sessionsMax });
  }

  /**
   * Returns a cached session if it is recent enough. If the masters are unreachable, set `isOutage` to accept older
   * sessions.
   */
  get(tokenSha256Hex: string, options: { readonly isOutage: boolean } = { isOutage: false }): Caller | undefined {
    const cached = this.#sessions.get(tokenSha256Hex);
    if (cached === undefined) return undefined;
    if (cached.caller.expiresAtMs <= this.#clock.wallMs()) return undefined;
    const ageMs = this.#clock.monotonicMs() - cached.storedAtMs;
    return ageMs <= (options.isOutage ? this.#limits.staleMsMax : this.#limits.freshMsMax) ? cached.caller : undefined;
  }

  /** Adds a session, unless it may be outdated. `askedAtMs` is the monotonic time at which the masters were asked. */
  put(caller: Caller, askedAtMs: number): void {
    const key = toHex(caller.tokenSha256);
    if (this.#gone.has(key) || askedAtMs <= this.#accountChangedAtMs || askedAtMs < this.#clearedAtMs) return;
    this.#sessions.set(key, { caller, storedAtMs: askedAtMs });
  }

  /** Forgets a session, so that the masters are asked about it again. */
  forget(tokenSha256: Uint8Array): void {
    this.#sessions.delete(toHex(tokenSha256));
  }

  /** Removes a session that has ended. */
  drop(tokenSha256: Uint8Array): void {
    const key = toHex(tokenSha256);
    this.#sessions.delete(key);
    this.#gone.add(key);
    evictOldest(this.#gone, goneKeptMax);
  }

  /** Whether the session is known to have ended. */
  isGone(tokenSha256: Uint8Array): boolean {
    return this.#gone.has(toHex(tokenSha256));
  }

  /** Removes all sessions, because changes may have been missed. */
  clear(): void {
    this.#clearedAtMs = this.#clock.monotonicMs();
    this.#sessions.clear();
  }

  /** Handles a message of the change feed. */
  onChange(message: WatchResponse): void {
    if (message.isReset) this.clear();
    for (const { change } of message.changes) {
      if (change.case === "sessionGone") this.drop(change.value.tokenSha256);
      if (change.case === "account") this.#forgetAccount(change.value.userId);
    }
  }

  /** Removes an account's sessions. The id 0 stands for all guests. */
  #forgetAccount(userId: bigint): void {
    this.#accountChangedAtMs = this.#clock.monotonicMs();
    for (const [key, { caller }] of [...this.#sessions])
      if (Number(userId) === 0 ? caller.isGuest === true : caller.userId === userId) this.#sessions.delete(key);
  }
}
