import { promisesKeptMs } from "../../src/node/membership/promises.ts";
import type { VoprMember } from "./vopr-member.ts";

/**
 * A period that a crashed member may have forgotten, because everything it learnt during that period was held only in
 * memory.
 */
interface ForgottenSpan {
  readonly witness: VoprMember;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Observations about a member. */
interface Seen {
  /** Undefined while it is down. */
  process: VoprMember["process"];
  /**
   * The member's position (its term and last index), the time when it reached that position, and the time when the
   * position first changed after the backup.
   */
  position: string;
  changedMs: number;
  changedSinceBackupMs: number | undefined;
  /** The time since which the member's disk has worked without interruption. */
  wellSinceMs: number;
  /** Everything that it was told before this time is on its disk. */
  settledMs: number;
}

/** Tolerance for delayed flushes: a sync takes time, and members are checked only every 5 ms. */
const slackMs = 50;

/**
 * Decides whether another member could notice that a member's disk has lost data. The other members remember each
 * acknowledgement, and store it at most `promisesKeptMs` later (DESIGN.md, "Detecting a member that lost data"). If the
 * only witness crashed before storing the acknowledgement, it may know no more than the damaged disk does. In that case
 * more than a minority has failed (VOPR seed 4781), so the test must not inject the fault.
 */
export class WitnessWatch {
  readonly #seen = new Map<VoprMember, Seen>();
  readonly #forgotten: ForgottenSpan[] = [];

  /** Records that a member is paused, or that its disk is slow or stalled, until `untilMs`. */
  unwell(member: VoprMember, untilMs: number): void {
    const seen = this.#seen.get(member);
    if (seen !== undefined) seen.wellSinceMs = Math.max(seen.wellSinceMs, untilMs);
  }

  /** Updates the observations. Call it every few ms. */
  look(members: readonly VoprMember[], nowMs: number): void {
    for (const member of members) {
      const process = member.node === undefined ? undefined : member.process;
      const seen = this.#seen.get(member) ?? start(nowMs);
      this.#seen.set(member, seen);
      if (seen.process !== process) {
        if (seen.process !== undefined)
          this.#forgotten.push({ witness: member, fromMs: seen.settledMs, toMs: nowMs + slackMs });
        Object.assign(seen, { process, wellSinceMs: nowMs, settledMs: nowMs });
      }
      const keptMs = promisesKeptMs / member.machine.clockRate + slackMs;
      if (nowMs - seen.wellSinceMs >= keptMs) seen.settledMs = nowMs - keptMs;
      const status = member.node?.status();
      if (status === undefined) continue;
      const position = `${status.term}/${status.lastIndex}`;
      if (position === seen.position) continue;
      seen.changedSinceBackupMs ??= nowMs;
      Object.assign(seen, { position, changedMs: nowMs });
    }
  }

  /** Call it when all disks were copied for a backup. */
  backedUp(): void {
    for (const seen of this.#seen.values()) seen.changedSinceBackupMs = undefined;
  }

  /**
   * Returns true if it is possible that no other member remembers this member's writes. `what` selects either all
   * writes since the backup or only the most recent writes.
   */
  isUnwitnessed(member: VoprMember, what: "sinceBackup" | "atTheEnd"): boolean {
    const { changedMs, changedSinceBackupMs = changedMs } = this.#seen.get(member) ?? start(0);
    const firstMs = what === "sinceBackup" ? changedSinceBackupMs : changedMs;
    return this.#forgotten.some(
      ({ witness, fromMs, toMs }) => witness !== member && fromMs <= firstMs && changedMs <= toMs,
    );
  }
}

function start(nowMs: number): Seen {
  return {
    process: undefined,
    position: "",
    changedMs: nowMs,
    changedSinceBackupMs: undefined,
    wellSinceMs: nowMs,
    settledMs: nowMs,
  };
}
