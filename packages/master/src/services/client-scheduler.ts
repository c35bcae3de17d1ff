import {
  accountClient,
  FairQueue,
  HoldfastError,
  linkClient,
  systemClient,
  topLevelOf,
  type ClientId,
} from "@holdfast/base";
import type { Principal } from "@holdfast/proto/master/v1/principal";
import type { Clock, Timer, Timers } from "@holdfast/runtime";

/**
 * `runningMax` applies to all clients together. One client can have `aloneMax`, or `contendedMax` while others are active.
 * The numbers of waiting calls add up to less than the 4,096 calls that a server accepts.
 */
const limitsByKind = {
  /** A short query, or one slice of a long one. It is synchronous, so it never counts as running. */
  step: { runningMax: Infinity, aloneMax: Infinity, contendedMax: Infinity, perClientMax: 512, totalMax: 1024 },
  /**
   * A command, from its decision until it is applied. A leader that decided hundreds in one turn of the event loop would
   * miss its heartbeats and lose the lead, and the retries would then depose each next leader in the same way.
   */
  command: { runningMax: 32, aloneMax: 32, contendedMax: 8, perClientMax: 1024, totalMax: 2048 },
  /**
   * A query that needs several slices, and holds a snapshot or partial results. More concurrency would not be faster.
   */
  longQuery: { runningMax: 64, aloneMax: 8, contendedMax: 8, perClientMax: 256, totalMax: 512 },
} as const;
type Kind = keyof typeof limitsByKind;
const kinds = Object.keys(limitsByKind) as Kind[];

/** A client counts as active for this long after its last call. */
const activeMs = 200;
/** Each millisecond of work adds this much debt, and time repays it. A client therefore gets a third of the time. */
const debtPerMs = 3;
/** A client may work while its debt is at most this, so short bursts are never delayed. */
const debtMsAllowed = 60;
/** A single slow step, which may have been caused by the machine, costs at most this much. */
const debtMsMax = 1000;
/** Sockets, disks and timers get a turn after this much work. */
const turnMs = 5;
/** An ordinary change has a few events. Each event of a larger one counts as this much work. */
const unchargedEventsMax = 32;
const eventMs = 1;
const sharesMax = 1024;

/** The state of one top-level client. */
interface Share {
  /** When its debt will have been repaid. */
  paidAtMs: number;
  readonly running: Record<Kind, number>;
  readonly waiting: Record<Kind, number>;
}

/** A call of a client. Its signal is only read after a wait, because creating one is expensive. */
export interface ScheduledCall {
  readonly client: ClientId;
  readonly context: { readonly signal: AbortSignal };
}

interface Waiter {
  readonly share: Share;
  /** Starts the call. It never throws. */
  readonly start: () => void;
  readonly refuse: () => void;
}

/** Returns the client for which a gateway asks. Calls without a principal are the cluster's own. */
export function clientOfPrincipal(principal: Principal | undefined): ClientId {
  const kind = principal?.kind;
  if (kind?.case === "account") return accountClient(kind.value.userId);
  if (kind?.case !== "link") return systemClient;
  return (kind.value.client as ClientId) || linkClient(0, kind.value.linkId, undefined);
}

/**
 * Divides a master's time and its slots for commands and long queries between clients (ADR 77). It measures how long each
 * synchronous piece of work takes. While other clients are active, a client that has used more than its share waits. A
 * client that is alone only yields to the event loop, and the cluster's own calls are not charged.
 */
