import { sumOf } from "@holdfast/base";
import { formatRate } from "../../../lib/format.ts";
import type { ClusterNode } from "../model/cluster.ts";
import { scrubOf, scrubText } from "../model/scrub.ts";
import { notKnown, type Property } from "../parts/properties.tsx";

/** Returns the properties that the nodes of one machine report, combined into one list. */
export function propertiesOfNodes(nodes: readonly ClusterNode[]): readonly Property[] {
  const reporting = nodes.filter(({ isSilent }) => !isSilent);
  const distinct = (texts: readonly string[]) => [...new Set(texts)].filter((text) => text !== "").join(", ");
  const rate = (field: `${"read" | "write"}BytesPerSecond`) => formatRate(sumOf(reporting, (node) => node[field]));
  const latency = (field: `${"read" | "write"}P95TenthMs`) => {
    const latencyMs = Math.max(...reporting.map((node) => node[field])) / 10;
    return latencyMs === 0 ? "no recent requests" : `${latencyMs.toFixed(latencyMs < 10 ? 1 : 0)} ms`;
  };
  const ifReporting = (text: () => string) => (reporting.length === 0 ? notKnown : text());
  const scrub = scrubOf(nodes);
  const caution = distinct(nodes.map((node) => node.caution));
  return [
    ["Network interface", distinct(nodes.map(({ ip }) => ip)) || notKnown],
    ["MAC address", distinct(nodes.map(({ mac }) => mac)) || notKnown],
    ["Traffic", ifReporting(() => `in ${rate("writeBytesPerSecond")}, out ${rate("readBytesPerSecond")}`)],
    [
      "Latency (95th percentile)",
      ifReporting(() => `writes: ${latency("writeP95TenthMs")}, reads: ${latency("readP95TenthMs")}`),
    ],
    ["Scrub", scrub === undefined ? notKnown : scrubText(scrub)],
    caution !== "" && ["Warning", caution],
  ];
}
