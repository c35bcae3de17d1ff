import { eventFilterLengthMax, HoldfastError, listWords, safeInteger, splitAddress } from "@holdfast/base";
import { listAllNodes, listMachines, machineOfNode, nodeByNameTable } from "@holdfast/domain/cluster";
import { pageLimit, timelineKinds, type Slices } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  ListEventsResponseSchema,
  type ListEventsRequest,
  type ListEventsResponse,
} from "@holdfast/proto/master/v1/status";
import { messageOf } from "@holdfast/proto/plain";
import { listBatches } from "../projections/event-log.ts";
import { byPerson, findTimelineEvents, joinDetails, type TimelineEvent } from "../projections/timeline.ts";

type Page = { readonly beforeIndex: number; readonly eventsMin: number };

/**
 * Implements ListEvents. A page always contains whole batches, because the request for the next page names only a log
 * index. Throws `notFound` for an unknown machine or node, and `invalidArgument` for an invalid filter.
 */
export function* listEvents(tables: TableReader, request: ListEventsRequest): Slices<ListEventsResponse> {
  const page = {
    beforeIndex: safeInteger(request.beforeIndex, "before_index"),
    eventsMin: pageLimit(request.limit, { whenZero: 100, max: 1000 }),
  };
  const filters = filtersOf(tables, request);
  const events =
    request.isClusterOnly || filters.length > 0
      ? yield* findTimelineEvents(tables, {
          ...page,
          afterIndex: safeInteger(request.afterIndex, "after_index"),
          matches: (event) => filters.every((matches) => matches(event)),
        })
      : yield* listAll(tables, page);
  return messageOf(ListEventsResponseSchema, { events: events.map(withRepeats) });
}

/**
 * Lists events of every kind from the event log. If an event is also in the timeline, the timeline's more detailed
 * version is used.
 */
function* listAll(tables: TableReader, page: Page): Slices<readonly Partial<TimelineEvent>[]> {
  const batches = listBatches(tables, page);
  const afterIndex = (batches.at(-1)?.index ?? Infinity) - 1;
  const known = yield* findTimelineEvents(tables, { ...page, afterIndex, eventsMin: Infinity, matches: () => true });
  const knownByPosition = new Map(known.map((event) => [`${event.index} ${event.position}`, event]));
  return batches.flatMap(({ index, atMs, actor, items, drillIds }) =>
    items
      .map(({ type, summary }, position) => {
        const event = knownByPosition.get(`${index} ${position}`);
        if (event?.type === type) return { ...event, repeatCount: 0 };
        const words = { type, summary, detail: byPerson(tables, actor, summary), severity: "info" };
        return { index, atMs, actor, drillId: drillIds[position] ?? 0, ...words };
      })
      .toReversed(),
  );
}

function withRepeats({ repeatCount = 0, detail = "", ...event }: Partial<TimelineEvent>): Partial<TimelineEvent> {
  return {
    ...event,
    detail: joinDetails(
      detail,
      repeatCount === 0 ? "" : `and ${repeatCount} similar ${repeatCount === 1 ? "event" : "events"}`,
    ),
  };
}

type Filter = (event: TimelineEvent) => boolean;

function filtersOf(tables: TableReader, { kinds, machine, node, text, untilMs }: ListEventsRequest): readonly Filter[] {
  if ([machine, node, text].some((each) => each.length > eventFilterLengthMax || each.includes("\0")))
    throw new HoldfastError(
      "invalidArgument",
      `An event filter must be text of at most ${eventFilterLengthMax} characters.`,
    );
  if (!kinds.every((kind) => timelineKinds.some((known) => known === kind)))
    throw new HoldfastError(
      "invalidArgument",
      `Unknown kind of event. The valid kinds are ${listWords(timelineKinds)}.`,
    );
  const words = text.toLowerCase().match(/\S+/g) ?? [];
  const filters: Filter[] = [];
  if (kinds.length > 0) filters.push(({ kind }) => kinds.includes(kind));
  if (untilMs > 0n) filters.push(({ atMs }) => atMs <= untilMs);
  if (machine !== "") filters.push(isAboutMachine(tables, machine));
  if (node !== "") filters.push(isAboutNode(tables, node));
  if (words.length > 0)
    filters.push(({ summary, detail }) => {
      const line = `${summary} ${detail}`.toLowerCase();
      return words.every((word) => line.includes(word));
    });
  return filters;
}

function isAboutNode(tables: TableReader, name: string): Filter {
  // The name of a removed node can be reused, so the filter matches the newest node with that name.
  const wantedId =
    tables.get(nodeByNameTable, [name])?.nodeId ?? listAllNodes(tables).findLast((row) => row.name === name)?.nodeId;
  if (wantedId === undefined) throw new HoldfastError("notFound", `There is no node ${name}.`);
  return ({ nodeId }) => nodeId === wantedId;
}

/** Matches the events of a machine and its nodes. A host without a supervisor is named by its address. */
function isAboutMachine(tables: TableReader, name: string): Filter {
  const machines = listMachines(tables);
  const wantedId = machines.find((row) => row.name === name)?.machineId;
  const nodeIds = new Set(
    listAllNodes(tables)
      .filter((node) => (machineOfNode(machines, node)?.name ?? splitAddress(node.address).host) === name)
      .map(({ nodeId }) => nodeId),
  );
  if (wantedId === undefined && nodeIds.size === 0) throw new HoldfastError("notFound", `There is no machine ${name}.`);
  return ({ machineId, nodeId }) => machineId === wantedId || nodeIds.has(nodeId);
}
