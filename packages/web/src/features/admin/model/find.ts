import { machinesWorstFirst, stateOf, type Snapshot, type State } from "./snapshot.ts";
import { stateNames } from "./state-words.ts";

/** A machine or node that the search found. */
export interface Found {
  readonly kind: "machine" | "node";
  readonly name: string;
  readonly state: State;
  /** The address and zone of the machine or node. */
  readonly detail: string;
}

const foundMax = 8;

/** Finds machines and nodes by name, address, MAC address, zone or state. Names that begin with the text come first. */
export function findInCluster(snapshot: Snapshot, text: string): readonly Found[] {
  const wanted = text.trim().toLowerCase();
  const has = (...texts: readonly string[]) => texts.some((each) => each.toLowerCase().includes(wanted));
  const detailOf = (address: string, zone: string) => [address, zone].filter((part) => part !== "").join(", ");
  const machines = machinesWorstFirst(snapshot).flatMap((machine): Found[] => {
    const { name, host, zone } = machine;
    const state = stateOf(snapshot, machine);
    return has(name, host, zone, stateNames[state])
      ? [{ kind: "machine", name, state, detail: detailOf(host, zone) }]
      : [];
  });
  const nodes = snapshot.cluster.nodes.flatMap(({ name, ip, mac, zone, liveness: state }): Found[] =>
    has(name, ip, mac, zone, stateNames[state]) ? [{ kind: "node", name, state, detail: detailOf(ip, zone) }] : [],
  );
  const rank = ({ name }: Found) => (name.toLowerCase() === wanted ? 0 : name.toLowerCase().startsWith(wanted) ? 1 : 2);
  return [...machines, ...nodes].sort((left, right) => rank(left) - rank(right)).slice(0, foundMax);
}
