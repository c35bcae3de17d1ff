import type { Clock } from "@holdfast/runtime";

/** A machine that copies chunks reports every two seconds. Another machine may take over after this much silence. */
const silenceMsMax = 30_000;

/** The last report of a machine that copies chunks back from an off-site snapshot. */
export interface CopierReport {
  readonly machineName: string;
  /** The recent speed, or 0 if it is unknown. */
  readonly bytesPerSecond: number;
  /** Why the machine cannot continue, or an empty string. */
  readonly trouble: string;
}

/**
 * Remembers which machine is copying the chunks of a restore. This only avoids duplicate downloads: it is harmless if
 * two machines copy at the same time, as they may after an election.
 */
export class RestoreObserver {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #last: { readonly report: CopierReport; readonly atMs: number } | undefined;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Records a report, unless another machine is copying and has no trouble. */
  note(report: CopierReport): void {
    if (report.machineName === "") return;
    const current = this.copier();
    const isReplaced = current !== undefined && current.trouble !== "" && report.trouble === "";
    if (current === undefined || current.machineName === report.machineName || isReplaced)
      this.#last = { report, atMs: this.#clock.monotonicMs() };
  }

  /** Returns the report of the machine that is copying, or undefined if no machine has reported recently. */
  copier(): CopierReport | undefined {
    const last = this.#last;
    return last !== undefined && this.#clock.monotonicMs() - last.atMs <= silenceMsMax ? last.report : undefined;
  }
}
