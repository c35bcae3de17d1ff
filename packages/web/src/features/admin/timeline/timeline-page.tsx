import { Link } from "@tanstack/react-router";
import { ChevronLeft, ChevronRight } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import { IconButton } from "../../../ui/button.tsx";
import { Switch } from "../../../ui/switch.tsx";
import { formatMomentIn, percentOf, rangeFor, ranges, sampleAt, type History, type Range } from "../charts/history.ts";
import { latency, shortChunks } from "../charts/series.ts";
import strips from "../charts/strips.module.css";
import { Strip, TimeAxis, type Moment } from "../charts/strips.tsx";
import { useHistory } from "../charts/use-history.ts";
import type { ClusterEvent } from "../events/use-events.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import { useAdmin } from "../use-admin.ts";
import { AsItWas } from "./as-it-was.tsx";
import { EventsAround, isAfter, useEventsAround } from "./events-around.tsx";
import { LaneLegend, LeaderLane, NodeLane } from "./lanes.tsx";
import { pastHeadlineOf, troubledIn } from "./past.ts";
import styles from "./timeline.module.css";
import { useDraft, useTimelineSearch } from "./use-timeline-search.ts";

const offeredRanges = ["5min", "1h", "6h", "24h", "7d", "30d"] as const satisfies readonly Range[];
/** In a cluster with more nodes than this, only the nodes that had problems get a lane. */
const lanesMax = 12;

/**
 * `/admin/timeline`: shows past events, and the cluster's state at a chosen time. All choices are stored in the URL.
 */
export function TimelinePage(): ReactNode {
  const { cluster, overview } = useAdmin();
  const { search, change } = useTimelineSearch();
  const { machine, node } = search;
  const range = offeredRanges.find((each) => each === search.range) ?? "1h";
  const [chosenMs, chooseMs] = useDraft(search.at, (at) => change({ at }));

  const machineNodeIds = overview.machines.find(({ name }) => name === machine)?.nodeIds;
  const wanted = cluster.nodes.filter(
    ({ nodeId, name }) => (node === undefined || name === node) && (machineNodeIds?.includes(nodeId) ?? true),
  );
  const asked = wanted.length > lanesMax ? [] : wanted;
  const nodeIds = asked.map(({ nodeId }) => nodeId);
  const { history, problem } = useHistory(range, nodeIds);
  const ageMs = history === undefined || chosenMs === undefined ? 0 : history.toMs - chosenMs;
  // The figures come from the shortest range that includes the moment, because shorter ranges have finer samples.
  const detailedRange = rangeFor(ageMs);
  const { history: detailed, problem: detailedProblem } = useHistory(detailedRange, nodeIds);
  const sample = detailed && (chosenMs === undefined ? detailed.current : sampleAt(detailed, chosenMs));
  const moment = history && { atMs: chosenMs ?? history.toMs, sample };

  const events = useEventsAround();
  const showMoment = (at: number) => {
    const needed = rangeFor((history?.toMs ?? at) - at, offeredRanges);
    void change({ at, ...(ranges[needed].lengthMs > ranges[range].lengthMs ? { range: needed } : {}) });
  };
  const showNow = () => void change({ at: undefined });
  const masterName = (masterId: number): string => {
    const owner =
      overview.machines.length > 1 && overview.machines.find(({ masterIds }) => masterIds.includes(masterId));
    return owner ? owner.name : `master-${masterId}`;
  };
  const head = (
    <div className={styles.head}>
      <Link to="/admin">Overview</Link>
      <span aria-hidden>/</span>
      <h1>Timeline</h1>
      <Switch<Range>
        label="Time range"
        value={range}
        options={offeredRanges.map((value) => ({ value, label: ranges[value].label.replace(" days", " d") }))}
        onChange={(chosen) =>
          void change({ range: chosen, ...(ageMs > ranges[chosen].lengthMs ? { at: undefined } : {}) })
        }
      />
      <EventStepper events={events.events ?? []} chosenMs={chosenMs} onChoose={showMoment} onNow={showNow} />
    </div>
  );
  const isFiltered = machine !== undefined || node !== undefined;
  const lanes = lanesOf(asked, history === undefined || isFiltered ? new Map() : troubledIn(history));
  return (
    <AdminSheet title="Timeline" lead={head}>
      {history === undefined || moment === undefined ? (
        <p className={styles.waiting}>{problem}</p>
      ) : (
        <div className={`${strips.strips} ${styles.chart}`}>
          <Slider history={history} moment={moment} isNow={chosenMs === undefined} onChange={chooseMs} />
          <LeaderLane history={history} nameOf={masterName} />
          {lanes.map((lane) => (
            <NodeLane key={lane.nodeId} history={history} sample={sample} node={lane} />
          ))}
          {wanted.length > lanesMax && (
            <p className={styles.more}>
              Only nodes that had problems are shown (at most {lanesMax} of {formatCount(wanted.length)}).
            </p>
          )}
          <Strip series={shortChunks} history={history} moment={moment} />
          <Strip series={latency} history={history} moment={moment} />
          <TimeAxis history={history} />
        </div>
      )}
      <LaneLegend />
      {history !== undefined && detailedProblem !== "" && (
        <p>The figures for this time could not be loaded. {detailedProblem}</p>
      )}
      <div className={styles.columns}>
        <AsItWas
          atMs={chosenMs}
          sample={sample}
          isLoaded={detailed !== undefined}
          masterName={masterName}
          onNow={showNow}
        />
        <EventsAround events={events} atMs={chosenMs} onChoose={showMoment} />
      </div>
    </AdminSheet>
  );
}

