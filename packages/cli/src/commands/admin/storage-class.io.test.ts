import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../../command.ts";
import { recordedContext } from "../../testing/recorded-context.ts";
import { storageClassReplicas } from "./housekeeping.ts";
import { adminStatus } from "./status.ts";
import {
  storageClassLs,
  storageClassPause,
  storageClassResume,
  storageClassSet,
  storageClassShow,
} from "./storage-class.ts";

let cluster: HttpGateway;

beforeAll(async () => {
  cluster = await startHttpGateway({ nodeCount: 3 });
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
});

async function run(command: Command, ...words: string[]) {
  const context = recordedContext();
  await command.run(words, context);
  return context;
}

const shown = async () => (await run(storageClassShow)).documents[0];
const untilShown = (fields: object) => expect.poll(shown, { timeout: 20_000 }).toMatchObject(fields);

test("an administrator previews a parity class, sets it without a terminal, and follows the conversion", async () => {
  const entryId = await cluster.store("video.bin", new Uint8Array(4 * 65_536).fill(7));
  await untilShown({ storageClass: "replicas-3", diskUsePercent: 300, failuresLeft: 2 });
  expect((await run(storageClassLs)).lines[0]).toMatch(/parity-2 .* 200 % .* too few machines/);
  await expect(run(storageClassSet, "parity-2")).rejects.toThrow("requires 4 machines");
  const preview = await run(storageClassSet, "parity-1", "--dry-run");
  expect(preview.documents).toMatchObject([{ classChange: { storedAfterBytes: 6 * 65_536, isWeaker: true } }]);
  expect(await shown()).toMatchObject({ storageClass: "replicas-3" });

  await run(storageClassPause);
  const { notes, questions } = await run(storageClassSet, "parity-1", "--now");
  expect(notes[0]).toContain("While one machine is offline, any additional damage loses files.");
  expect(questions).toEqual([]);
  await untilShown({ storageClass: "parity-1", conversion: { state: "paused", leftBytes: 4 * 65_536 } });
  await expect(run(storageClassShow, "--wait", "--timeout", "1s")).rejects.toThrow("did not finish in time");
  await run(storageClassResume);
  const { documents } = await run(storageClassShow, "--wait");
  expect(documents).toMatchObject([{ diskUsePercent: 150, failuresLeft: 1, conversion: { state: "done" } }]);

  // The leader caches the cluster's status for a second, so it can lag behind the conversion.
  const status = async () => (await run(adminStatus)).documents[0];
  await expect
    .poll(status)
    .toMatchObject({ storageClass: "parity-1", failuresLeft: 1, chunks: { healthy: 4, under: 0 } });
  expect(await cluster.gateway.files(cluster.caller, cluster.scope()).replicas(BigInt(entryId))).toMatchObject({
    storageClass: "parity-1",
    failuresLeft: 1,
    shortChunkCount: 0,
    stripedChunkCount: 4,
    stripeDataCount: 2,
  });
  await expect(run(storageClassReplicas, "2")).rejects.toThrow("holdfast storage-class set replicas-3");
});
