import { minuteMs, userIdOfActor } from "@holdfast/base";
import { rulesOfEvent } from "@holdfast/domain";
import { dateOf, usersTable, type Slices, type TimelineInfo } from "@holdfast/domain/kernel";
import {
  defineTable,
  idPart,
  record,
  text,
  uint,
  uint8Part,
  type TableReader,
  type Tables,
} from "@holdfast/domain/store";
import type { Projection } from "../application/state-machine.ts";
import { drillOf, firstRowFrom, typeName } from "./event-log.ts";

/** The number of events that each of the timeline's ring buffers keeps. */
export const timelineEventsMax = 10_000;
/** Account events such as sign-ins have their own ring buffer, so that they do not displace events about failures. */
const rings = { cluster: 0, accounts: 1 } as const;
/** If a repetitive event occurs again within this time, it increases the first row's count instead of adding a row. */
const repeatWindowMs = minuteMs;
/**
 * The number of recent rows that are searched for an event's first occurrence. Checking only the last row is not
 * enough, because repeated events from several nodes interleave.
 */
const repeatRowsMax = 8;
const rowsPerSlice = 500;

/** A readable description of an event about the cluster or an account. See `holdfast.master.v1.LoggedEvent`. */
export interface TimelineEvent {
  readonly index: number;
  /** The position of the event in its batch. */
  readonly position: number;
  readonly atMs: number;
  readonly actor: string;
  readonly type: string;
  readonly kind: string;
  readonly severity: string;
  readonly summary: string;
  readonly detail: string;
  /** The node, machine and drill that the event is about. Each is stored as 0 if there is none. */
  readonly nodeId: number;
  readonly machineId: number;
  readonly drillId: number;
  /** How many times the event was repeated without getting a row of its own. */
  readonly repeatCount: number;
}

/** The events of the timeline. The key is the ring and a running number. */
export const timelineTable = defineTable({
  name: "timeline",
  tag: 0x74,
  keyParts: [uint8Part, idPart],
  value: record<TimelineEvent>({
    index: uint,
    position: uint,
    atMs: uint,
    actor: text,
    type: text,
    kind: text,
    severity: text,
    summary: text,
    detail: text,
    nodeId: uint,
    machineId: uint,
    drillId: uint,
    repeatCount: uint,
  }),
});

/** The next running number of each ring. */
export const timelineCursorTable = defineTable({
  name: "timelineCursor",
  tag: 0x75,
  keyParts: [uint8Part],
  value: record<{ readonly next: number }>({ next: uint }),
});

/**
 * Adds an event to the timeline if its rules declare a `timeline` entry. The timeline is separate from the event log,
 * so that the many events about files cannot displace these events.
 */
export const timelineProjection: Projection = (tables, { index, batch }) => {
  for (const [position, event] of batch.events.entries()) {
    const { timeline, describe } = rulesOfEvent(event);
    const info = timeline === "none" ? undefined : timeline(event, tables);
    if (info === undefined) continue;
    const { kind, severity = "info", detail = "", nodeId = 0, machineId = 0 } = info;
    const summary = describe(event, tables);
    const row = {
      index,
      position,
      atMs: dateOf(batch),
      actor: batch.actor,
      type: typeName(event.kind),
      kind,
      severity,
      summary,
      detail: joinDetails(detail, byPerson(tables, batch.actor, summary)),
      nodeId,
      machineId,
      drillId: drillOf(event),
      repeatCount: 0,
    };
    keep(tables, row, info);
  }
};

function keep(tables: Tables, row: TimelineEvent, { kind, isRepetitive = false }: TimelineInfo): void {
  const ring = kind === "account" ? rings.accounts : rings.cluster;
  const next = tables.get(timelineCursorTable, [ring])?.next ?? 0;
  for (let number = next - 1; isRepetitive && number >= Math.max(0, next - repeatRowsMax); number--) {
    const first = tables.get(timelineTable, [ring, number]);
    if (first === undefined || row.atMs - first.atMs >= repeatWindowMs) break;
    if (first.type === row.type && first.nodeId === row.nodeId && first.drillId === row.drillId)
      return tables.set(timelineTable, [ring, number], { ...first, repeatCount: first.repeatCount + 1 });
  }
  tables.set(timelineTable, [ring, next], row);
  tables.set(timelineCursorTable, [ring], { next: next + 1 });
  if (next >= timelineEventsMax) tables.delete(timelineTable, [ring, next - timelineEventsMax]);
}

/**
 * Returns a text that names the person who acted, such as "by Mia (mia@example.org)". The text is empty if the actor is
 * not a person, or if the summary already names that person.
 */
export function byPerson(tables: TableReader, actor: string, summary: string): string {
  const userId = userIdOfActor(actor);
  const user = userId === undefined ? undefined : tables.get(usersTable, [userId]);
  if (user === undefined || summary.split(/[ ,;]/).includes(user.email)) return "";
  // Always show the e-mail address, because users choose their own names and could use a name to impersonate someone
  // else.
  return `by ${user.name && !user.name.includes("@") ? `${user.name} (${user.email})` : user.email}`;
}

/** Joins the parts that are not empty into one line. */
export function joinDetails(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join("; ");
}

export interface TimelinePage {
  /**
   * Only events with a log index between `afterIndex` and `beforeIndex`, both exclusive, are returned. The value 0
   * means that there is no bound.
   */
  readonly beforeIndex: number;
  readonly afterIndex: number;
  /** The number of events to return. There may be more, because a batch is never split. */
  readonly eventsMin: number;
  readonly matches: (event: TimelineEvent) => boolean;
}

/** Returns the matching events, newest first. The cost is proportional to the number of events that are examined. */
export function* findTimelineEvents(tables: TableReader, page: TimelinePage): Slices<readonly TimelineEvent[]> {
  const heads = Object.values(rings).map((ring) => {
    const end = tables.get(timelineCursorTable, [ring])?.next ?? 0;
    const numbers = { start: Math.max(0, end - timelineEventsMax), end };
    const number = firstRowFrom(page.beforeIndex || Infinity, numbers, (at) => rowAt(tables, ring, at)) - 1;
    return { ring, number, event: rowAt(tables, ring, number) };
  });
  const found: TimelineEvent[] = [];
  for (let count = 1; ; count++) {
    const head = heads.reduce((newest, other) => (isNewer(other.event, newest.event) ? other : newest));
    const { event } = head;
    if (event === undefined || event.index <= page.afterIndex) return found;
    if (found.length >= page.eventsMin && event.index !== found.at(-1)?.index) return found;
    if (page.matches(event)) found.push(event);
    head.number -= 1;
    head.event = rowAt(tables, head.ring, head.number);
    if (count % rowsPerSlice === 0) yield;
  }
}

function isNewer(left: TimelineEvent | undefined, right: TimelineEvent | undefined): boolean {
  if (left === undefined || right === undefined) return left !== undefined;
  return (left.index - right.index || left.position - right.position) > 0;
}

function rowAt(tables: TableReader, ring: number, number: number): TimelineEvent | undefined {
  return number < 0 ? undefined : tables.get(timelineTable, [ring, number]);
}
