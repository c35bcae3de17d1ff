import { memo, useMemo, useState, type PointerEvent, type ReactNode } from "react";
import { formatDuration, formatItems } from "../../../lib/format.ts";
import { pointerKindOf } from "../../../lib/pointer.ts";
import { EventIcon } from "../events/event-list.tsx";
import { useEvents } from "../events/use-events.ts";
import { Section } from "../parts/admin-sheet.tsx";
import { useAdmin } from "../use-admin.ts";
import { markAt, marksOf, markText, type Mark } from "./event-marks.ts";
import { formatMomentIn, nodesKeptSinceMs, percentOf, ranges, sampleAt, type History } from "./history.ts";
import { withLiveChunks } from "./live.ts";
import { RangeSwitch, useRange } from "./range-switch.tsx";
import { clusterSeries, readingOf, replicationHealth, seriesOfNodes, type Series } from "./series.ts";
import styles from "./strips.module.css";
import { Strip, TimeAxis, type Moment } from "./strips.tsx";
import { useHistory } from "./use-history.ts";

const markedKinds = ["failure", "election", "repair"];
const markedEventsMax = 200;
const flaggedEventsMax = 4;
/** The heights that are reserved for the charts and their time axis while they load. */
const heightsPx = { strip: 44, axis: 50 };

interface ChartsProps {
  /** The machine or the node to chart. If neither is given, the charts show the whole cluster. */
  readonly machine?: string | undefined;
  readonly node?: string | undefined;
}

/**
 * Shows a section with charts of the last minutes or hours. Load this component lazily, because the recharts library is
 * large.
 */
export function Charts({ machine, node }: ChartsProps): ReactNode {
  const { cluster, overview, isStale } = useAdmin();
  const range = useRange();
  const isCluster = machine === undefined && node === undefined;
  const nodeIds =
    overview.machines.find(({ name }) => name === machine)?.nodeIds ??
    cluster.nodes.filter(({ name }) => name === node).map(({ nodeId }) => nodeId);
  const nodesKey = nodeIds.join();
  // The list is memoised, because a new list would cause every chart to be redrawn.
  const series = useMemo(() => (isCluster ? clusterSeries : seriesOfNodes(nodeIds)), [isCluster, nodesKey]);
  const { history, problem } = useHistory(range, nodeIds);
  const eventFilter = { machine, node, kinds: isCluster ? markedKinds : [] };
  const { events, problem: eventsProblem } = useEvents(eventFilter, markedEventsMax);
  const marks = history === undefined ? [] : marksOf(history, events ?? []);

  const keptSinceMs = isCluster ? undefined : history && nodesKeptSinceMs(history);
  const note =
    history === undefined || keptSinceMs === undefined
      ? "Striped areas have no data."
      : `With ${formatItems(cluster.nodes.length, "node")}, data for individual nodes is kept only for the last ${formatDuration(history.toMs - keptSinceMs)}.`;
  return (
    <Section title={ranges[range].title} note={note} end={<RangeSwitch />}>
      {history === undefined ? (
        <p className={styles.waiting} style={{ minHeight: heightsPx.strip * series.length + heightsPx.axis }}>
          {problem}
        </p>
      ) : (
        <Strips history={history} series={series} marks={marks} isCurrent={!isStale && problem === ""} />
      )}
      {history !== undefined && eventsProblem !== "" && (
        <p>Events could not be loaded, so some marks may be missing from the charts. {eventsProblem}</p>
      )}
    </Section>
  );
}

/** Shows how many chunks were fully protected, at risk and unreadable over time. Load it lazily, like `Charts`. */
export function HealthChart(): ReactNode {
  const { isStale } = useAdmin();
  const { history, problem } = useHistory(useRange("1min"), [], withLiveChunks);
  const { events = [] } = useEvents({ kinds: markedKinds }, markedEventsMax);
  if (history === undefined) return <p className={styles.waiting}>{problem}</p>;
  return (
    <div className={styles.large}>
      <Strips
        history={history}
        series={[replicationHealth]}
        marks={marksOf(history, events)}
        isCurrent={!isStale && problem === ""}
      />
    </div>
  );
}

interface StripsProps {
  readonly history: History;
  readonly series: readonly Series[];
  readonly marks: readonly Mark[];
  /** True while the history is still being updated. */
  readonly isCurrent: boolean;
}