/** Returns a lane for each node that the history was requested for, and for a few other nodes that had problems. */
function lanesOf(asked: readonly ClusterNode[], troubledNames: ReadonlyMap<number, string>) {
  const others = [...troubledNames].filter(([nodeId]) => !asked.some((node) => node.nodeId === nodeId));
  return [
    ...asked.map(({ nodeId, name, zone }) => ({ nodeId, name, zone, isAsked: true })),
    ...others.slice(0, lanesMax).map(([nodeId, name]) => ({ nodeId, name, zone: "", isAsked: false })),
  ].sort((left, right) => left.zone.localeCompare(right.zone));
}

interface EventStepperProps {
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
  /** The chosen time, or undefined for the present. */
  readonly chosenMs: number | undefined;
  readonly onChoose: (atMs: number) => void;
  readonly onNow: () => void;
}

/**
 * Shows buttons that jump to the previous or the next event. At the newest event, "Next event" jumps to the present.
 */
function EventStepper({ events, chosenMs, onChoose, onNow }: EventStepperProps): ReactNode {
  const previous = events.find(({ atMs }) => chosenMs === undefined || atMs < chosenMs);
  const next = events.findLast((event) => isAfter(event, chosenMs));
  return (
    <div>
      <IconButton
        label="Previous event"
        disabled={previous === undefined}
        onClick={() => previous && onChoose(previous.atMs)}
      >
        <ChevronLeft size={18} />
      </IconButton>
      <IconButton
        label="Next event"
        disabled={chosenMs === undefined}
        onClick={() => (next === undefined ? onNow() : onChoose(next.atMs))}
      >
        <ChevronRight size={18} />
      </IconButton>
    </div>
  );
}

function Slider(props: {
  readonly history: History;
  readonly moment: Moment;
  readonly isNow: boolean;
  /** Receives the chosen time, or undefined for the present. */
  readonly onChange: (atMs: number | undefined) => void;
}): ReactNode {
  const { history, moment, isNow, onChange } = props;
  const { fromMs, toMs, intervalMs } = history;
  const words = isNow ? "Now" : formatMomentIn(history, moment.atMs);
  const past = moment.sample === undefined ? "Nothing was recorded." : pastHeadlineOf(moment.sample).text;
  const choose = (steps: number) => onChange(steps >= 0 ? undefined : Math.round(toMs + steps * intervalMs));
  const stepCount = Math.round((toMs - fromMs) / intervalMs);
  return (
    <>
      <label className={styles.slider}>
        <b aria-hidden>{words}</b>
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={`${words}. ${past}`}
          min={-stepCount}
          max={0}
          value={Math.round((moment.atMs - toMs) / intervalMs)}
          onChange={(event) => choose(event.target.valueAsNumber)}
        />
      </label>
      <div
        className={styles.surface}
        onClick={({ clientX, currentTarget }) => {
          const { right, width } = currentTarget.getBoundingClientRect();
          choose(((clientX - right) / width) * stepCount);
        }}
      >
        <span style={{ left: `${percentOf(history, moment.atMs)}%` }} />
      </div>
    </>
  );
}
