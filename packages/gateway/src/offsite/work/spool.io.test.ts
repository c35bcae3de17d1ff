import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { Spool } from "./spool.ts";

test("records keep their order when they no longer fit in memory", async () => {
  await using spool = new Spool(tmpdir(), 10);
  const records = [6, 7, 1, 20].map((length) => new Uint8Array(length).fill(length));
  for (const record of records) await spool.add(record);
  expect([...spool]).toEqual(records);
});
