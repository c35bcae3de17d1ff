import type { ActiveCopy } from "../replication/copy-command.ts";

/** When and how fast replicas are made and removed. */
export interface RepairLimits {
  /** A chunk with two or more replicas left is short for so long before it is copied: a restart causes no copying. */
  readonly delayMs: number;
  /** A chunk has too many replicas for so long before one is marked for removal. */
  readonly extraGraceMs: number;
  /** Replicas that one node fetches at once. */
  readonly inPerTargetMax: number;
  /** Replicas that one node gives at once. */
  readonly outPerSourceMax: number;
  /** Commands that are out for each of those, so that a node is never idle between two checks. */
  readonly commandsPerPullMax: number;
  /** A command that was not answered is sent again. */
  readonly resendAfterMs: number;
  /** A replica that was not confirmed goes to another node. */
  readonly giveUpAfterMs: number;
  /** This share of the nodes gone together is a fault of something else: nothing is copied. */
  readonly vanishedShareMax: number;
  /** Nodes that go down within this time count as having vanished together. */
  readonly vanishedWindowMs: number;
}

/** Number of copy commands in progress for each node, as target and as source. */
export class CopyLoads {
  readonly #limits: RepairLimits;
  readonly #taken = new Map<number, number>();
  readonly #given = new Map<number, number>();

  constructor(active: readonly ActiveCopy[], limits: RepairLimits) {
    this.#limits = limits;
    for (const { sourceId, targetId } of active) this.note(sourceId, targetId);
  }

  /** Commands that name the node as their first source. */
  givenBy(nodeId: number): number {
    return this.#given.get(nodeId) ?? 0;
  }

  mayGive(nodeId: number): boolean {
    return this.givenBy(nodeId) < this.#limits.outPerSourceMax * this.#limits.commandsPerPullMax;
  }

  mayTake(nodeId: number): boolean {
    return (this.#taken.get(nodeId) ?? 0) < this.#limits.inPerTargetMax * this.#limits.commandsPerPullMax;
  }

  /** Counts a new command. */
  note(sourceId: number, targetId: number): void {
    this.#given.set(sourceId, this.givenBy(sourceId) + 1);
    this.#taken.set(targetId, (this.#taken.get(targetId) ?? 0) + 1);
  }
}
