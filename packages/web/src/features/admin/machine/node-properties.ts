import { sumOf } from "@holdfast/base";
import { formatRate } from "../../../lib/format.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { scrubOf, scrubText } from "../model/scrub.ts";
import { notKnown, type Property } from "../parts/properties.tsx";

/** What the nodes of one machine report. */
export function propertiesOfNodes(nodes: readonly ClusterNode[]): readonly Property[] {
  const heard = nodes.filter(({ isSilent }) => !isSilent);
  const distinct = (texts: readonly string[]) => [...new Set(texts)].filter((text) => text !== "").join(", ");
  const rate = (field: `${"read" | "write"}BytesPerSecond`) => formatRate(sumOf(heard, (node) => node[field]));
  const latency = (field: `${"read" | "write"}P95TenthMs`) => {
    const latencyMs = Math.max(...heard.map((node) => node[field])) / 10;
    return latencyMs === 0 ? "none lately" : `${latencyMs.toFixed(latencyMs < 10 ? 1 : 0)} ms`;
  };
  const ifHeard = (text: () => string) => (heard.length === 0 ? notKnown : text());
  const scrub = scrubOf(nodes);
  const caution = distinct(nodes.map((node) => node.caution));
  return [
    ["Network interface", distinct(nodes.map(({ ip }) => ip)) || notKnown],
    ["MAC", distinct(nodes.map(({ mac }) => mac)) || notKnown],
    ["Traffic", ifHeard(() => `in ${rate("writeBytesPerSecond")}, out ${rate("readBytesPerSecond")}`)],
    ["Slowest 5 %", ifHeard(() => `writes: ${latency("writeP95TenthMs")}, reads: ${latency("readP95TenthMs")}`)],
    ["Scrub", scrub === undefined ? notKnown : scrubText(scrub)],
    caution !== "" && ["Warning", caution],
  ];
}
