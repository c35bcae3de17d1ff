import { createMetrics } from "@holdfast/observability";
import { expect, test } from "vitest";
import { mergeMetrics } from "./merge-metrics.ts";

test("each metric is described once, and is followed by the samples of all roles", () => {
  const metrics = createMetrics();
  metrics.counter({ name: "calls_total", help: "Calls", labels: { kind: "# HELP {a}" } }).add(2);
  metrics.histogram({ name: "delay", help: "Delay" }, []).observe(3);
  const text = metrics.render();
  const roles = [
    { name: "master-1", text },
    { name: "gateway-1", text: "" },
    { name: "node-1", text },
  ];
  expect(mergeMetrics(roles)).toBe(`# HELP calls_total Calls
# TYPE calls_total counter
calls_total{process="master-1",kind="# HELP {a}"} 2
calls_total{process="node-1",kind="# HELP {a}"} 2
# HELP delay Delay
# TYPE delay histogram
delay_bucket{process="master-1",le="+Inf"} 1
delay_sum{process="master-1"} 3
delay_count{process="master-1"} 1
delay_bucket{process="node-1",le="+Inf"} 1
delay_sum{process="node-1"} 3
delay_count{process="node-1"} 1
`);
});
