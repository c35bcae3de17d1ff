import type { MachineCondition, StoredBackupKey } from "@holdfast/proto/machines/v1/machines";
import type { Clock } from "@holdfast/runtime";

/** A machine counts as offline if it has not reported for this long. Supervisors report every second. */
const awayAfterMs = 10_000;

/** Whether a machine is reporting to the leader. Users see "away" as offline. */
export type MachineLiveness = "live" | "away" | "unknown";

interface Report {
  readonly atMs: number;
  readonly condition: MachineCondition | undefined;
  readonly backupKey: StoredBackupKey | undefined;
}

/** Keeps the last report that each machine has sent to this leader. */
export class MachineObserver {
  readonly #clock: Clock;
  readonly #reports = new Map<number, Report>();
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
  note(machineId: number, condition: MachineCondition | undefined, backupKey?: StoredBackupKey): void {
    this.#reports.set(machineId, { atMs: this.#clock.monotonicMs(), condition, backupKey });
  }

  /** Returns the private backup key for a public key, if the last report of any machine contained it. */
  backupIdentityOf(recipient: string): string | undefined {
    return [...this.#reports.values()].find(({ backupKey }) => backupKey?.recipient === recipient)?.backupKey?.identity;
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
