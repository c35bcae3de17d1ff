import type { LocalNode } from "./local-node.ts";

/** The part of a run's history that the invariants need: the leader of each term, and all committed entries. */
export interface RunHistory {
  readonly key: string;
  /** The leader of each term, indexed by term. */
  readonly leaders: readonly (number | undefined)[];
  /** Names of the entries in log order. */
  readonly committed: readonly string[];
}

export const emptyHistory: RunHistory = { key: "|", leaders: [], committed: [] };

/** The history after a node has reached this state, or a description of the violated invariant. */
export function advanceHistory(history: RunHistory, node: LocalNode): RunHistory | string {
  const { view } = node;
  let { leaders, committed } = history;
  if (view.role === "leader") {
    const known = leaders[view.term];
    if (known !== undefined && known !== view.id)
      return `election safety: ${known} and ${view.id} lead term ${view.term}`;
    if (known === undefined) {
      const more = [...leaders];
      more[view.term] = view.id;
      leaders = more;
    }
  }
  const own = node.log.slice(0, view.commitIndex);
  const shared = Math.min(own.length, committed.length);
  for (let place = 0; place < shared; place++) {
    if (own[place] === committed[place]) continue;
    return `state machine safety: ${view.id} commits ${own[place]} where ${committed[place]} was committed`;
  }
  if (own.length > committed.length) committed = own;
  if (leaders === history.leaders && committed === history.committed) return history;
  return { key: `${leaders.join()}|${committed.join()}`, leaders, committed };
}

/** Checks Log Matching (§3.5): if two logs share an entry, they must be identical before it. */
export function areMatching(left: LocalNode, right: LocalNode): boolean {
  let mustAgree = false;
  for (let place = Math.min(left.log.length, right.log.length) - 1; place >= 0; place--) {
    const isSame = left.log[place] === right.log[place];
    if (mustAgree && !isSame) return false;
    if (isSame || left.terms[place] === right.terms[place]) mustAgree = true;
    if (mustAgree && !isSame) return false;
  }
  return true;
}

/** Whether the committed entries are on the disks of a majority. */
export function isOnMajority(nodes: readonly LocalNode[], committed: readonly string[]): boolean {
  const having = nodes.filter((node) => committed.every((name, place) => node.durableLog[place] === name));
  return having.length * 2 > nodes.length;
}
