import type { MessageInitShape } from "@bufbuild/protobuf";
import { minuteMs } from "@holdfast/base";
import type { CrashSchema } from "@holdfast/proto/machines/v1/machines";

/**
 * If a process keeps crashing, only its first `singleCrashesMax` crashes in a period are reported individually. The
 * remaining crashes are reported together when the period ends.
 */
const loop = { singleCrashesMax: 3, periodMs: 10 * minuteMs };
/** The maximum number of crashes that wait to be reported. The oldest crashes are dropped first. */
const waitingMax = 32;
/** Reasons are truncated, because the size of a report is limited. */
const reasonLengthMax = 200;

/** Describes a process that ended unexpectedly. */
export interface Crash {
  /** The name of the process, such as "node-2". */
  readonly name: string;
  readonly reason: string;
  readonly isRestarted: boolean;
}

/**
 * Describes a crash of the supervisor's process, including the roles that ran in it. Such a crash is reported after the
 * next start.
 */
export function wholeCrash(reason = "it was killed, it failed, or its machine went down"): Crash {
  return { name: "Holdfast", reason, isRestarted: true };
}

interface Period {
  readonly beganAtMs: number;
  readonly count: number;
  readonly last: Crash;
  readonly lastAtMs: number;
}

/** The crashes of this machine's processes that the leader has not confirmed yet. Times are monotonic, in ms. */
export class Crashes {
  readonly #periods = new Map<string, Period>();
  #waiting: readonly (Crash & { readonly id: number; readonly count: number; readonly atMs: number })[] = [];
  #nextId: number;

  /**
   * `firstId` must be higher than all crash ids from earlier runs of the supervisor. The current time is a suitable
   * value.
   */
  constructor(firstId: number) {
    this.#nextId = firstId;
  }

  note(crash: Crash, nowMs: number): void {
    this.#endPeriods(nowMs);
    const { beganAtMs = nowMs, count = 0 } = this.#periods.get(crash.name) ?? {};
    this.#periods.set(crash.name, { beganAtMs, count: count + 1, last: crash, lastAtMs: nowMs });
    if (count < loop.singleCrashesMax) this.#add(crash, 1, nowMs);
  }

  /**
   * Returns the crashes for the next report, oldest first. Call `confirm` once the leader has responded to that report.
   */
  unreported(nowMs: number): { readonly crashes: MessageInitShape<typeof CrashSchema>[]; confirm(): void } {
    this.#endPeriods(nowMs);
    const sent = this.#waiting;
    return {
      crashes: sent.map(({ id, atMs, ...crash }) => ({
        ...crash,
        crashId: BigInt(id),
        ageMs: BigInt(Math.round(nowMs - atMs)),
      })),
      confirm: () => void (this.#waiting = this.#waiting.filter((crash) => !sent.includes(crash))),
    };
  }

  #endPeriods(nowMs: number): void {
    for (const [name, { beganAtMs, count, last, lastAtMs }] of this.#periods) {
      if (nowMs - beganAtMs < loop.periodMs) continue;
      this.#periods.delete(name);
      if (count > loop.singleCrashesMax) this.#add(last, count - loop.singleCrashesMax, lastAtMs);
    }
  }

  #add(crash: Crash, count: number, atMs: number): void {
    const reason = crash.reason.slice(0, reasonLengthMax);
    this.#waiting = [...this.#waiting, { ...crash, reason, count, atMs, id: this.#nextId++ }].slice(-waitingMax);
  }
}
