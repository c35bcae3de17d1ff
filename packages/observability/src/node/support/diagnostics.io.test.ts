import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readLogTail } from "./log-tail.ts";
import { packDiagnostics, unpackDiagnostics } from "./machine-diagnostics.ts";

test("the end of a log keeps an older warning despite many requests, and stays within its limit", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-log-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = path.join(folder, "gateway-1.log");
  const requests = Array.from({ length: 3000 }, (_, ms) => `{"level":"info","event":"http.request","ms":${ms}}\n`);
  const warning = '{"level":"warn","event":"a.b"}\n';
  await writeFile(`${file}.1`, warning);
  await writeFile(file, requests.join(""));

  expect(await readLogTail(file, 1e6, (line) => line)).toBe(warning + requests.slice(-500).join(""));
  expect(await readLogTail(file, 120, (line) => line)).toBe(requests.slice(-2).join(""));
});

test("a machine cannot add files outside its folder in the bundle", async () => {
  expect(unpackDiagnostics(await packDiagnostics({ "logs/node-1.log": "a" }))).toEqual({ "logs/node-1.log": "a" });
  const outside = await packDiagnostics({ "../status.json": "a" });
  expect(() => unpackDiagnostics(outside)).toThrow("malformed");
});
