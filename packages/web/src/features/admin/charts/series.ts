import { formatBytes, secondMs, sumOf } from "@holdfast/base";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { formatCount, formatDuration, formatItems, formatRate } from "../../../lib/format.ts";
import { ranges, type History, type Sample } from "./history.ts";

type ValueOf = (sample: Sample) => number | undefined;

/** The scale for each kind of value. */
const scales = {
  count: { topMin: 4, format: formatCount },
  bytes: { topMin: 1_000_000, format: formatBytes },
  bytesPerSecond: { topMin: 100_000, format: formatRate },
  tenthMs: { topMin: 100, format: formatLatency },
  permille: { topMin: 200, format: formatPermille },
};
const diskBusy = { title: "Disk busy time", scale: scales.permille };

/** The definition of one chart. */
export interface Series {
  readonly title: string;
  /**
   * By default, the first line is blue and the second orange. A line with its own colour has an area in that colour.
   * The names form the legend.
   */
  readonly lines: readonly { readonly name: string; readonly valueOf: ValueOf; readonly color?: string }[];
  /** The text below the title, which replaces the legend. */
  readonly note?: (history: History) => string;
  readonly isFilled?: boolean;
  /** The scale has a minimum height, so that noise looks flat. */
  readonly scale: { readonly topMin: number; readonly format: (value: number) => string };
  /** Returns false if a sample has no data for this series. */
  readonly isKnown?: (sample: Sample) => boolean;
  /** Formats the value of a sample that has data. */
  readonly read: (sample: Sample) => string;
  /** The text beside the current value, such as the worst node or the maximum in the range. */
  readonly remark: (history: History) => string;
  /** The longer text at the crosshair. It defaults to `read`. */
  readonly readFully?: (sample: Sample) => string;
}

/** Returns the highest value of a line, or 0 if the line is empty. */
export function topOf({ samples }: History, valueOf: ValueOf): number {
  return samples.reduce((top, sample) => Math.max(top, valueOf(sample) ?? 0), 0);
}

/** Rounds the top of a scale up, so that both the top and its half are round numbers. */
export function roundedTop(top: number): number {
  const step = Math.max(2, 10 ** Math.floor(Math.log10(top / 2)));
  return Math.ceil(top / step) * step;
}

/** Returns the text that is shown at the crosshair for a sample or a gap. */
export function readingOf(series: Series, sample: Sample | undefined): string {
  if (sample === undefined || series.isKnown?.(sample) === false) return "not known";
  return (series.readFully ?? series.read)(sample);
}

/**
 * Returns the remark for a value that was always zero, such as "none in 6 h". If the history has gaps, the remark is
 * "none recorded" instead.
 */
function noneIn({ samples, range, fromMs, toMs }: History): string {
  const knownMs = sumOf(samples, (sample) => sample.atMs - Math.max(fromMs, sample.fromMs));
  return knownMs >= toMs - fromMs ? `none in ${ranges[range].label}` : "none recorded";
}

function peakRemark(valueOf: ValueOf, format: (value: number) => string): Series["remark"] {
  return (history) => {
    const top = topOf(history, valueOf);
    return top === 0 ? noneIn(history) : `peak ${format(top)}`;
  };
}

function formatLatency(tenthMs: number): string {
  const ms = tenthMs / 10;
  return ms >= secondMs ? `${(tenthMs / (10 * secondMs)).toFixed(1)} s` : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}

function formatPermille(permille: number): string {
  return permille > 0 && permille < 10 ? "< 1 %" : `${Math.round(permille / 10)} %`;
}

function traffic(read: ValueOf, written: ValueOf): Series {
  const rates = (readBytes = 0, writtenBytes = 0) => `${formatBytes(readBytes)} and ${formatRate(writtenBytes)}`;
  return {
    title: "Read and written",
    lines: [
      { name: "read", valueOf: read },
      { name: "written", valueOf: written },
    ],
    scale: scales.bytesPerSecond,
    read: (sample) => rates(read(sample), written(sample)),
    remark: (history) => {
      const [topRead, topWritten] = [topOf(history, read), topOf(history, written)];
      return topRead + topWritten === 0 ? noneIn(history) : `peak ${rates(topRead, topWritten)}`;
    },
  };
}

