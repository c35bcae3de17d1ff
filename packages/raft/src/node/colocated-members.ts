/** A node whose time can be stopped. */
export interface PausableMember {
  /** Stops its ticks. It calls `wakeAll` as soon as anything happens to it. */
  quiesce(wakeAll: () => void): void;
  wake(): void;
}

/**
 * The nodes that run in one process. None of them can fail without the others being told. So if they are a whole group
 * with nothing to do, they need neither heartbeats nor timeouts, and their time stops until one of them has work or ends.
 */
export class ColocatedMembers {
  /** By folder id. */
  readonly #members = new Map<string, PausableMember>();

  add(incarnation: string, member: PausableMember): void {
    this.#members.set(incarnation, member);
  }

  remove(incarnation: string): void {
    this.#members.delete(incarnation);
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
