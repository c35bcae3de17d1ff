import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { auditActions } from "@holdfast/base";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { audit } from "./audit.ts";

const at = (day: number) => `2020-01-0${day}T12:00:00.000Z`;
const gap = { count: 3, from: at(2), until: at(3) };
const files = {
  "0-10.jsonl.gz": [
    { seq: 10, at: at(5), action: "file.read", user: "bo@example.org", path: "/Works\n\u001b[2J\u202e" },
    { seq: 11, at: at(6), action: "audit.disabled" },
    { seq: 12, at: at(8), action: "audit.enabled" },
    { seq: 12, at: at(9), action: "cluster.restored", details: { lostSince: at(8) } },
  ],
  "0-2.jsonl.gz": [
    { seq: 2, at: at(1), action: "file.read", user: "ada@example.org", device: "Laptop", deviceId: 4, path: "/Work/a" },
    { seq: 3, at: at(2), action: "file.preview", user: "ada@example.org", deviceId: 4, path: "/b" },
    { seq: 4, at: at(3), action: "item.moved", user: "ada@example.org", sessionId: 7, path: "/b", to: "/Work/b" },
    { seq: 5, at: at(4), action: "audit.gap", details: gap },
  ],
};

let cluster: HttpGateway;
beforeAll(async () => {
  cluster = await startHttpGateway();
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
  for (const [name, lines] of Object.entries(files))
    await cluster.store(name, gzipSync(lines.map((line) => `${JSON.stringify(line)}\n`).join("")));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

async function run(...words: string[]) {
  const context = recordedContext();
  await audit.run(["/", ...words], context);
  return context;
}

test.for([
  ["--user ADA@example.org --since 2020-01-02T00:00Z", [3, 4]],
  ["--until 2020-01-02T00:00Z", [2]],
  ["--device laptop", [2, 3]],
  ["--device 7", [4]],
  ["--action file.preview --action item", [3, 4]],
  ["--path /Work", [2, 4]],
  ["--action file,audit.gap", [2, 3, 5, 10]],
] as const)("%s selects the lines %j", async ([words, numbers]) => {
  const { documents } = await run(...words.split(" "));
  expect(documents).toMatchObject(numbers.map((seq) => ({ seq })));
});

test("a search by path names the item's former path", async () => {
  expect((await run("--path", "/Work/b/c")).notes.join()).toContain("also search for /b/c.");
});

test("an empty result says why it may not mean that nothing has happened", async () => {
  const { notes } = await run("--device", "Lapto", "--since", "2019-12-01T00:00Z", "--until", "2020-01-02T00:00Z");
  expect(notes.join("\n")).toMatch(/The log begins at .*does not name that device. It names Laptop/s);
  expect(notes.join()).not.toMatch(/turned off|ends at/);
  await expect(run("--since", "1h", "--until", "2h")).rejects.toThrow("must be earlier");
  await cluster.gateway.files(cluster.caller, cluster.scope()).mkdir({ parent: { id: 0n }, name: "Other" });
  await expect(audit.run(["/Other"], recordedContext())).rejects.toThrow("contains no audit log");
});

test("gaps and missing lines are reported whatever the filter, and control characters are escaped", async () => {
  const { lines, notes } = await run("--user", "bo@example.org");
  expect(lines).toEqual([expect.stringContaining(String.raw`/Works\u000a\u001b[2J\u202e`)]);
  expect(notes).toEqual(
    ["begins at", "(3 in total)", "6 to 9", "turned off between", "out of order", "was restored", "ends at"].map(
      (part) => expect.stringContaining(part),
    ),
  );
  await expect(run("--action", "read")).rejects.toThrow("is not an action");
  await cluster.store("0-13.jsonl.gz", gzipSync("null\n"));
  await expect(run()).rejects.toThrow();
});

test("a file that has been replaced is reported, and its original is read", async () => {
  const forged = gzipSync(`${JSON.stringify({ seq: 2, at: at(1), action: "file.read" })}\n`);
  await cluster.put("0-2.jsonl.gz", forged, { conflict: "replace" });
  const context = recordedContext();
  await expect(audit.run(["/", "--device", "Laptop"], context)).rejects.toThrow();
  expect([context.notes[0], context.documents.length]).toEqual([expect.stringContaining("has replaced 0-2"), 2]);
});

test("the reference lists exactly the actions of the audit log", () => {
  const page = readFileSync(new URL("../../../../docs/reference/audit-log.md", import.meta.url), "utf8");
  const firstCells = page.split("## Actions")[1]?.match(/^\| `[^|]*/gm) ?? [];
  expect(firstCells.join("").match(/[\w.]+/g)).toEqual(auditActions);
});
