import { createSimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import type { AppendRequest } from "../core/messages.ts";
import type { PersistRequest } from "../core/output.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";
import { makeEntries } from "../log-store/log-store.contract.ts";
import { LogWriter } from "./log-writer.ts";

function start() {
  const world = createSimWorld("log writer");
  const written: (number | undefined)[] = [];
  const { timers, clock } = world.machine("m").startProcess();
  const writer = new LogWriter({
    store: {
      append: async ({ append: [first] }) => void written.push(first?.index),
      mark: async () => undefined,
      isMarked: true,
    },
    timers,
    clock,
    installer: { install: async () => expect.fail("there is no snapshot") },
    promises: { takeDue: () => undefined, takeChanged: () => undefined, isChanged: false },
  });
  return { world, writer, written };
}

const request = (index: number): PersistRequest => ({
  token: index,
  append: makeEntries(index, index, 1),
  mustSync: true,
});

const append = (index: number): AppendRequest => ({
  kind: "appendRequest",
  from: 1 as PeerId,
  to: 2 as PeerId,
  term: 1 as Term,
  commit: 0 as LogIndex,
  previous: { term: 1 as Term, index: (index - 1) as LogIndex },
  entries: makeEntries(index, index, 1),
});

describe("LogWriter", () => {
  it("writes after the messages of the same turn were sent, and in order", async () => {
    const { world, writer, written } = start();
    const done: number[] = [];
    await writer.write(request(1));
    const writes = [
      writer.write(request(2), [append(2)]),
      writer.write(request(3)),
      writer.write(request(4), [append(4)]),
    ];
    for (const [position, write] of writes.entries()) void write.then(() => done.push(position + 2));
    for (let step = 0; step < 20; step++) await Promise.resolve();
    expect(written).toEqual([1]);
    await world.runFor(1);
    expect(written).toEqual([1, 2, 3, 4]);
    expect(done).toEqual([2, 3, 4]);
    await writer.write(request(5), [{ ...append(5), entries: [] }]);
    expect(written).toEqual([1, 2, 3, 4, 5]);
  });

  it("writes waiting requests before it stops", async () => {
    const { world, writer, written } = start();
    const write = writer.write(request(1), [append(1)]);
    await writer.settled();
    await write;
    expect(written).toEqual([1]);
    await world.runFor(1);
    expect(written).toEqual([1]);
  });
});
