/** What the scheduler needs to know about a part of the soak. */
export interface ScheduledPart {
  readonly name: string;
  /**
   * A `computing` part keeps one core busy, and does not depend on timing. A `waiting` part runs real processes, and
   * spends much of its time waiting for them. An `exclusive` part checks latency or resource use, so it runs alone.
   */
  readonly kind: "computing" | "waiting" | "exclusive";
  /** The expected duration. It only determines the order. */
  readonly minutes: number;
  /** The part that builds something for this part, and must pass first. */
  readonly needs?: string;
}

export interface SoakProgress<Part extends ScheduledPart> {
  readonly pending: readonly Part[];
  readonly running: readonly Part[];
  /** The names of the parts that have passed. */
  readonly passed: readonly string[];
}

/** The number of parts of each kind that may run at the same time. */
export type Slots = Readonly<Record<"computing" | "waiting", number>>;

/** Returns a machine's slots. Without network namespaces, parts with real processes would disturb each other. */
export function slotsFor(coreCount: number, hasNamespaces: boolean): Slots {
  return { computing: Math.ceil(coreCount / 2), waiting: hasNamespaces ? Math.min(coreCount + 1, 8) : 1 };
}

/**
 * Returns the part to start now, or undefined if none can start until a running part ends. Builds come first. The longest
 * parts follow, so that the short ones fill the gaps at the end, and the exclusive parts come last.
 */
export function chooseNextPart<Part extends ScheduledPart>(
  { pending, running, passed }: SoakProgress<Part>,
  slots: Slots,
): Part | undefined {
  const countRunning = (kind: ScheduledPart["kind"]): number => running.filter((part) => part.kind === kind).length;
  if (countRunning("exclusive") > 0) return undefined;
  const isBuild = ({ name }: Part): boolean => pending.some(({ needs }) => needs === name);
  const ready = pending
    .filter(({ needs }) => needs === undefined || passed.includes(needs))
    .sort((left, right) => Number(isBuild(right)) - Number(isBuild(left)) || right.minutes - left.minutes);
  const fitting = ready.find(({ kind }) => kind !== "exclusive" && countRunning(kind) < slots[kind]);
  return fitting ?? (running.length === 0 ? ready[0] : undefined);
}

/** The record of a part that has passed. */
export interface Pass {
  readonly name: string;
  /** The commit, followed by a hash of any uncommitted changes. */
  readonly revision: string;
  readonly seed: number;
  /** The time that the part was given, if it ran for a share of the soak. */
  readonly shareMinutes?: number | undefined;
  readonly tookSeconds: number;
  /** The cases that a part with seeds reached, such as "812 seeds". */
  readonly reached?: string | undefined;
}

/**
 * Returns an earlier pass that makes it unnecessary to run a part again. The pass must have tested the same revision for
 * at least as long, and with the same seed if a seed is wanted.
 */
export function findPass(
  passes: readonly Pass[],
  wanted: Pick<Pass, "name" | "revision" | "shareMinutes"> & { readonly seed?: number | undefined },
): Pass | undefined {
  return passes.find(
    ({ name, revision, seed, shareMinutes = 0 }) =>
      name === wanted.name &&
      revision === wanted.revision &&
      seed === (wanted.seed ?? seed) &&
      shareMinutes >= (wanted.shareMinutes ?? 0),
  );
}
