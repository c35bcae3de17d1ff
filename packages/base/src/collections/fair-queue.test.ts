import fc from "fast-check";
import { expect, test } from "vitest";
import { accountClient, anonymousClient, linkClient, type ClientId } from "../client-id.ts";
import { FairQueue } from "./fair-queue.ts";

const clients = [
  accountClient(1),
  accountClient(2),
  linkClient(1, 10, "203.0.113.5"),
  linkClient(1, 10, "203.0.113.6"),
  linkClient(1, 11, undefined),
  anonymousClient("2001:db8::1"),
  anonymousClient("203.0.113.5"),
];

interface Item {
  readonly client: ClientId;
}

const topOf = ({ client }: Item) => client.split("/")[0];

test("the limits hold, no item is lost, and no client is served twice while another one waits", () => {
  const step = fc.oneof({ weight: 3, arbitrary: fc.constantFrom(...clients) }, fc.constant("shift" as const), fc.nat());
  fc.assert(
    fc.property(fc.array(step, { maxLength: 120, size: "max" }), (steps) => {
      const queue = new FairQueue<Item>({ perClientMax: 4, totalMax: 9 });
      let waiting: Item[] = [];
      const countOf = (item: Item) => waiting.filter((other) => topOf(other) === topOf(item)).length;
      /** For each waiting top-level client, the clients that were served since its last turn. */
      const servedBefore = new Map<string | undefined, (string | undefined)[]>();
      for (const one of steps) {
        let gone: Item | undefined;
        if (typeof one === "number") {
          gone = waiting[one % (waiting.length + 1)];
          if (gone !== undefined) expect(queue.delete(gone)).toBe(true);
        } else if (one === "shift") {
          const served = (gone = queue.shift());
          expect(served).toBe(waiting.find(({ client }) => served === undefined || client === served.client));
          if (served === undefined) continue;
          servedBefore.delete(topOf(served));
          for (const others of servedBefore.values()) {
            expect(others).not.toContain(topOf(served));
            others.push(topOf(served));
          }
        } else {
          const item = { client: one };
          waiting.push(item);
          gone = queue.push(one, item);
          expect(gone !== undefined).toBe(countOf(item) > 4 || waiting.length > 9);
          if (gone !== undefined) expect(countOf(gone)).toBe(Math.max(...waiting.map(countOf)));
        }
        waiting = waiting.filter((item) => item !== gone);
        const tops = new Set(waiting.map(topOf));
        for (const top of servedBefore.keys()) if (!tops.has(top)) servedBefore.delete(top);
        for (const top of tops) if (!servedBefore.has(top)) servedBefore.set(top, []);
        expect(queue.size).toBe(waiting.length);
      }
      expect([...queue.items()]).toEqual(waiting);
    }),
    { numRuns: 40 },
  );
});

test("all links of an account have one turn, which their visitors take in rotation", () => {
  const queue = new FairQueue<string>({ perClientMax: 10, totalMax: 10 });
  for (const name of ["a1", "a2"]) queue.push(linkClient(1, 10, "203.0.113.5"), name);
  queue.push(linkClient(1, 10, "203.0.113.6"), "b");
  queue.push(linkClient(1, 11, "203.0.113.5"), "c");
  for (const name of ["owner1", "owner2"]) queue.push(accountClient(1), name);
  expect(Array.from({ length: 6 }, () => queue.shift())).toEqual(["a1", "owner1", "c", "owner2", "b", "a2"]);
});

test("a client that is not ready is skipped and keeps its place", () => {
  const queue = new FairQueue<number>({ perClientMax: 10, totalMax: 10 });
  for (const id of [1, 2, 3]) queue.push(accountClient(id), id);
  expect([queue.shift((id) => id !== 1), queue.shift(), queue.shift()]).toEqual([2, 1, 3]);
});

test("the addresses of one IPv6 subscriber are one client", () => {
  expect(anonymousClient("2001:db8:1:2::1")).toBe("anonymous/2001:db8:1/2001:db8:1:2");
  expect(anonymousClient("2001:db8:1:2:a:b:c:d")).toBe("anonymous/2001:db8:1/2001:db8:1:2");
  expect(anonymousClient("203.0.113.5")).toBe("anonymous/203.0.113/203.0.113.5");
});