/** Builds the lines and texts that compare the median node with the worst one. */
function spread(
  spreadOf: (sample: Sample) => Sample["busyPermille"],
  format: (value: number) => string,
): Pick<Series, "lines" | "read" | "readFully" | "remark"> {
  const read = (sample: Sample): string => {
    const median = spreadOf(sample)?.median;
    return median === undefined ? "no requests" : format(median);
  };
  const worstOf = (sample: Sample | undefined): string => {
    const { worst = 0, worstNode = "" } = (sample && spreadOf(sample)) ?? {};
    return worst === 0 ? "" : `${format(worst)} (${worstNode})`;
  };
  const worstValue: ValueOf = (sample) => spreadOf(sample)?.worst;
  return {
    lines: [
      { name: "median", valueOf: (sample) => spreadOf(sample)?.median },
      { name: "worst node", valueOf: worstValue },
    ],
    read,
    readFully: (sample) => (worstOf(sample) === "" ? read(sample) : `${read(sample)}, worst ${worstOf(sample)}`),
    remark: (history) => {
      if (worstOf(history.current) !== "") return `worst ${worstOf(history.current)}`;
      const top = topOf(history, worstValue);
      return top === 0 ? "" : `peak ${worstOf(history.samples.findLast((sample) => worstValue(sample) === top))}`;
    },
  };
}

/** Returns the number of chunks that have reduced protection or are unreadable. */
export const shortCount = (sample: Sample): number => sample.chunksUnder + sample.chunksMissing;
const balanceRate = (sample: Sample): number => Math.max(0, sample.copyBytesPerSecond - sample.repairBytesPerSecond);

/** The chart of chunks that have reduced protection or are unreadable. */
export const shortChunks: Series = {
  title: "Chunks at risk",
  lines: [
    { name: "at risk", valueOf: shortCount },
    { name: "unreadable", valueOf: (sample) => sample.chunksMissing },
  ],
  isFilled: true,
  scale: scales.count,
  read: (sample) => formatCount(shortCount(sample)),
  readFully: (sample) =>
    formatCount(shortCount(sample)) +
    (sample.chunksMissing === 0 ? "" : `, ${formatCount(sample.chunksMissing)} unreadable`),
  remark: peakRemark(shortCount, formatCount),
};

const totalCount = (sample: Sample): number => sample.chunksHealthy + sample.chunksOver + shortCount(sample);

/** The chart of all chunks by their protection. */
export const replicationHealth: Series = {
  title: "Chunks",
  lines: [
    { name: "fully protected", valueOf: (sample) => totalCount(sample) - shortCount(sample), color: "var(--ok)" },
    { name: "at risk", valueOf: shortCount, color: "var(--warn)" },
    { name: "unreadable", valueOf: (sample) => sample.chunksMissing, color: "var(--crit)" },
  ],
  scale: scales.count,
  read: (sample) => {
    const total = totalCount(sample);
    if (total === 0) return "none yet";
    if (shortCount(sample) === 0) return `${formatCount(total)} fully protected`;
    if (sample.chunksUnder === 0)
      return `${formatCount(sample.chunksMissing)} of ${formatCount(total)} chunks unreadable`;
    const unreadable = sample.chunksMissing === 0 ? "" : `, ${formatCount(sample.chunksMissing)} unreadable`;
    return `${formatCount(sample.chunksUnder)} of ${formatCount(total)} chunks at risk${unreadable}`;
  },
  remark: (history) => `at risk: ${shortChunks.remark(history)}`,
};

/** The chart that compares the request latency of the median node and the slowest node. */
export const latency: Series = {
  title: "Latency (99th percentile)",
  scale: scales.tenthMs,
  // Samples that were recorded by earlier versions of Holdfast have only `latencyTenthMs`, which is a different
  // percentile. If a sample has neither field, there were no requests.
  isKnown: (sample) => sample.p99TenthMs !== undefined || sample.latencyTenthMs === undefined,
  ...spread((sample) => sample.p99TenthMs, formatLatency),
};

