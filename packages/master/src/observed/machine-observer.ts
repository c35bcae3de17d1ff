import type { MachineCondition, StoredBackupKey } from "@holdfast/proto/machines/v1/machines";
import type { Clock } from "@holdfast/runtime";

/** A machine counts as offline if it has not reported for this long. Supervisors report every second, unless they rest. */
const awayAfterMs = 10_000;

/** Whether a machine is reporting to the leader. Users see "away" as offline. */
export type MachineLiveness = "live" | "away" | "unknown";

interface Report {
  /** The monotonic time from which silence counts. It is the time of the report, or the end of the rest after it. */
  silentSinceMs: number;
  hasRested: boolean;
  readonly condition: MachineCondition | undefined;
  readonly backupKey: StoredBackupKey | undefined;
}

/** Keeps the last report that each machine has sent to this leader. */
export class MachineObserver {
  /** Whether a machine has nodes, and all of them are offline. Such a machine must report to show that it is running. */
  readonly areNodesDown: (machineId: number) => boolean;
  readonly #clock: Clock;
  readonly #reports = new Map<number, Report>();
  #sinceMs = 0;

  constructor(clock: Clock, areNodesDown: (machineId: number) => boolean = () => false) {
    this.#clock = clock;
    this.areNodesDown = areNodesDown;
  }

  /** Forgets all earlier reports. Call this when this master becomes the leader. */
  restart(): void {
    this.#reports.clear();
    this.#sinceMs = this.#clock.monotonicMs();
  }

  /** Records a report that has just arrived. */
  note(machineId: number, condition: MachineCondition | undefined, backupKey?: StoredBackupKey): void {
    this.#reports.set(machineId, { silentSinceMs: this.#clock.monotonicMs(), hasRested: false, condition, backupKey });
  }

  /** Records that a machine rests until a monotonic time. Call it again with the present time if the rest ends early. */
  noteRest(machineId: number, untilMs: number): void {
    const report = this.#reports.get(machineId);
    if (report !== undefined) Object.assign(report, { silentSinceMs: untilMs, hasRested: true });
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
    if (this.#clock.monotonicMs() - (report?.silentSinceMs ?? this.#sinceMs) > awayAfterMs) return "away";
    if (report?.hasRested === true && this.areNodesDown(machineId)) return "away";
    return report === undefined ? "unknown" : "live";
  }
}
