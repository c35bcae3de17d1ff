import { ChevronLeft, ChevronRight } from "lucide-react";
import type { ReactNode } from "react";
import { formatCount } from "../../../lib/format.ts";
import { IconButton } from "../../../ui/button.tsx";
import { Switch } from "../../../ui/switch.tsx";
import { formatMomentIn, percentOf, ranges, sampleAt, type History, type Range } from "../charts/history.ts";
import { latency, shortChunks } from "../charts/series.ts";
import strips from "../charts/strips.module.css";
import { Strip, TimeAxis, type Moment } from "../charts/strips.tsx";
import { useHistory } from "../charts/use-history.ts";
import { AdminSheet } from "../parts/admin-sheet.tsx";
import { useAdmin } from "../use-admin.ts";
import { AsItWas } from "./as-it-was.tsx";
import { EventsAround, useEventsAround } from "./events-around.tsx";
import { LaneLegend, LeaderLane, NodeLane } from "./lanes.tsx";
import { pastHeadlineOf, troubledIn } from "./past.ts";
import styles from "./timeline.module.css";
import { useDraft, useTimelineSearch } from "./use-timeline-search.ts";

const offeredRanges = ["5min", "1h", "6h", "24h", "7d", "30d"] as const satisfies readonly Range[];
/** With more nodes, only those that were in trouble get a lane. */
const lanesMax = 12;

/** `/admin/timeline`: what happened, and the cluster as it was at a chosen moment. All choices are in the address. */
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
  const { history: closer } = useHistory(rangeFor(ageMs, Object.keys(ranges) as Range[]), nodeIds);
  const sample = closer && (chosenMs === undefined ? closer.current : sampleAt(closer, chosenMs));
  const moment = history && { atMs: chosenMs ?? history.toMs, sample };

  const events = useEventsAround();
  const showMoment = (at: number) => {
    const needed = rangeFor((history?.toMs ?? at) - at, offeredRanges);
    void change({ at, ...(ranges[needed].lengthMs > ranges[range].lengthMs ? { range: needed } : {}) });
  };
  const earlier = events.events?.find(({ atMs }) => atMs < (chosenMs ?? Infinity));
  const later = events.events?.findLast(({ atMs }) => atMs > (chosenMs ?? Infinity));
  const masterName = (masterId: number): string => {
    const owner =
      overview.machines.length > 1 && overview.machines.find(({ masterIds }) => masterIds.includes(masterId));
    return owner ? owner.name : `master-${masterId}`;
  };
  const head = (
    <div className={styles["head"]}>
      <h1>Timeline</h1>
      <Switch<Range>
        label="Range of the timeline"
        value={range}
        options={offeredRanges.map((value) => ({ value, label: ranges[value].label.replace(" days", " d") }))}
        onChange={(chosen) =>
          void change({ range: chosen, ...(ageMs > ranges[chosen].lengthMs ? { at: undefined } : {}) })
        }
      />
      <div>
        <IconButton
          label="Previous event"
          disabled={earlier === undefined}
          onClick={() => earlier && showMoment(earlier.atMs)}
        >
          <ChevronLeft size={18} />
        </IconButton>
        <IconButton
          label="Next event"
          disabled={chosenMs === undefined}
          onClick={() => (later === undefined ? void change({ at: undefined }) : showMoment(later.atMs))}
        >
          <ChevronRight size={18} />
        </IconButton>
      </div>
    </div>
  );
  const troubled = history === undefined || machine !== undefined || node !== undefined ? [] : [...troubledIn(history)];
  const lanes = [
    ...asked.map(({ nodeId, name, zone }) => ({ nodeId, name, zone, isAsked: true })),
    ...troubled
      .filter(([nodeId]) => !nodeIds.includes(nodeId))
      .map(([nodeId, name]) => ({ nodeId, name, zone: "", isAsked: false }))
      .slice(0, lanesMax),
  ].sort((left, right) => left.zone.localeCompare(right.zone));
  return (
    <AdminSheet title="Timeline" lead={head}>
      {history === undefined || moment === undefined ? (
        <p className={styles["waiting"]}>{problem}</p>
      ) : (
        <div className={`${strips["strips"]} ${styles["chart"]}`}>
          <Slider history={history} moment={moment} isNow={chosenMs === undefined} onChange={chooseMs} />
          <LeaderLane history={history} nameOf={masterName} />
          {lanes.map((lane) => (
            <NodeLane key={lane.nodeId} history={history} sample={sample} node={lane} />
          ))}
          {wanted.length > lanesMax && (
            <p className={styles["more"]}>
              Of {formatCount(wanted.length)} nodes, up to {lanesMax} that were in trouble have a lane.
            </p>
          )}
          <Strip series={shortChunks} history={history} moment={moment} />
          <Strip series={latency} history={history} moment={moment} />
          <TimeAxis history={history} />
        </div>
      )}
      <LaneLegend />
      <div className={styles["columns"]}>
        <AsItWas
          atMs={chosenMs}
          sample={sample}
          isLoaded={closer !== undefined}
          masterName={masterName}
          onNow={() => void change({ at: undefined })}
        />
        <EventsAround events={events} atMs={chosenMs} onChoose={showMoment} />
      </div>
    </AdminSheet>
  );
}

/** Returns the shortest of these ranges that reaches back `ageMs`, or the longest range if none does. */
function rangeFor(ageMs: number, among: readonly Range[]): Range {
  return among.find((range) => ranges[range].lengthMs > ageMs) ?? "30d";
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
      <label className={styles["slider"]}>
        <b aria-hidden>{words}</b>
        <input
          type="range"
          aria-label="Moment"
          aria-valuetext={`${words}. ${past}`}
          min={-stepCount}
          max={0}
          value={Math.round((moment.atMs - toMs) / intervalMs)}
          onChange={(event) => choose(event.target.valueAsNumber)}
        />
      </label>
      <div
        className={styles["surface"]}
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
