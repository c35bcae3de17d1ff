import type { Backlog, Step } from "./search-index.ts";

/** An owner with a new file ("a fresh owner") has priority for this long, starting when they are first served. */
const freshMs = 5000;
/**
 * The length of one turn for owners without priority. Turns are long, because switching owners restarts the worker
 * process. This is also how long an owner with a remaining backlog must wait to regain priority, so that constant
 * uploads do not starve the other owners.
 */
const turnMs = 20_000;

/** Tracks each owner's remaining work, and chooses the owner to serve next. All times are Unix times in ms. */
export class Backlogs {
  /** When each step is due, by owner, in the order of the owners' turns. Owners without work have no entry. */
  readonly #dueAtMs = new Map<number, Backlog["dueAtMs"]>();
  /** When each fresh owner's priority ends, least recently served first. */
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

  /** The number of owners who have files that wait for one of these steps. */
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
   * Returns Infinity if the step cannot run. An owner's scans and retries wait until the step "text" is no longer due
   * for that owner.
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
