import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { SeedResponseSchema } from "@holdfast/proto/seeds/v1/seeds";
import { expect, it } from "vitest";
import {
  describeLostMajority,
  describeMismatches,
  judgeFounding,
  judgeJoining,
  parseSeeds,
  type SeedAnswer,
} from "./plan.ts";

const seeds = ["a:7300", "b:7300", "c:7300"];
const answered = (
  seed: string,
  fields: Omit<MessageInitShape<typeof SeedResponseSchema>, "$typeName"> = {},
): SeedAnswer => ({
  seed,
  kind: "answered",
  response: create(SeedResponseSchema, { seed, seeds, ...fields }),
});
const states = {
  empty: (seed) => answered(seed),
  member: (seed) => answered(seed, { clusterId: "ours" }),
  foreign: (seed) => answered(seed, { clusterId: "theirs" }),
  witness: (seed) => answered(seed, { hasSeenCluster: true }),
  redirected: (seed) => answered(seed, { seed: "d:7300" }),
  otherSeeds: (seed) => answered(seed, { seeds: [seed] }),
  silent: (seed) => ({ seed, kind: "silent", reason: "connection refused" }),
  wrongSecret: (seed) => ({ seed, kind: "wrongSecret" }),
} satisfies Record<string, (seed: string) => SeedAnswer>;
type State = keyof typeof states;
const answersOf = (...names: readonly State[]) => names.map((name, at) => states[name](seeds[at] ?? ""));

it("reads seeds in any order and spelling as the same list", () => {
  expect(parseSeeds(["C", "b:7300", "a", "a:7300"])).toEqual({ ok: true, value: seeds });
  expect(parseSeeds(["[fd00::1]:7400", "10.0.0.1"])).toEqual({ ok: true, value: ["10.0.0.1:7300", "[fd00::1]:7400"] });
  for (const entry of ["http://a", "a:0", "a:65535", "fd00::1", "a b"]) expect(parseSeeds([entry]).ok).toBe(false);
});

it("allows a new cluster only if every seed confirms that it has none", () => {
  const names = Object.keys(states) as State[];
  const combinations = names.flatMap((first) =>
    names.flatMap((second) => names.map((third) => [first, second, third])),
  );
  const withOutcome = (kind: string) => combinations.filter((each) => judgeFounding(answersOf(...each)).kind === kind);
  expect(withOutcome("allowed")).toEqual([["empty", "empty", "empty"]]);
  expect(withOutcome("exists")).toEqual(
    combinations.filter((each) => each.includes("member") || each.includes("foreign")),
  );
  expect(judgeFounding(answersOf("empty", "empty", "empty"))).toEqual({ kind: "allowed", founder: "a:7300" });
  expect(judgeFounding([]).kind).toBe("unknown");
});

it("joins through any member, but not if the seeds belong to different clusters", () => {
  expect(judgeJoining(answersOf("empty", "silent", "member"), "a:7300")).toEqual({ kind: "ask", members: ["c:7300"] });
  expect(judgeJoining(answersOf("empty", "foreign", "member"), "a:7300").kind).toBe("wait");
});

it("gives up only if all other seeds reject the secret", () => {
  expect(judgeJoining(answersOf("empty", "wrongSecret", "wrongSecret"), "a:7300").kind).toBe("wrongSecret");
  expect(judgeJoining(answersOf("empty", "wrongSecret", "empty"), "a:7300")).toEqual({
    kind: "wait",
    reason: expect.stringContaining("was rejected by b:7300"),
  });
  expect(judgeJoining(answersOf("empty"), "a:7300").kind).toBe("wait");
});

it("reports a lost majority for empty volumes, but not for machines that are only offline", () => {
  const masters = ["a:7301", "b:7303", "c:7303"];
  expect(describeLostMajority(masters, answersOf("empty", "empty", "member"))).toContain(
    "2 of 3 have an empty data folder (a and b)",
  );
  expect(describeLostMajority(masters, answersOf("empty", "silent", "member"))).toBeUndefined();
});

it("warns a member about seeds with another cluster or another secret", () => {
  expect(describeMismatches("ours", answersOf("member", "silent", "empty"))).toEqual([]);
  expect(describeMismatches("ours", answersOf("member", "foreign", "wrongSecret"))).toEqual([
    "The seed b:7300 belongs to a different cluster than this machine.",
    expect.stringContaining("was rejected by c:7300"),
  ]);
});
