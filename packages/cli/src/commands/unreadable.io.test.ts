import { mkdtemp, readdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { exitCodeOf } from "../exit-code.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { ls } from "./browse.ts";
import { mkdir, mv } from "./change.ts";
import { cp } from "./copy.ts";
import { cat, get } from "./get.ts";
import { put } from "./put.ts";

let cluster: HttpGateway;
let directory: string;
let lostId: string;

async function run(command: Command, words: readonly string[], options: { readonly answer?: string } = {}) {
  const context = recordedContext(options);
  const { code, message } = await command.run(words, context).then(
    () => ({ code: 0, message: "" }),
    (error: Error) => ({ code: exitCodeOf(error), message: error.message }),
  );
  return { ...context, code, message };
}

/** Damages every replica of a file's last chunk, and waits until the file is listed as lost. */
async function lose(entryId: string, name: string): Promise<void> {
  await cluster.damage(entryId, -1);
  await vi.waitFor(async () => {
    await (await cluster.get(entryId, { Range: "bytes=-9000" })).arrayBuffer();
    expect((await run(ls, ["/"])).notes).toContain(`unreadable: ${name}  (lost)`);
  }, 20_000);
}

beforeAll(async () => {
  cluster = await startHttpGateway();
  directory = await mkdtemp(path.join(tmpdir(), "holdfast-unreadable-"));
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
  await cluster.store("good", Buffer.alloc(9000, "good"));
  await cluster.store("empty", Buffer.alloc(0));
  lostId = await cluster.store("lost", Buffer.alloc(1_500_000, "lost"));
  await lose(lostId, "lost");
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

test("a lost file is refused before its first byte, and its other parts can be read", async () => {
  const response = await cluster.get(lostId);
  expect([response.status, await response.json()]).toMatchObject([
    500,
    { kind: "dataLoss", message: expect.stringContaining("has been lost") },
  ]);
  expect(await (await cluster.get(lostId, { Range: "bytes=0-3" })).text()).toBe("lost");
  expect(await run(get, ["/lost", path.join(directory, "one")])).toMatchObject({
    code: 9,
    message: expect.stringMatching(/^\/lost: /),
  });
  expect(JSON.stringify((await run(ls, ["--recent"])).documents)).not.toContain('"opened"');
});

test("a file whose nodes are all down is unavailable, not lost", async () => {
  const other = await startHttpGateway();
  onTestFinished(() => other.stop());
  const entryId = await other.store("away", Buffer.alloc(9000));
  for (const node of other.cluster.nodes) node.kill();
  await vi.waitFor(async () => {
    const response = await other.get(entryId);
    expect([response.status, await response.json()]).toMatchObject([
      503,
      { message: expect.stringContaining("temporarily unavailable") },
    ]);
  }, 30_000);
});

test("get -r, get --zip and cat report a lost file, continue, and exit with 8", async () => {
  const tree = await run(get, ["-r", "/", path.join(directory, "tree")]);
  expect(tree.code).toBe(8);
  expect(tree.documents).toContainEqual(expect.objectContaining({ messageType: "error", path: "/lost" }));
  expect(await readdir(path.join(directory, "tree"))).toEqual(["empty", "good"]);

  const zip = await run(get, ["--zip", "/", path.join(directory, "all.zip")]);
  expect(zip).toMatchObject({ code: 8, notes: expect.arrayContaining([expect.stringMatching(/^skipped: lost: /)]) });
  expect(await readFile(path.join(directory, "all.zip"), "latin1")).toContain("goodgood");
  const body = JSON.stringify({ entryIds: [lostId] });
  const refused = await fetch(`${cluster.origin}/api/v1/archives`, { method: "POST", headers: cluster.bearer, body });
  expect(await refused.json()).toMatchObject({ kind: "dataLoss", message: expect.stringContaining('"lost"') });

  expect(await run(cat, ["/lost", "/empty", "/lost"])).toMatchObject({
    code: 8,
    message: expect.stringMatching(/^2 /),
  });
});

test.each([[[]], [["--checksum"]]])(
  "put -r %j stores a lost file again, although it looks unchanged",
  async (flags) => {
    const name = `original${flags.join("")}`;
    const folder = await mkdtemp(path.join(directory, "originals-"));
    const bytes = Buffer.alloc(1_500_000, name);
    const entryId = await cluster.store(name, bytes);
    const modifiedAt = new Date(
      Number((await cluster.get(entryId, { Range: "bytes=0-0" })).headers.get("X-Modified-At-Ms")),
    );
    await writeFile(path.join(folder, name), bytes);
    await utimes(path.join(folder, name), modifiedAt, modifiedAt);
    const update = async () => (await run(put, ["-r", ...flags, `${folder}/.`, "/"])).documents[0];
    expect(await update()).toMatchObject({ messageType: "unchanged" });

    await lose(entryId, name);
    expect(await update()).toMatchObject({ messageType: "file" });
    expect(bytes.equals(Buffer.from(await (await cluster.get(entryId)).arrayBuffer()))).toBe(true);
  },
);

test("cp skips a lost file, and reports lost files in a copied folder", async () => {
  await run(mkdir, ["/folder"]);
  const files = await run(cp, ["/lost", "/good", "/folder"]);
  expect(files).toMatchObject({ code: 8, notes: [expect.stringMatching(/^skipped: \/lost: /)] });
  expect((await run(cp, ["/lost", "/good"])).code).toBe(9);
  await run(mv, ["/lost", "/folder"]);
  const folder = await run(cp, ["-r", "/folder", "/copy"]);
  expect(folder).toMatchObject({ code: 8, notes: ["unreadable: /copy/lost  (lost)"] });
});
