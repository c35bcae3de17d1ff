import type { Term } from "../core/types.ts";

/** What the other nodes of its process can do with a node. */
export interface ColocatedMember {
  /** As of its last turn; undefined before the first. */
  readonly term: Term | undefined;
  /** Stops its ticks. It calls `wakeAll` as soon as anything happens to it. */
  quiesce(wakeAll: () => void): void;
  wake(): void;
}

/**
 * The nodes that run in one process. None of them can fail without the others being told. So if they are a whole group
 * with nothing to do, they need neither heartbeats nor timeouts, and their time stops until one of them has work or ends.
 * Their leader also needs no messages to learn that it still leads: it looks at their terms.
 */
export class ColocatedMembers {
  /** By folder id. */
  readonly #members = new Map<string, ColocatedMember>();

  add(incarnation: string, member: ColocatedMember): void {
    this.#members.set(incarnation, member);
  }

  remove(incarnation: string): void {
    this.#members.delete(incarnation);
  }

  /** Undefined if no member with this folder id runs here. */
  termOf(incarnation: string): Term | undefined {
    return this.#members.get(incarnation)?.term;
  }

  /** Stops the time of the members with these folder ids, if all of them are here. */
  quiesce(incarnations: readonly string[]): void {
    const group = incarnations.flatMap((incarnation) => this.#members.get(incarnation) ?? []);
    if (group.length < incarnations.length) return;
    const wakeAll = (): void => {
      for (const member of group) member.wake();
    };
    for (const member of group) member.quiesce(wakeAll);
  }
}
