import { describe, expect, test } from "vitest";
import { budgetMinutes, listParts } from "./parts.ts";
import { chooseNextPart, findPass, slotsFor, type ScheduledPart, type Slots } from "./schedule.ts";

/** Runs the parts on a virtual clock, and returns the minute at which each one started. */
function simulate(parts: readonly ScheduledPart[], slots: Slots, failing = ""): Record<string, number> {
  const starts: Record<string, number> = {};
  const endOf = ({ name, minutes }: ScheduledPart): number => (starts[name] ?? NaN) + minutes;
  for (let now = 0; now < Infinity;) {
    const pending = parts.filter(({ name }) => !(name in starts));
    const running = parts.filter((each) => endOf(each) > now);
    const passed = parts.filter((each) => endOf(each) <= now && each.name !== failing).map(({ name }) => name);
    const next = chooseNextPart({ pending, running, passed }, slots);
    if (next === undefined) now = Math.min(...running.map(endOf));
    else starts[next.name] = now;
  }
  return starts;
}

const part = (name: string, kind: ScheduledPart["kind"], minutes: number): ScheduledPart => ({ name, kind, minutes });
const twoCores = slotsFor(2, true);

describe("the schedule", () => {
  test("waiting parts run beside one computing part, and the longest parts start first", () => {
    const waiting = [1, 2, 3, 4].map((minutes) => part(`w${minutes}`, "waiting", minutes));
    const parts = [...waiting, part("c1", "computing", 1), part("c5", "computing", 5)];
    expect(simulate(parts, twoCores)).toEqual({ c5: 0, w4: 0, w3: 0, w2: 0, w1: 2, c1: 5 });
    expect(simulate(parts, slotsFor(2, false))).toEqual({ c5: 0, w4: 0, w3: 4, w2: 7, w1: 9, c1: 5 });
  });

  test("an exclusive part runs alone", () => {
    const [rolling, sync] = [part("rolling", "exclusive", 9), part("sync", "waiting", 2)];
    const parts = [rolling, sync, part("memory", "exclusive", 1), part("seeds", "computing", 3)];
    expect(simulate(parts, twoCores)).toEqual({ sync: 0, seeds: 0, rolling: 3, memory: 12 });
    expect(chooseNextPart({ pending: [sync], running: [rolling], passed: [] }, twoCores)).toBeUndefined();
  });

  test("a build starts first, and its failure holds back only the parts that need it", () => {
    const parts = [
      { ...part("compose", "waiting", 9), needs: "image" },
      part("sync", "waiting", 5),
      part("image", "waiting", 1),
    ];
    expect(simulate(parts, twoCores)).toEqual({ image: 0, sync: 0, compose: 1 });
    expect(simulate(parts, slotsFor(2, false), "image")).toEqual({ image: 0, sync: 1 });
  });
});

describe("the parts", () => {
  const settings = { seed: 1, minutes: budgetMinutes, folder: "/soak", workerCount: 1, longFormFiles: [] };

  test("the shares and estimates of the whole soak fit into its budget on two cores", () => {
    const parts = listParts(settings).filter(({ name, isOnRequest }) => !isOnRequest || /^(build|install)-/.test(name));
    const starts = simulate(parts, twoCores);
    const ends = parts.map(({ name, minutes }) => (starts[name] ?? Infinity) + minutes);
    expect(Math.max(...ends)).toBeLessThanOrEqual(budgetMinutes);
  });

  test("a shorter soak gives a part with seeds less time", () => {
    const parity = listParts({ ...settings, minutes: 9 }).find(({ name }) => name === "parity-1");
    expect(parity?.command.slice(-2)).toEqual(["--minutes", "2.8"]);
  });
});

describe("resuming", () => {
  const wanted = { name: "sync", revision: "abc", shareMinutes: 10 };
  const pass = { ...wanted, seed: 7, tookSeconds: 610 };

  test.each([{}, { seed: 7 }, { shareMinutes: 5 }])("an earlier pass counts for %o", (change) => {
    expect(findPass([pass], { ...wanted, ...change })).toBe(pass);
  });

  test.each([{ name: "s3" }, { revision: "abc+123" }, { seed: 8 }, { shareMinutes: 11 }])(
    "it does not count for %o",
    (change) => {
      expect(findPass([pass], { ...wanted, ...change })).toBeUndefined();
    },
  );
});
