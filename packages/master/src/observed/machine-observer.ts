import type { MachineCondition } from "@holdfast/proto/machines/v1/machines";
import type { Clock } from "@holdfast/runtime";

/** A machine counts as offline if it has not reported for this long. Supervisors report every second. */
const awayAfterMs = 10_000;

/** Whether a machine is reporting to the leader. Users see "away" as offline. */
export type MachineLiveness = "live" | "away" | "unknown";

/** Keeps the last report that each machine has sent to this leader. */
export class MachineObserver {
  readonly #clock: Clock;
  readonly #reports = new Map<number, { readonly atMs: number; readonly condition: MachineCondition | undefined }>();
  #sinceMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Forgets all earlier reports. Call this when this master becomes the leader. */
  restart(): void {
    this.#reports.clear();
    this.#sinceMs = this.#clock.monotonicMs();
  }

  /** Records a report that has just arrived. */
  note(machineId: number, condition: MachineCondition | undefined): void {
    this.#reports.set(machineId, { atMs: this.#clock.monotonicMs(), condition });
  }

  conditionOf(machineId: number): MachineCondition | undefined {
    return this.#reports.get(machineId)?.condition;
  }

  /** A machine is "unknown" while a new leader is still waiting for its first report. */
  livenessOf(machineId: number): MachineLiveness {
    const report = this.#reports.get(machineId);
    if (this.#clock.monotonicMs() - (report?.atMs ?? this.#sinceMs) > awayAfterMs) return "away";
    return report === undefined ? "unknown" : "live";
  }
}
