import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  type EdgeClient,
  type LocalMachine,
  separateProcesses,
  signIn,
  smallestCluster,
  startLocalCluster,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";

const testdata = path.resolve(import.meta.dirname, "../../../packages/previews/testdata");

let cluster: LocalMachine;
let ada: EdgeClient;
let picture: Buffer;
beforeAll(async () => {
  cluster = await startLocalCluster({ flags: [...smallestCluster, ...separateProcesses] });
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

const ask = ({ entryId, versionId }: Stored): Promise<Response> =>
  fetch(`${cluster.origin}/api/v1/files/${entryId}/thumbnail?version=${versionId}`, {
    headers: { Authorization: `Bearer ${ada.token}` },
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

// CI covers many concurrent thumbnails and a deleted cache in limits.process.test.ts.
test("serves many thumbnails concurrently while the gateway is killed and its cache is deleted", async () => {
  const files = await Promise.all(Array.from({ length: 200 }, (_, index) => store(`${index}.psd`)));
  const first = Promise.allSettled(files.map(askUntilShown));
  await ask(files[0] ?? (await store("b.psd")));
  await cluster.killRole("gateway-1");
  await rm(path.join(cluster.dataPath, "cache"), { recursive: true, force: true });
  await first;
  await cluster.untilServing();
  expect(new Set(await Promise.all(files.map(askUntilShown)))).toEqual(new Set(["WEBP"]));
});
