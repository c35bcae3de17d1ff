import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { silentLogger } from "@holdfast/observability";
import { RollbackEvidence } from "@holdfast/proto/events/v1/cluster";
import { expect, onTestFinished, test } from "vitest";
import { resetStartRecord, StartRecord } from "./start-record.ts";

/** A master's folder that has been started once. */
async function start() {
  const base = await mkdtemp(path.join(tmpdir(), "holdfast-start-record-"));
  onTestFinished(() => rm(base, { recursive: true }));
  const at = (name: string) => path.join(base, name);
  const recordOf = (name: string) =>
    new StartRecord({ data: at(name), clusterId: "c", stateHome: at("state"), logger: silentLogger });
  await mkdir(at("data/raft"), { recursive: true });
  const record = recordOf("data");
  expect(await record.inspect()).toBeUndefined();
  await record.renew();
  return { at, record, recordOf };
}

test("a folder that is put back after a later start is detected, until that is dealt with", async () => {
  const { at, record } = await start();
  const snapshot = await readFile(at("data/start-record"));
  await record.renew();
  expect(await record.inspect()).toBeUndefined();
  await writeFile(at("data/start-record"), snapshot);
  expect(await record.inspect()).toBe(RollbackEvidence.LATER_START);
  await record.renew();
  expect(await record.inspect()).toBeUndefined();
});

test("a copy is detected on a machine that has never seen it, and a renamed folder is not a copy", async () => {
  const { at, record, recordOf } = await start();
  // Creation times have a resolution of a few milliseconds.
  await expect
    .poll(async () => {
      await rm(at("copy"), { recursive: true, force: true });
      await cp(at("data"), at("copy"), { recursive: true, preserveTimestamps: true });
      return recordOf("copy").inspect();
    })
    .toBe(RollbackEvidence.COPIED_FOLDER);
  await recordOf("copy").renew();
  expect(await record.inspect()).toBeUndefined();
  await rename(at("data"), at("moved"));
  expect(await recordOf("moved").inspect()).toBeUndefined();
});

test("damage and a restore are not taken for a rollback, and the flag is", async () => {
  const { at, record } = await start();
  await writeFile(at("data/start-record"), (await readFile(at("data/start-record"), "utf8")).replace("1", "0"));
  expect(await record.inspect()).toBeUndefined();
  await resetStartRecord(at("data"));
  expect(await record.inspect()).toBeUndefined();
  await writeFile(at("data/rolled-back"), "");
  expect(await record.inspect()).toBe(RollbackEvidence.FLAG);
  await record.renew();
  expect(await record.inspect()).toBeUndefined();
});