function Strips({ history, series, marks, isCurrent }: StripsProps): ReactNode {
  const [pointedMs, setPointedMs] = useState<number>();
  const { fromMs, toMs, intervalMs } = history;
  const atMs = pointedMs === undefined ? undefined : Math.min(toMs, Math.max(fromMs, pointedMs));
  const moment: Moment | undefined = atMs === undefined ? undefined : { atMs, sample: sampleAt(history, atMs) };
  const percent = percentOf(history, atMs ?? toMs);
  const mark = moment && markAt(marks, percent);
  const point = ({ clientX, currentTarget }: PointerEvent) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    setPointedMs(fromMs + ((clientX - left) / width) * (toMs - fromMs));
  };
  const spoken = [
    formatMomentIn(history, atMs ?? toMs),
    ...(mark === undefined ? [] : [markText(mark)]),
    ...series.map((one) => `${one.title}: ${readingOf(one, sampleAt(history, atMs ?? toMs))}`),
  ];
  return (
    <div className={styles.strips}>
      <MarkLabels marks={marks} />
      {series.map((one) => (
        <Strip key={one.title} series={one} history={history} moment={moment}>
          <CurrentValue series={one} history={history} isCurrent={isCurrent} />
        </Strip>
      ))}
      <TimeAxis history={history} />
      <div
        className={styles.overlay}
        onPointerDown={point}
        onPointerMove={point}
        // The pointerleave event also fires when the user lifts a finger from a touch screen. The values should stay
        // visible then, so they are hidden only for a mouse.
        onPointerLeave={(event) => pointerKindOf(event) === "mouse" && setPointedMs(undefined)}
        onPointerCancel={() => setPointedMs(undefined)}
      >
        {marks.map(({ event, percent: left }) => (
          <span
            key={event.key}
            className={styles.markLine}
            data-severity={event.severity}
            style={{ left: `${left}%` }}
          />
        ))}
        {atMs !== undefined && (
          <>
            <span className={styles.crosshair} style={{ left: `${percent}%` }} />
            <p className={styles.flag} style={{ left: `${percent}%`, translate: `-${percent}%` }} aria-hidden>
              <b>{formatMomentIn(history, atMs)}</b>
              {mark?.events.slice(0, flaggedEventsMax).map(({ key, summary }) => (
                <span key={key}>{summary}</span>
              ))}
              {mark !== undefined && mark.events.length > flaggedEventsMax && (
                <span>and {mark.events.length - flaggedEventsMax} more</span>
              )}
            </p>
          </>
        )}
        <input
          type="range"
          className="visually-hidden"
          aria-label="Time in the charts"
          aria-valuetext={spoken.join(". ")}
          min={-Math.round((toMs - fromMs) / intervalMs)}
          max={0}
          value={Math.round(((atMs ?? toMs) - toMs) / intervalMs)}
          onChange={(event) => setPointedMs(toMs + event.target.valueAsNumber * intervalMs)}
          onFocus={() => setPointedMs(atMs ?? toMs)}
          onBlur={() => setPointedMs(undefined)}
        />
      </div>
    </div>
  );
}

const CurrentValue = memo(function CurrentValue({
  series,
  history,
  isCurrent,
}: { readonly series: Series } & Pick<StripsProps, "history" | "isCurrent">): ReactNode {
  const { current } = history;
  const isKnown = isCurrent && current !== undefined && series.isKnown?.(current) !== false;
  return (
    <p className={styles.value}>
      <span className="visually-hidden">Now: </span>
      {isKnown ? <b>{series.read(current)}</b> : <span>not known</span>}
      <small>{history.samples.length > 0 && series.remark(history)}</small>
    </p>
  );
});

/**
 * Labels the event marks on the time axis. Each label may extend as far as the next mark, and the last label may extend
 * over the column of current values.
 */
function MarkLabels({ marks }: { readonly marks: readonly Mark[] }): ReactNode {
  return (
    <ul className={styles.marks} aria-label="Events in this time range">
      {marks.map((mark, position) => {
        const next = marks[position + 1];
        const right = next === undefined ? "calc(-1 * var(--value))" : `${100 - next.percent}%`;
        return (
          <li key={mark.event.key} style={{ left: `${mark.percent}%`, right }}>
            <EventIcon event={mark.event} />
            <span>{markText(mark)}</span>
          </li>
        );
      })}
    </ul>
  );
}