export class ClientScheduler {
  readonly #clock: Clock;
  readonly #timers: Pick<Timers, "after">;
  readonly #system = newShare();
  readonly #shares = new Map<string, Share>();
  readonly #running: Record<Kind, number> = { step: 0, command: 0, longQuery: 0 };
  readonly #waiting: Readonly<Record<Kind, FairQueue<Waiter>>> = {
    step: new FairQueue(limitsByKind.step),
    command: new FairQueue(limitsByKind.command),
    longQuery: new FairQueue(limitsByKind.longQuery),
  };
  /** The client that was active last, and when any other client was. */
  readonly #activity = { share: this.#system, atMs: -Infinity, otherAtMs: -Infinity };
  #wakeUp: { readonly atMs: number; readonly timer: Timer } | undefined;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Pick<Timers, "after"> }) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /**
   * Runs `work` when it is the client's turn, which is usually immediately. Only its synchronous part is charged. Errors:
   * those of `work`; `tooBusy` if too many calls are waiting; `cancelled` if the caller gave up while it waited.
   */
  run<T>(kind: Kind, { client, context }: ScheduledCall, work: () => T | Promise<T>): T | Promise<T> {
    const nowMs = this.#clock.monotonicMs();
    const share = this.#shareOf(client, nowMs);
    this.#noteActivity(share, nowMs);
    if (share.waiting[kind] === 0 && this.#waitMsOf(kind, share, nowMs) === undefined)
      return this.#start(kind, share, work);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const start = (): void => {
      try {
        if (context.signal.aborted)
          throw new HoldfastError("cancelled", "The request was cancelled before it started.");
        resolve(this.#start(kind, share, work));
      } catch (error) {
        reject(error);
      }
    };
    share.waiting[kind]++;
    const dropped = this.#waiting[kind].push(client, { share, start, refuse: () => reject(tooBusy()) });
    if (dropped !== undefined) {
      dropped.share.waiting[kind]--;
      dropped.refuse();
    }
    this.#wakeAfter(this.#waitMsOf(kind, share, nowMs) ?? 0);
    return promise;
  }

  /**
   * Charges a client for the work that a large command causes after its decision, which can't be measured here: every
   * master applies its events, and the indexes, the recovery records and all gateways follow them.
   */
  chargeForEvents(client: ClientId, eventCount: number): void {
    if (eventCount <= unchargedEventsMax) return;
    const nowMs = this.#clock.monotonicMs();
    this.#addDebt(this.#shareOf(client, nowMs), { fromMs: nowMs, workMs: eventCount * eventMs });
  }

  #start<T>(kind: Kind, share: Share, work: () => T | Promise<T>): T | Promise<T> {
    const startedAtMs = this.#clock.monotonicMs();
    try {
      return kind === "step" ? work() : this.#hold(kind, share, work);
    } finally {
      const nowMs = this.#clock.monotonicMs();
      this.#addDebt(share, { fromMs: startedAtMs, workMs: nowMs - startedAtMs });
      this.#noteActivity(share, nowMs);
    }
  }

  #addDebt(share: Share, { fromMs, workMs }: { readonly fromMs: number; readonly workMs: number }): void {
    const paidAtMs = Math.max(share.paidAtMs, fromMs) + debtPerMs * workMs;
    if (share !== this.#system) share.paidAtMs = Math.min(paidAtMs, this.#clock.monotonicMs() + debtMsMax);
  }

  async #hold<T>(kind: Kind, share: Share, work: () => T | Promise<T>): Promise<T> {
    this.#running[kind]++;
    share.running[kind]++;
    try {
      return await work();
    } finally {
      this.#running[kind]--;
      share.running[kind]--;
      if (this.#waiting[kind].size > 0) this.#startWaiting();
    }
  }

  /**
   * Returns how long the client must wait: undefined if it may start now, and Infinity if running work must end first.
   */
  #waitMsOf(kind: Kind, share: Share, nowMs: number): number | undefined {
    const { runningMax, aloneMax, contendedMax } = limitsByKind[kind];
    if (this.#running[kind] >= runningMax) return Infinity;
    if (share === this.#system) return undefined;
    const isContended = this.#isContended(share, nowMs);
    if (share.running[kind] >= (isContended ? contendedMax : aloneMax)) return Infinity;
    const excessMs = share.paidAtMs - nowMs - debtMsAllowed;
    if (excessMs <= 0) return undefined;
    return isContended ? Math.min(Math.ceil(excessMs), activeMs) : 0;
  }

  /** Starts waiting calls in round-robin order, for at most one turn. */
  #startWaiting(): void {
    const endMs = this.#clock.monotonicMs() + turnMs;
    for (let hasStarted = true; hasStarted;) {
      if (this.#clock.monotonicMs() > endMs) return this.#wakeAfter(0);
      hasStarted = false;
      for (const kind of kinds) {
        const next = this.#waiting[kind].shift(({ share }) => {
          const waitMs = this.#waitMsOf(kind, share, this.#clock.monotonicMs());
          if (waitMs !== undefined) this.#wakeAfter(waitMs);
          return waitMs === undefined;
        });
        if (next === undefined) continue;
        next.share.waiting[kind]--;
        next.start();
        hasStarted = true;
      }
    }
  }

  #wakeAfter(waitMs: number): void {
    const atMs = this.#clock.monotonicMs() + waitMs;
    if (atMs >= (this.#wakeUp?.atMs ?? Infinity)) return;
    this.#wakeUp?.timer.cancel();
    const timer = this.#timers.after(waitMs, () => {
      this.#wakeUp = undefined;
      // A client that is alone has delayed nobody, so enough of its debt is forgiven for another turn.
      const nowMs = this.#clock.monotonicMs();
      const forgivenMs = nowMs + debtMsAllowed - (debtPerMs - 1) * turnMs;
      for (const share of this.#shares.values())
        if (!this.#isContended(share, nowMs)) share.paidAtMs = Math.min(share.paidAtMs, forgivenMs);
      this.#startWaiting();
    });
    this.#wakeUp = { atMs, timer };
  }

  #noteActivity(share: Share, nowMs: number): void {
    if (share === this.#system) return;
    const activity = this.#activity;
    if (activity.share !== share) activity.otherAtMs = activity.atMs;
    activity.share = share;
    activity.atMs = nowMs;
  }

  #isContended(share: Share, nowMs: number): boolean {
    const activity = this.#activity;
    return nowMs - (activity.share === share ? activity.otherAtMs : activity.atMs) < activeMs;
  }

  #shareOf(client: ClientId, nowMs: number): Share {
    if (client === systemClient) return this.#system;
    const name = topLevelOf(client);
    const known = this.#shares.get(name);
    if (known !== undefined) return known;
    if (this.#shares.size >= sharesMax)
      for (const [other, { paidAtMs, running, waiting }] of this.#shares)
        if (paidAtMs <= nowMs && kinds.every((kind) => running[kind] + waiting[kind] === 0)) this.#shares.delete(other);
    const share = newShare();
    this.#shares.set(name, share);
    return share;
  }
}

function newShare(): Share {
  const counts = () => ({ step: 0, command: 0, longQuery: 0 });
  return { paidAtMs: -Infinity, running: counts(), waiting: counts() };
}

function tooBusy(): HoldfastError {
  return new HoldfastError(
    "tooBusy",
    "Too many requests are waiting for the leader. Nothing was changed. Send fewer requests at a time, and retry in a moment.",
  );
}
