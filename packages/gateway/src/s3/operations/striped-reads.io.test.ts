/** Reads a file in stripes through the web app's API, WebDAV and S3, while one of three machines is down. */
import { randomBytes } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { hourMs, must } from "@holdfast/base";
import { AdminService } from "@holdfast/proto/drive/v1/drive";
import { GetFileLayoutRequestSchema } from "@holdfast/proto/master/v1/content";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { clientOf } from "../../testing/connect-clients.ts";
import { DavClient } from "../../testing/dav-client.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3 } from "../../testing/s3-client.ts";

const chunkBytes = 300_000;
const content = randomBytes(6 * chunkBytes - 1001);
let http: HttpGateway;

beforeAll(async () => {
  http = await startHttpGateway({ chunkSizeBytes: chunkBytes });
});
afterAll(() => http.stop());

test("every protocol returns a whole file and its ranges while a machine is down", async () => {
  const dav = await DavClient.create(http, http.caller);
  const s3 = await connectS3(http, await http.serveS3());
  await dav.files().mkdir({ parent: { path: "/" }, name: "videos" });
  expect((await s3.send("PUT", "/videos/a", { body: content })).status).toBe(200);
  const token = http.bearer.Authorization.replace("Bearer ", "");
  const value = { storageClass: "parity-1", isImmediate: true };
  const admin = clientOf(http, AdminService, token);
  await admin.changeFleet({ command: { command: { case: "setStorageClass", value } } });
  // Otherwise, the lost chunk would be rebuilt after a few seconds, and later reads would not need its stripe.
  await admin.changeFleet({ command: { command: { case: "setTuning", value: { repairDelayMs: BigInt(hourMs) } } } });
  const { queries } = http.masters;
  const getStripe = vi.spyOn(queries, "getStripe");
  const principal = { kind: { case: "account", value: { userId: http.caller.userId } } } as const;
  const request = create(GetFileLayoutRequestSchema, { path: "/videos/a", principal });
  const locate = async () => (await queries.getFileLayout(request, http.scope())).chunks;
  const isConverted = async () => (await locate()).every(({ isStriped }) => isStriped);
  await expect.poll(isConverted, { timeout: 20_000 }).toBe(true);
  const nodeId = must((await locate())[2]?.places[0], "the chunk has a replica").nodeId;
  must(http.cluster.nodes[nodeId - 1], "the node exists").kill();

  const ways = {
    api: [`${http.origin}/api/v1/content?path=/videos/a`, http.bearer],
    webDav: [`${http.origin}/dav/videos/a`, dav.headers],
    s3: [s3.origin + s3.presign("GET", "/videos/a"), {}],
  } as const;
  const ranges = [
    [0, content.length],
    [2 * chunkBytes, 1],
    [2 * chunkBytes + 65_535, 70_001],
    [2 * chunkBytes - 3, chunkBytes + 7],
    [3 * chunkBytes - 1, content.length - 3 * chunkBytes + 1],
  ] as const;
  for (const [way, [url, headers]] of Object.entries(ways))
    for (const [start, length] of ranges) {
      getStripe.mockClear();
      const range = length === content.length ? {} : { Range: `bytes=${start}-${start + length - 1}` };
      const response = await fetch(url, { headers: { ...headers, ...range } });
      const what = `${way}, ${length} bytes from ${start}`;
      expect(response.status, what).toBe(length === content.length ? 200 : 206);
      expect(content.subarray(start, start + length).equals(await response.bytes()), what).toBe(true);
      expect(getStripe, what).toHaveBeenCalled();
    }
});
