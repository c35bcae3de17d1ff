import { create, toBinary } from "@bufbuild/protobuf";
import { EventBatchSchema, EventSchema } from "@holdfast/proto/events/v1/events";
import { describe, expect, it } from "vitest";
import { levelZeroFormat, formatOfEntry, formatOfRows } from "./data-format.ts";

describe("formatOfEntry and formatOfRows", () => {
  const event = create(EventSchema, { event: { case: "userDisabled", value: { userId: 1n } } });
  const needs = (fields: object): number =>
    formatOfEntry(toBinary(EventBatchSchema, create(EventBatchSchema, { sequence: 1n, events: [event], ...fields })));

  it("return 1 for everything that the first release knows", () => {
    expect(needs({})).toBe(1);
    expect(needs({ datedAtMs: 5n })).toBe(levelZeroFormat);
  });

  it("return a later format for rows of newer tables", () => {
    const rows = (...tags: readonly number[]) => tags.map((tag) => ({ key: Uint8Array.of(tag, 1), value: undefined }));
    expect(formatOfRows(rows(0x01, 0x3b, 0x60))).toBe(1);
    expect(formatOfRows(rows(0x01, 0x3c))).toBe(levelZeroFormat);
  });
});
