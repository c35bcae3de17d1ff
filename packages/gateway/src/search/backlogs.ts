import type { Backlog, Step } from "./search-index.ts";

/** An owner with a new file has priority ("is fresh") for this long, counted from when they are first served. */
const freshMs = 5000;
/**
 * Without priority, an owner's turn lasts this long, because switching owners restarts the worker process. An owner who
 * still has a backlog cannot regain priority for the same time, so that constant uploads do not starve the others.
 */
const turnMs = 20_000;

/** Tracks each owner's remaining work, and chooses whose files are read next. All times are Unix times in ms. */
export class Backlogs {
  /** When each step is due, by owner, in the order of the owners' turns. Owners without work have no entry. */
  readonly #dueAtMs = new Map<number, Backlog["dueAtMs"]>();
  /** When each owner's priority ends, least recently served first. It is Infinity until the owner is first served. */
  readonly #freshUntilMs = new Map<number, number>();
  readonly #isPaused: (ownerId: number) => boolean;
  #turnEndMs = 0;

  /** Nothing is due for an owner who `isPaused`. */
  constructor(isPaused: (ownerId: number) => boolean = () => false) {
    this.#isPaused = isPaused;
  }

  set(ownerId: number, dueAtMs: Backlog["dueAtMs"]): void {
    if (Object.keys(dueAtMs).length === 0) this.#dueAtMs.delete(ownerId);
    else this.#dueAtMs.set(ownerId, dueAtMs);
  }

  /** Gives priority to an owner who has a new file. */
  markFresh(ownerId: number): void {
    if (!this.#freshUntilMs.has(ownerId) || !this.has(ownerId, "text")) this.#freshUntilMs.set(ownerId, Infinity);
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

  /** Chooses the owner for whom a step runs now, and advances the turns. Returns undefined if it is due for nobody. */
  next(step: Step, nowMs: number): number | undefined {
    const isDue = (ownerId: number) => this.#dueAtMsOf(ownerId, step, nowMs) <= nowMs;
    for (const [ownerId, untilMs] of this.#freshUntilMs)
      if (untilMs + turnMs < nowMs) this.#freshUntilMs.delete(ownerId);
    const [freshId] = [...this.#freshUntilMs].find(([id, untilMs]) => untilMs >= nowMs && isDue(id)) ?? [];
    if (freshId !== undefined) {
      if (this.#freshUntilMs.get(freshId) === Infinity) this.#freshUntilMs.set(freshId, nowMs + freshMs);
      return moveToEnd(this.#freshUntilMs, freshId);
    }
    const ownerId = [...this.#dueAtMs.keys()].find(isDue);
    if (ownerId === undefined || nowMs < this.#turnEndMs) return ownerId;
    this.#turnEndMs = nowMs + turnMs;
    return moveToEnd(this.#dueAtMs, ownerId);
  }

  /** An owner's scans and retries wait until none of the same owner's texts is due. */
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
