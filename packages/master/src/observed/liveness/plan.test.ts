import { describe, expect, test } from "vitest";
import { livenessOf, planLiveness, type LivenessInfo, type LivenessView } from "./plan.ts";

const limits = { suspectAfterMs: 3000, deadAfterMs: 10_000 };

function info(fields: Partial<LivenessInfo>): LivenessInfo {
  return { nodeId: 1, name: "node-1", isDown: false, lastHeartbeatMs: undefined, isStreamOpen: true, ...fields };
}

function view(nowMs: number, nodes: readonly LivenessInfo[], watchingSinceMs = 0): LivenessView {
  return { nowMs, watchingSinceMs, limits, nodes };
}

describe("livenessOf", () => {
  test.each([
    { what: "a heartbeat a moment ago", node: info({ lastHeartbeatMs: 99_000 }), expected: "live" },
    { what: "silence just below the suspect time", node: info({ lastHeartbeatMs: 97_001 }), expected: "live" },
    { what: "silence of the suspect time", node: info({ lastHeartbeatMs: 97_000 }), expected: "suspect" },
    {
      what: "a broken stream at once",
      node: info({ lastHeartbeatMs: 99_999, isStreamOpen: false }),
      expected: "suspect",
    },
    { what: "silence just below the dead time", node: info({ lastHeartbeatMs: 90_001 }), expected: "suspect" },
    { what: "silence of the dead time", node: info({ lastHeartbeatMs: 90_000 }), expected: "dead" },
    { what: "never heard, long watched", node: info({}), expected: "dead" },
    { what: "down and heard again", node: info({ isDown: true, lastHeartbeatMs: 99_999 }), expected: "live" },
  ] as const)("$what: $expected", ({ node, expected }) => {
    expect(livenessOf(node, view(100_000, []))).toBe(expected);
  });

  test("a new leader declares no node dead for 8.5 s, except those that were already down", () => {
    const young = view(100_000, [], 91_501);
    expect(livenessOf(info({}), young)).toBe("unknown");
    expect(livenessOf(info({ isDown: true }), young)).toBe("dead");
    expect(livenessOf(info({}), view(100_000, [], 91_500))).toBe("dead");
  });

  test("a node that has announced a pause of 5 s is dead after 13.5 s of silence", () => {
    const after = (silenceMs: number) =>
      livenessOf(info({ lastHeartbeatMs: 100_000 - silenceMs, restMs: 5000 }), view(100_000, []));
    expect([after(13_499), after(13_500)]).toEqual(["suspect", "dead"]);
  });

  test("a leader that was paused waits again", () => {
    expect(livenessOf(info({ lastHeartbeatMs: 50_000 }), view(100_000, [], 99_000))).toBe("suspect");
  });
});

describe("planLiveness", () => {
  test("returns only differences from the committed state", () => {
    const nodes = [
      info({ nodeId: 1, lastHeartbeatMs: 99_900 }),
      info({ nodeId: 2, lastHeartbeatMs: 95_000 }),
      info({ nodeId: 3, lastHeartbeatMs: 80_000, isStreamOpen: false }),
      info({ nodeId: 4, lastHeartbeatMs: 80_000, isDown: true }),
      info({ nodeId: 5, lastHeartbeatMs: 99_500, isDown: true }),
      info({ nodeId: 6, lastHeartbeatMs: 99_500, isDown: true, isStreamOpen: false }),
      info({ nodeId: 7 }),
    ];
    expect(planLiveness(view(100_000, nodes))).toEqual({
      down: [
        { nodeId: 3, reason: "no heartbeat for 20 s, limit 10 s; its connection was lost" },
        { nodeId: 7, reason: "no heartbeat since this leader started listening, limit 8.5 s" },
      ],
      up: [5],
    });
  });
});
