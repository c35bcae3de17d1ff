import type { MachineCondition } from "@holdfast/proto/machines/v1/machines";
import type { Clock } from "@holdfast/runtime";

/** Supervisors report every second. */
const awayAfterMs = 10_000;

/** The last report of each machine to this leader. */
export class MachineObserver {
  readonly #clock: Clock;
  readonly #reports = new Map<number, { readonly atMs: number; readonly condition: MachineCondition | undefined }>();
  #sinceMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it when leadership begins. */
  restart(): void {
    this.#reports.clear();
    this.#sinceMs = this.#clock.monotonicMs();
  }

  note(machineId: number, condition: MachineCondition | undefined): void {
    this.#reports.set(machineId, { atMs: this.#clock.monotonicMs(), condition });
  }

  conditionOf(machineId: number): MachineCondition | undefined {
    return this.#reports.get(machineId)?.condition;
  }

  livenessOf(machineId: number): "live" | "away" | "unknown" {
    const report = this.#reports.get(machineId);
    if (this.#clock.monotonicMs() - (report?.atMs ?? this.#sinceMs) > awayAfterMs) return "away";
    return report === undefined ? "unknown" : "live";
  }
}
