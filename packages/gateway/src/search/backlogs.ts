import type { Backlog, Step } from "./search-index.ts";

/**
 * An owner who has a new file is called "fresh". A fresh owner has priority for this long after indexing of their files
 * begins.
 */
const freshMs = 5000;
/**
 * The length of one turn for owners without priority. Turns are long, because switching owners restarts the worker
 * process. An owner who still has unindexed files must also wait this long to regain priority, so that constant uploads
 * do not starve the other owners.
 */
const turnMs = 20_000;

/** Tracks each owner's remaining work, and chooses the owner to serve next. All times are Unix times in ms. */
export class Backlogs {
  /** The times at which each owner's steps are due. The map is ordered by turn, and omits owners who have no work. */
  readonly #dueAtMs = new Map<number, Backlog["dueAtMs"]>();
  /** The time at which each fresh owner's priority ends. The owner who has waited longest comes first. */
  readonly #freshUntilMs = new Map<number, number | "notServedYet">();
  readonly #isPaused: (ownerId: number) => boolean;
  #turnEndMs = 0;

  /** No work is due for an owner while `isPaused` returns true for that owner. */
  constructor(isPaused: (ownerId: number) => boolean = () => false) {
    this.#isPaused = isPaused;
  }

  set(ownerId: number, dueAtMs: Backlog["dueAtMs"]): void {
    if (Object.keys(dueAtMs).length === 0) this.#dueAtMs.delete(ownerId);
    else this.#dueAtMs.set(ownerId, dueAtMs);
  }

  /** Gives priority to an owner who has a new file. */
  markFresh(ownerId: number): void {
    const mayRegainPriority = !this.#freshUntilMs.has(ownerId) || !this.has(ownerId, "text");
    if (mayRegainPriority) this.#freshUntilMs.set(ownerId, "notServedYet");
  }

  has(ownerId: number, step: Step): boolean {
    return this.#dueAtMs.get(ownerId)?.[step] !== undefined;
  }

  /** Counts the owners who have files waiting for any of these steps. */
  count(...steps: readonly Step[]): number {
    return [...this.#dueAtMs.keys()].filter((ownerId) => steps.some((step) => this.has(ownerId, step))).length;
  }

  /** Returns the earliest time at which a step is due for any owner, or Infinity if it never is. */
  dueAtMs(step: Step, nowMs: number): number {
    return [...this.#dueAtMs.keys()].reduce((first, id) => Math.min(first, this.#dueAtMsOf(id, step, nowMs)), Infinity);
  }

  /**
   * Chooses the owner for whom a step runs next, and advances the rotation. Returns undefined if the step is not due
   * for any owner.
   */
  next(step: Step, nowMs: number): number | undefined {
    const isDue = (ownerId: number) => this.#dueAtMsOf(ownerId, step, nowMs) <= nowMs;
    return this.#nextFresh(isDue, nowMs) ?? this.#nextInTurn(isDue, nowMs);
  }

  /** Chooses the next owner among those with a new file. These owners are served in rotation, one batch each. */
  #nextFresh(isDue: (ownerId: number) => boolean, nowMs: number): number | undefined {
    for (const [ownerId, untilMs] of this.#freshUntilMs)
      if (untilMs !== "notServedYet" && untilMs + turnMs < nowMs) this.#freshUntilMs.delete(ownerId);
    for (const [ownerId, untilMs] of this.#freshUntilMs) {
      const hasPriority = untilMs === "notServedYet" || untilMs >= nowMs;
      if (!hasPriority || !isDue(ownerId)) continue;
      if (untilMs === "notServedYet") this.#freshUntilMs.set(ownerId, nowMs + freshMs);
      return moveToEnd(this.#freshUntilMs, ownerId);
    }
    return undefined;
  }

  /**
   * Serves the first owner with due work. When that owner's turn is over, they get one last batch and move to the back
   * of the queue.
   */
  #nextInTurn(isDue: (ownerId: number) => boolean, nowMs: number): number | undefined {
    const ownerId = [...this.#dueAtMs.keys()].find(isDue);
    if (ownerId === undefined || nowMs < this.#turnEndMs) return ownerId;
    this.#turnEndMs = nowMs + turnMs;
    return moveToEnd(this.#dueAtMs, ownerId);
  }

  /**
   * Returns the time at which an owner's step is due, or Infinity if the step cannot run. The "scan" and "retry" steps
   * cannot run while the same owner's "text" step is due.
   */
  #dueAtMsOf(ownerId: number, step: Step, nowMs: number): number {
    const { [step]: dueAtMs = Infinity, text = Infinity } = this.#dueAtMs.get(ownerId) ?? {};
    const isBehindText = (step === "scan" || step === "retry") && text <= nowMs;
    return isBehindText || this.#isPaused(ownerId) ? Infinity : dueAtMs;
  }
}

function moveToEnd<V>(map: Map<number, V>, key: number): number {
  const value = map.get(key) as V;
  map.delete(key);
  map.set(key, value);
  return key;
}
