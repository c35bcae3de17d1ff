import { memo, type ReactNode } from "react";
import { Area, ComposedChart, XAxis, YAxis } from "recharts";
import {
  formatMomentIn,
  formatTick,
  percentOf,
  placeIn,
  pointsOf,
  runsOf,
  ticksOf,
  type History,
  type Sample,
} from "./history.ts";
import { readingOf, roundedTop, topOf, type Series } from "./series.ts";
import styles from "./strips.module.css";

const lineColors = ["var(--chart-1)", "var(--chart-2)"] as const;
/** Later areas show worse states, so their colours are stronger. */
const areaOpacities = [0.12, 0.3, 0.8];
/** A count above zero fills at least this share of the chart's height, so that one chunk at risk is still visible. */
const visibleShareMin = 0.025;
const margin = { top: 5, right: 0, bottom: 1, left: 0 };

/** When the crosshair is to the right of this position, its value is shown to the left of the line. */
const flipPercent = 55;
/**
 * Time labels are shown only within this part of the axis. Outside it, they would be cut off or overlap the label
 * "now".
 */
const labelledPercent = { from: 4, to: 80 };
const spokenGapsMax = 3;

/** The moment that the user points at. `sample` is undefined if nothing was recorded at that moment. */
export interface Moment {
  readonly atMs: number;
  readonly sample: Sample | undefined;
}

interface StripProps {
  readonly series: Series;
  readonly history: History;
  /** The moment whose value is written beside the crosshair. */
  readonly moment: Moment | undefined;
  /** Content for the right end of the row. */
  readonly children?: ReactNode;
}

/** Shows the title, legend and chart of one series. It must be a child of an element with the class `strips`. */
export function Strip({ series, history, moment, children }: StripProps): ReactNode {
  const percent = moment === undefined ? 0 : percentOf(history, moment.atMs);
  return (
    <div className={styles.strip} role="group" aria-label={series.title}>
      <p className={styles.label}>
        {series.title}
        <small>
          {series.note?.(history) ??
            series.lines.map(({ name, color }, position) => (
              <span key={name}>
                <i style={{ background: color ?? lineColors[position] }} />
                {name}
              </span>
            ))}
        </small>
      </p>
      <div className={styles.plot}>
        <Plot series={series} history={history} />
        {moment !== undefined && (
          <b aria-hidden style={percent > flipPercent ? { right: `${100 - percent}%` } : { left: `${percent}%` }}>
            {readingOf(series, moment.sample)}
          </b>
        )}
      </div>
      {children}
    </div>
  );
}

/** Draws the plot. The component is memoised, so that moving the crosshair does not cause a redraw. */
const Plot = memo(function Plot({ series, history }: Pick<StripProps, "series" | "history">): ReactNode {
  const top = roundedTop(Math.max(series.scale.topMin, ...series.lines.map(({ valueOf }) => topOf(history, valueOf))));
  const lines = series.lines.map(({ name, valueOf, color: ownColor }, position) => {
    const isZero = topOf(history, valueOf) === 0;
    const color = isZero ? "var(--rest)" : (ownColor ?? lineColors[position] ?? "");
    const area =
      ownColor === undefined
        ? { fill: color, fillOpacity: series.isFilled === true ? 0.14 : 0 }
        : { fill: color, fillOpacity: areaOpacities[position] };
    const heightMin = ownColor === undefined ? 0 : visibleShareMin * top;
    const points = pointsOf(history.samples, valueOf).map(({ atMs, value }) => ({
      atMs,
      value: value && Math.max(value, heightMin),
    }));
    return { name, isZero, color, area, points };
  });
  // Lines that are always zero are drawn first, so that they do not cover the others.
  lines.sort((left, right) => Number(right.isZero) - Number(left.isZero));
  const gaps = runsOf(history, (sample) => (series.isKnown?.(sample) === false ? undefined : true)).filter(
    ({ value }) => value === undefined,
  );
  const gapWords = gaps
    .slice(-spokenGapsMax)
    .map((gap) => `from ${formatMomentIn(history, gap.fromMs)} to ${formatMomentIn(history, gap.toMs)}`);
  const unknown =
    gaps.length === 0 ? "" : ` Not known ${gapWords.join(", ")}${gaps.length > spokenGapsMax ? " and before" : ""}.`;
  return (
    <div role="img" aria-label={`Chart, ${series.remark(history) || "no values"}.${unknown}`}>
      {ticksOf(history).map((atMs) => (
        <span key={atMs} className={styles.gridLine} style={{ left: `${percentOf(history, atMs)}%` }} />
      ))}
      {gaps.map((gap, position) => (
        <span key={position} className={styles.gap} style={placeIn(history, gap)} />
      ))}
      <div className={styles.scale} style={{ top: margin.top, bottom: margin.bottom }}>
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{series.scale.format(value)}</span>
        ))}
      </div>
      <ComposedChart responsive width="100%" height="100%" margin={margin} accessibilityLayer={false}>
        <XAxis hide dataKey="atMs" type="number" domain={[history.fromMs, history.toMs]} allowDataOverflow />
        <YAxis hide type="number" domain={[0, top]} />
        {lines.map(({ name, color, area, points }) => (
          <Area
            key={name}
            data={points}
            dataKey="value"
            stroke={color}
            strokeWidth={1.5}
            {...area}
            activeDot={false}
            isAnimationActive={false}
          />
        ))}
      </ComposedChart>
    </div>
  );
});

/** Shows the time labels. It must be the last child of an element with the class `strips`. */
export function TimeAxis({ history }: { readonly history: History }): ReactNode {
  const ticks = ticksOf(history).filter((atMs) => {
    const percent = percentOf(history, atMs);
    return percent > labelledPercent.from && percent < labelledPercent.to;
  });
  return (
    <div className={styles.axis} aria-hidden>
      {ticks.map((atMs) => (
        <span key={atMs} style={{ left: `${percentOf(history, atMs)}%` }}>
          {formatTick(history.range, atMs)}
        </span>
      ))}
      <span>now</span>
    </div>
  );
}