/** The charts on the overview. */
export const clusterSeries: readonly Series[] = [
  {
    title: "Copied between nodes",
    lines: [
      { name: "repair", valueOf: (sample) => sample.repairBytesPerSecond },
      { name: "balancing, drain", valueOf: balanceRate },
    ],
    scale: scales.bytesPerSecond,
    read: (sample) => formatRate(sample.copyBytesPerSecond),
    readFully: (sample) =>
      balanceRate(sample) === 0
        ? formatRate(sample.repairBytesPerSecond)
        : `repair ${formatRate(sample.repairBytesPerSecond)}, balancing ${formatRate(balanceRate(sample))}`,
    remark: peakRemark((sample) => sample.copyBytesPerSecond, formatRate),
  },
  traffic(
    (sample) => sample.readBytesPerSecond,
    (sample) => sample.writeBytesPerSecond,
  ),
  latency,
  {
    title: "Failed requests",
    lines: [{ name: "failed", valueOf: (sample) => sample.failedRequests }],
    note: ({ intervalMs }) => `at the gateways, per ${formatDuration(intervalMs)}`,
    isFilled: true,
    scale: scales.count,
    isKnown: (sample) => sample.failedRequests !== undefined,
    read: (sample) => formatCount(sample.failedRequests ?? 0),
    remark: (history) => {
      const counted = history.samples.filter((sample) => sample.failedRequests !== undefined);
      // The live edge repeats the count of the last recorded sample.
      const recorded = counted.filter(({ atMs }) => atMs <= (history.current?.atMs ?? Infinity));
      const total = sumOf(recorded, (sample) => sample.failedRequests ?? 0);
      return total === 0
        ? noneIn({ ...history, samples: counted })
        : `${formatCount(total)} in ${ranges[history.range].label}`;
    },
  },
  {
    ...diskBusy,
    isKnown: (sample) => sample.busyPermille !== undefined,
    ...spread((sample) => sample.busyPermille, formatPermille),
  },
  {
    ...storage((sample) => (sample.nodesLive === 0 ? undefined : sample.usedBytes)),
    note: () => "replicas and parity on online nodes",
  },
];

function storage(valueOf: ValueOf): Series {
  return {
    title: "Storage used",
    lines: [{ name: "used", valueOf }],
    isFilled: true,
    scale: scales.bytes,
    isKnown: (sample) => valueOf(sample) !== undefined,
    read: (sample) => formatBytes(valueOf(sample) ?? 0),
    remark: ({ samples }) => {
      const values = samples.flatMap((sample) => valueOf(sample) ?? []);
      const change = (values.at(-1) ?? 0) - (values[0] ?? 0);
      if (values.length === 0) return "";
      return change === 0 ? "unchanged" : `${formatBytes(Math.abs(change))} ${change > 0 ? "more" : "less"}`;
    },
  };
}

/**
 * Returns the charts for one node, or for the nodes of one machine. The charts have gaps for the periods in which none
 * of these nodes was online.
 */
export function seriesOfNodes(nodeIds: readonly number[]): readonly Series[] {
  type NodeSample = Sample["nodes"][number];
  const own = (sample: Sample) =>
    sample.nodes.filter(({ nodeId, liveness }) => nodeIds.includes(nodeId) && liveness === Number(Liveness.LIVE));
  const combined =
    (combine: (left: number, right: number) => number, valueOf: (node: NodeSample) => number | undefined): ValueOf =>
    (sample) => {
      const values = own(sample).flatMap((node) => valueOf(node) ?? []);
      return values.length === 0 ? undefined : values.reduce((left, right) => combine(left, right));
    };
  const total = (valueOf: (node: NodeSample) => number) => combined((left, right) => left + right, valueOf);
  const isKnown = (sample: Sample): boolean => own(sample).length > 0;
  const slowest = combined(Math.max, (node) => node.p99TenthMs || undefined);
  const busiest = combined(Math.max, (node) => node.busyPermille);
  const againstMedian = (valueOf: ValueOf, median: ValueOf, format: (value: number) => string) => ({
    lines: [
      { name: "cluster median", valueOf: (sample: Sample) => (isKnown(sample) ? median(sample) : undefined) },
      { name: "here", valueOf },
    ],
    read: (sample: Sample) => {
      const value = valueOf(sample);
      return value === undefined ? "no requests" : format(value);
    },
    remark: peakRemark(valueOf, format),
  });
  const chunkCount = total((node) => node.chunkCount);
  return [
    {
      ...traffic(
        total((node) => node.readBytesPerSecond),
        total((node) => node.writeBytesPerSecond),
      ),
      isKnown,
    },
    {
      title: latency.title,
      scale: latency.scale,
      isKnown: (sample) => own(sample).some((node) => node.p99TenthMs !== undefined),
      ...againstMedian(slowest, (sample) => sample.p99TenthMs?.median, formatLatency),
    },
    {
      ...diskBusy,
      isKnown: (sample) => busiest(sample) !== undefined,
      ...againstMedian(busiest, (sample) => sample.busyPermille?.median, formatPermille),
    },
    {
      ...storage(total((node) => node.usedBytes)),
      note: ({ current }) => {
        const count = current && chunkCount(current);
        return count === undefined ? "replicas" : formatItems(count, "replica");
      },
    },
  ];
}
