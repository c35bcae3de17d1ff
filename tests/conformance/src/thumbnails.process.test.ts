import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { type EdgeClient, signIn } from "./edge-client.ts";
import { type LocalCluster, separateProcesses, smallestCluster, startLocalCluster } from "./local-cluster.ts";
import { waitFor } from "./wait-for.ts";

const testdata = path.resolve(import.meta.dirname, "../../../packages/previews/testdata");

let cluster: LocalCluster;
let ada: EdgeClient;
let picture: Buffer;
beforeAll(async () => {
  cluster = await startLocalCluster({ flags: [...smallestCluster, ...(inject("isSoak") ? separateProcesses : [])] });
  ada = await signIn(cluster.origin);
  picture = await readFile(path.join(testdata, "layers.psd"));
});
afterAll(async () => cluster.destroy());

interface Stored {
  readonly entryId: string;
  readonly versionId: string;
}

/** Stores the image with extra bytes appended, so that each file has unique content. */
const store = async (name: string): Promise<Stored> =>
  (await (await ada.put(name, Buffer.concat([picture, Buffer.from(name)]))).json()) as Stored;

const ask = ({ entryId, versionId }: Stored, who = ada): Promise<Response> =>
  fetch(`${cluster.origin}/api/v1/files/${entryId}/thumbnail?version=${versionId}`, {
    headers: { Authorization: `Bearer ${who.token}` },
  });

/** Retries as the page does. */
async function askUntilShown(file: Stored): Promise<string> {
  for (;;) {
    const response = await ask(file);
    const bytes = Buffer.from(await response.arrayBuffer());
    if (response.status === 200) return bytes.toString("latin1", 8, 12);
    if (response.status !== 429) throw new Error(`${response.status}: ${bytes.toString()}`);
    await delay(1000 * Number(response.headers.get("retry-after")));
  }
}

test("npm start shows thumbnails, to users who may read the file", async () => {
  const file = await store("a.psd");
  expect(await askUntilShown(file)).toBe("WEBP");
  const stranger = { email: "bob@example.org", password: "another long one" };
  await ada.admin.createUser(stranger);
  const answer = await ask(file, await signIn(cluster.origin, stranger));
  expect(answer.status).toBe(404);
});

// CI covers many concurrent thumbnails and a deleted cache in limits.process.test.ts.
if (inject("isSoak"))
  test("serves many thumbnails concurrently while the gateway is killed and its cache is deleted", async () => {
    const files = await Promise.all(Array.from({ length: 200 }, (_, index) => store(`${index}.psd`)));
    const first = Promise.allSettled(files.map(askUntilShown));
    await ask(files[0] ?? (await store("b.psd")));
    await cluster.kill("gateway-1");
    await rm(path.join(cluster.dataPath, "cache"), { recursive: true, force: true });
    await first;
    await waitFor(
      "the gateway",
      async () => (await fetch(`${cluster.origin}/readyz`).catch(() => undefined))?.ok === true,
    );
    expect(new Set(await Promise.all(files.map(askUntilShown)))).toEqual(new Set(["WEBP"]));
  });
