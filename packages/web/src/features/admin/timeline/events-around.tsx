import { eventFilterLengthMax } from "@holdfast/base";
import { useId, useState, type ReactNode } from "react";
import { formatClock } from "../../../lib/format.ts";
import { Button } from "../../../ui/button.tsx";
import list from "../events/event-list.module.css";
import { EventLine } from "../events/event-list.tsx";
import { useEvents, type ClusterEvent, type Events } from "../events/use-events.ts";
import { useAdmin } from "../use-admin.ts";
import styles from "./timeline.module.css";
import { useDraft, useTimelineSearch } from "./use-timeline-search.ts";

const eventsPerPage = 100;
/**
 * The list initially shows `later` events after the chosen moment and `earlier` events before it. Each click on "Show
 * older events" adds `step` more.
 */
const listed = { later: 4, earlier: 12, step: 50 };

const kindChoices = {
  cluster: { label: "Cluster events", kinds: ["failure", "election", "repair", "change"] },
  all: { label: "All events", kinds: [] },
  failure: { label: "Failures", kinds: ["failure"] },
  election: { label: "Elections", kinds: ["election"] },
  repair: { label: "Repairs", kinds: ["repair"] },
  change: { label: "Changes", kinds: ["change"] },
  account: { label: "Accounts", kinds: ["account"] },
} as const;

type Kind = keyof typeof kindChoices;

/**
 * Returns the kind of events that the URL selects. A search from the top bar does not specify a kind, so it covers all
 * events.
 */
function kindOf({ kind, q }: ReturnType<typeof useTimelineSearch>["search"]): Kind {
  return (Object.keys(kindChoices) as Kind[]).find((each) => each === kind) ?? (q === undefined ? "cluster" : "all");
}

/**
 * Loads the newest events that match the filters in the URL. If those events do not reach back to the selected time,
 * the hook loads the events that lead up to that time instead.
 */
export function useEventsAround(): Events {
  const { search } = useTimelineSearch();
  const { machine, node, q: text, at: atMs } = search;
  const filter = { machine, node, text, kinds: kindChoices[kindOf(search)].kinds };
  const newest = useEvents(filter, eventsPerPage);
  const oldestLoaded = newest.events?.at(-1);
  const isBeyond = newest.loadOlder !== undefined && oldestLoaded !== undefined && isAfter(oldestLoaded, atMs);
  return useEvents({ ...filter, untilMs: isBeyond ? atMs : undefined }, eventsPerPage);
}

/** Returns whether an event happened after the chosen time, which defaults to the present. */
export function isAfter(event: ClusterEvent, chosenMs: number | undefined): boolean {
  return chosenMs !== undefined && event.atMs > chosenMs;
}

function Filters(): ReactNode {
  const { cluster, overview } = useAdmin();
  const { search, change } = useTimelineSearch();
  const kind = kindOf(search);
  const [text, setText] = useDraft(search.q ?? "", (q) => change({ q: q || undefined, kind }));
  const { machine, node } = search;
  // A name from the URL is listed even if no machine or node has that name, so that the user can see and clear the
  // filter.
  const machines = new Set([...overview.machines.map(({ name }) => name), ...(machine === undefined ? [] : [machine])]);
  const ownNames = cluster.nodes.map(({ name }) => name).filter((name) => !machines.has(name));
  const nodes = new Set([...ownNames, ...(node === undefined ? [] : [node])]);
  const machineValue = machine === undefined ? "" : `machine ${machine}`;
  const chooseSubject = (value: string) => {
    const [what, name] = value.split(" ");
    void change({ machine: what === "machine" ? name : undefined, node: what === "node" ? name : undefined });
  };
  return (
    <div className={styles.filters}>
      <input
        type="search"
        aria-label="Filter events"
        placeholder="Filter events"
        maxLength={eventFilterLengthMax}
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
      <select aria-label="Event type" value={kind} onChange={(event) => void change({ kind: event.target.value })}>
        {Object.entries(kindChoices).map(([value, { label }]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
      <select
        aria-label="Machine or node"
        value={node === undefined ? machineValue : `node ${node}`}
        onChange={(event) => chooseSubject(event.target.value)}
      >
        <option value="">All machines</option>
        {(
          [
            ["machine", "Machines", machines],
            ["node", "Nodes", nodes],
          ] as const
        ).map(
          ([what, label, names]) =>
            names.size > 0 && (
              <optgroup key={what} label={label}>
                {[...names].map((name) => (
                  <option key={name} value={`${what} ${name}`}>
                    {name}
                  </option>
                ))}
              </optgroup>
            ),
        )}
      </select>
    </div>
  );
}

/** Shows the filters, and the events before and just after the chosen time, newest first. */
export function EventsAround(props: {
  readonly events: Events;
  readonly atMs: number | undefined;
  readonly onChoose: (atMs: number) => void;
}): ReactNode {
  const { events: loaded, atMs, onChoose } = props;
  const { events = [], problem, loadOlder } = loaded;
  const id = useId();
  const [earlierCount, setEarlierCount] = useState(listed.earlier);
  const later = events.filter((event) => isAfter(event, atMs));
  const earlier = events.filter((event) => !isAfter(event, atMs));
  const showOlder = () => {
    setEarlierCount(earlierCount + listed.step);
    if (earlier.length < earlierCount + listed.step) loadOlder?.();
  };
  const line = (event: ClusterEvent) => <EventLine key={event.key} event={event} onChoose={onChoose} />;
  const marker = atMs !== undefined && (
    <li key="moment" className={styles.marker}>
      {formatClock(atMs)}
    </li>
  );
  return (
    <section aria-labelledby={id} className={styles.around}>
      <h2 id={id}>{atMs === undefined ? "Events" : "Events around this time"}</h2>
      <Filters />
      {problem === "" && (
        <ol className={list.events}>
          {[...later.slice(-listed.later).map(line), marker, ...earlier.slice(0, earlierCount).map(line)]}
        </ol>
      )}
      <p className={list.none} role="status">
        {problem || (loaded.events?.length === 0 && "No matching events.")}
      </p>
      {(earlier.length > earlierCount || loadOlder !== undefined) && (
        <Button onClick={showOlder}>Show older events</Button>
      )}
    </section>
  );
}
