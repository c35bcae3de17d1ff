import { expect, test } from "vitest";
import { Backlogs } from "./backlogs.ts";

test("owners take turns, and an owner with a new file comes first, however long the previous batch took", () => {
  const backlogs = new Backlogs();
  for (const ownerId of [1, 2, 3]) backlogs.set(ownerId, { text: 0 });
  backlogs.set(4, { text: 1e9, scan: 0 });
  const served = (...seconds: number[]) => seconds.map((second) => backlogs.next("text", second * 1000));
  expect(served(0, 1, 19, 21, 22)).toEqual([1, 2, 2, 2, 3]);
  backlogs.markFresh(1);
  expect(served(35, 39, 40.5)).toEqual([1, 1, 3]);
});

test("an owner who uploads constantly delays neither the backlog nor the scans of another", () => {
  const backlogs = new Backlogs();
  backlogs.set(1, { text: 0, scan: 0 });
  backlogs.set(2, { text: 0 });
  backlogs.set(3, { scan: 0 });
  const served = Array.from({ length: 120 }, (_, second) => {
    backlogs.markFresh(1);
    return backlogs.next("text", second * 1000);
  });
  expect(served.filter((ownerId) => ownerId === 2).length).toBeGreaterThan(40);
  expect(backlogs.next("scan", 120_000)).toBe(3);
});
