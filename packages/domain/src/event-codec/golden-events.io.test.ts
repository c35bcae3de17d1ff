import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { toHex } from "@holdfast/base";
import { EventSchema } from "@holdfast/proto/events/v1/events";
import { describe, expect, it } from "vitest";
import { evolveBatch } from "../features.ts";
import type { DomainEvent } from "../kernel/events.ts";
import { setCounter } from "../kernel/state.ts";
import { isDerivedKey, tablesOf } from "../store/tables.ts";
import { sampleEvents } from "../testing/events/sample-events.ts";
import { sampleFileName } from "../testing/events/sample-file-name.ts";
import { MemoryView } from "../testing/memory-view.ts";
import { decodeBatch, encodeBatch, eventFromWire, eventToWire } from "./event-codec.ts";

const folder = new URL("../../testdata/events/v1/", import.meta.url);
const names = sampleEvents.map((event, position) => sampleFileName(position, event));

function readEvent(name: string): DomainEvent {
  return eventFromWire(fromBinary(EventSchema, new Uint8Array(readFileSync(new URL(name, folder)))));
}

function fold(events: readonly DomainEvent[]): MemoryView {
  const view = new MemoryView();
  for (const [position, event] of events.entries()) {
    const context = { index: position + 1, atMs: 1_700_000_000_000 + position, actor: "test" };
    const batch = { ...context, requestId: "", events: [event], outcome: new Uint8Array(), sequence: 1 };
    evolveBatch(tablesOf(view), batch, context);
  }
  return view;
}

describe("stored events of all versions", () => {
  it("contain every kind of event", () => {
    expect(readdirSync(folder).sort()).toEqual(names);
    const kinds = EventSchema.oneofs[0]?.fields.map((field) => field.localName).sort();
    expect([...new Set(sampleEvents.map((event) => event.kind))].sort()).toEqual(kinds);
  });

  it.each(names)("%s decodes to the sample event and encodes to the same bytes", (name) => {
    const position = names.indexOf(name);
    const bytes = new Uint8Array(readFileSync(new URL(name, folder)));
    const event = eventFromWire(fromBinary(EventSchema, bytes));
    expect(event).toEqual(sampleEvents[position]);
    expect(toBinary(EventSchema, eventToWire(event))).toEqual(bytes);
  });

  it("are read from a stored batch, with the person and device that made the change", () => {
    const stored =
      "0a0272311206757365723a371880d095ffbc312205aa010208012a0201023009388080babbc82e4a0a08071080808080808040";
    const batch = {
      requestId: "r1",
      actor: "user:7",
      atMs: 1_700_000_000_000,
      datedAtMs: 1_600_000_000_000,
      events: [{ kind: "nodeUp", nodeId: 1 }],
      outcome: Uint8Array.of(1, 2),
      sequence: 9,
      changer: { userId: 7, deviceId: 2 ** 48 },
    } as const;
    expect(toHex(encodeBatch(batch))).toBe(stored);
    expect(decodeBatch(new Uint8Array(Buffer.from(stored, "hex")))).toEqual(batch);
  });

  it("can be applied", () => {
    expect(() => fold(names.map(readEvent))).not.toThrow();
  });

  // A log that an earlier build wrote must give the same rows. The hash covers the rows of commit b56f2c7a, except for
  // its change journal and the rows of `rowsRestored`, which was never part of a log.
  it("of commit b56f2c7a fold to the rows that they always did", () => {
    const events = names
      .slice(0, 310)
      .map(readEvent)
      .filter(({ kind }) => kind !== "featureLevelRaised");
    const view = fold([{ kind: "featureLevelRaised", level: 10 }, ...events]);
    // Only that commit writes this counter, and the upgrade deletes it.
    setCounter(tablesOf(view), "versions:hasDaily", 1);
    const compared = view.all().filter(([key]) => !isDerivedKey(key));
    const lines = compared.map((row) => row.map((bytes) => toHex(bytes)).join("=")).sort();
    expect(hash("sha256", lines.join("\n"))).toBe("d9efb227cec5ec4834006022fec0805f7cafccd64463202999eb6d92676bf93b");
  });
});
