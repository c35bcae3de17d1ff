import { measureDisks, sumDisks, sumOf, type DiskUse } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { ClusterNode } from "./cluster.ts";
import { nodesOf, rankOf, stateOf, type Snapshot, type State } from "./snapshot.ts";
import { nodeStatusOf, stateNames } from "./state-words.ts";

/** A row of the table, for a node or for a machine that has no nodes. */
export interface TableRow {
  readonly machine: Machine;
  readonly node: ClusterNode | undefined;
  readonly zone: string;
  readonly state: State;
  /** The row's disk usage, or undefined while the usage is unknown. */
  readonly fill: Omit<DiskUse, "path"> | undefined;
}

/** A zone, with totals that cover all its rows. */
export interface ZoneGroup extends Pick<TableRow, "zone" | "fill"> {
  readonly states: readonly State[];
  /** The number of chunks on the nodes that are online. */
  readonly chunkCount: number;
  /** The rows to show, worst first. */
  readonly rows: readonly TableRow[];
}

/**
 * The largest cluster whose machines are shown as cards. A larger cluster is shown as a table, because its cards would
 * not fit on the first screen.
 */
const cardsMax = { machines: 12, nodes: 24 };

/** Returns whether the cluster is so large that its machines are shown as a table. */
export function isTooManyForCards({ overview, cluster }: Pick<Snapshot, "overview" | "cluster">): boolean {
  return overview.machines.length > cardsMax.machines || cluster.nodes.length > cardsMax.nodes;
}

/** Returns the combined disk usage of some nodes, or undefined if none of them reports. */
export function fillOf(nodes: readonly ClusterNode[]): TableRow["fill"] {
  const disks = measureDisks(nodes);
  return disks.length === 0 ? undefined : sumDisks(disks);
}

/**
 * Returns the rows that contain `text`, grouped by zone, with the least healthy zone first. Only the `rowsMax` least
 * healthy rows are included, but `foundCount` counts all matching rows. If `text` is empty, zones that have no included
 * row are listed too, up to `rowsMax` zones in total.
 */
export function zonesWorstFirst(
  snapshot: Snapshot,
  { rowsMax, text = "" }: { readonly rowsMax: number; readonly text?: string },
): { readonly zones: readonly ZoneGroup[]; readonly foundCount: number } {
  const all = snapshot.overview.machines
    .flatMap((machine) => rowsOf(snapshot, machine))
    .map((row) => ({ row, rank: rankOfRow(row) }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ row }) => row);
  const wanted = text.trim().toLowerCase();
  const found = all.filter(({ machine, node, zone, state }) =>
    [machine.name, machine.host, node?.name, zone, stateNames[state]].some((each) =>
      each?.toLowerCase().includes(wanted),
    ),
  );
  const shownByZone = Map.groupBy(found.slice(0, rowsMax), ({ zone }) => zone);
  const zones = [...Map.groupBy(all, ({ zone }) => zone)]
    .filter(([zone]) => wanted === "" || shownByZone.has(zone))
    .slice(0, rowsMax)
    .map(([zone, rows]) => {
      const nodes = rows.flatMap(({ node }) => node ?? []);
      return {
        zone,
        states: rows.map(({ state }) => state),
        fill: fillOf(nodes),
        chunkCount: sumOf(nodes, ({ isSilent, chunkCount }) => (isSilent ? 0 : chunkCount)),
        rows: shownByZone.get(zone) ?? [],
      };
    });
  return { zones, foundCount: found.length };
}

function rowsOf(snapshot: Snapshot, machine: Machine): readonly TableRow[] {
  const nodes = nodesOf(snapshot, machine);
  if (nodes.length === 0)
    return [{ machine, node: undefined, zone: machine.zone, state: stateOf(snapshot, machine), fill: undefined }];
  return nodes.map((node) => ({ machine, node, zone: node.zone, state: node.liveness, fill: fillOf([node]) }));
}

/**
 * Ranks a row for sorting: first by state, then by whether the row has a note, and then by disk usage. The weights
 * ensure that a later criterion never outweighs an earlier one. Free space is rounded down to tenths, so that rows do
 * not constantly swap places.
 */
function rankOfRow({ state, node, fill }: TableRow): number {
  const freeTenths = fill === undefined ? 10 : Math.floor((10 * fill.freeBytes) / Math.max(1, fill.sizeBytes));
  const isUnusual = node !== undefined && (nodeStatusOf(node, 0).state !== "live" || notesOf(node).length > 0);
  return 100 * rankOf(state) + (isUnusual ? 0 : 20) + freeTenths;
}

/** Returns labels for anything unusual about a node, apart from its state. */
export function notesOf({ drillIds, caution }: ClusterNode): readonly string[] {
  return [drillIds.length === 0 ? "" : "drill", caution].filter((note) => note !== "");
}

/** Counts the states, such as "5 online, 1 offline". */
export function statesText(states: readonly State[]): string {
  const groups = Map.groupBy(states, (state) => state);
  return (["live", "suspect", "dead", "unknown"] as const)
    .flatMap((state) => (groups.has(state) ? `${groups.get(state)?.length} ${stateNames[state]}` : []))
    .join(", ");
}
