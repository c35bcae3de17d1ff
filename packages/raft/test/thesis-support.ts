import type { Config } from "../src/core/config.ts";
import type { Entry } from "../src/core/log/entries.ts";
import type { LogIndex, PeerId, Term } from "../src/core/types.ts";
import type { TestCluster } from "../src/testing/cluster.ts";
import type { TestNode } from "../src/testing/test-node.ts";

/** Elections without pre-vote, as in chapter 3. */
export const withoutPreVote = (base: Config): Config => ({ ...base, switches: { ...base.switches, preVote: false } });

/** The applied texts. */
export function texts(node: TestNode): string[] {
  return node.applied.flatMap(({ payload }) =>
    payload.kind === "application" ? [String.fromCharCode(...payload.data)] : [],
  );
}

/** An empty entry. */
export function entry(term: number, index: number): Entry {
  return { term: term as Term, index: index as LogIndex, payload: { kind: "empty" } };
}

/** Writes a log to a node's disk and restarts the node. */
export function giveLog(node: TestNode, terms: readonly number[], hardTerm: number): void {
  node.crash();
  node.disk.entries = terms.map((term, place) => entry(term, place + 1));
  node.disk.hardState = { term: hardTerm as Term, vote: 0 as PeerId, commit: 0 as LogIndex };
  node.start();
}

/** Terms of the log entries on the disk. */
export function termsOf(node: TestNode): number[] {
  return node.disk.entries.map(({ term }) => term);
}

/** Cuts these members off from the others, but not from each other. */
export function isolate(cluster: TestCluster, ...ids: number[]): void {
  const isInside = (id: number): boolean => ids.includes(id);
  cluster.isOpen = (message) => isInside(message.from) === isInside(message.to);
}

/** Restores all connections. */
export function heal(cluster: TestCluster): void {
  cluster.isOpen = () => true;
}
