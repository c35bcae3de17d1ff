import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { ada, startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { entryAt } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { mkdir } from "./change.ts";
import { cp } from "./copy.ts";
import { versionsGet, versionsPin, versionsLs, versionsRestore, versionsRm } from "./versions.ts";

let cluster: HttpGateway;
let directory: string;
beforeAll(async () => {
  cluster = await startHttpGateway();
  directory = await mkdtemp(path.join(tmpdir(), "holdfast-versions-"));
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

/** Returns the output of `--json`. */
async function run(command: Command, ...words: string[]): Promise<unknown> {
  const context = recordedContext();
  let printed: unknown;
  await command.run(words, { ...context, output: { ...context.output, document: (value) => void (printed = value) } });
  return printed;
}

test("versions are listed, pinned, restored, deleted and downloaded", async () => {
  const first = Buffer.alloc(9000, "first");
  for (const content of [first, Buffer.from("second")]) await cluster.put("a.txt", content, { conflict: "replace" });
  const ids = async () => {
    const { versions } = (await run(versionsLs, "/a.txt")) as { versions: { versionId: string }[] };
    return versions.map(({ versionId }) => versionId);
  };
  const [kept = "", oldest = ""] = await ids();
  await run(versionsPin, "/a.txt", kept, "--name", "As signed");
  await run(versionsPin, "/a.txt", kept);
  await run(versionsRestore, "/a.txt", oldest);
  const [restored = ""] = await ids();
  await run(versionsRm, "/a.txt", oldest);
  await expect(run(versionsRm, "/a.txt", restored)).rejects.toMatchObject({ kind: "precondition" });
  await expect(run(versionsRm, "/a.txt", kept)).rejects.toThrow(`Version ${kept} is pinned`);
  expect(await run(versionsLs, "/a.txt")).toMatchObject({
    versions: [
      { versionId: restored, sizeBytes: 9000, by: ada.email, isCurrent: true, name: "" },
      { versionId: kept, sizeBytes: 6, isCurrent: false, isKept: true, name: "As signed" },
    ],
    olderBytes: 6,
  });
  for (const [id, content] of [
    [kept, "second"],
    [restored, String(first)],
  ] as const) {
    await run(versionsGet, "/a.txt", id, directory);
    expect(await readFile(path.join(directory, "a.txt"), "utf8")).toBe(content);
  }
});

test("cp -r waits until a large folder is completely copied", async () => {
  await cluster.put("b.txt", Buffer.alloc(9000));
  await run(mkdir, "/0");
  await run(cp, "/b.txt", "/0");
  await expect(run(cp, "/0", "/1")).rejects.toThrow("Use -r");
  for (let level = 1; level <= 6; level++) {
    await run(mkdir, `/${level}`);
    for (const half of ["a", "b"]) await run(cp, "-r", `/${level - 1}`, `/${level}/${half}`);
  }
  expect((await entryAt(await openSession(), "/6")).treeFileCount).toBe(64n);
});
