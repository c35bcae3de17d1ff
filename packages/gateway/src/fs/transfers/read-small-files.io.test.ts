import { randomBytes } from "node:crypto";
import { DriveService } from "@holdfast/proto/drive/v1/drive";
import { TransferService } from "@holdfast/proto/drive/v1/transfers";
import { ErrorKind } from "@holdfast/proto/errors/v1/errors";
import { afterAll, expect, test, vi } from "vitest";
import { clientOf } from "../../testing/connect-clients.ts";
import { startHttpGateway } from "../../testing/http-gateway.ts";

const edge = await startHttpGateway({ gateway: { downloadSlotsMax: 8, transferWaitMsMax: 50 } });
afterAll(() => edge.stop());
const { token } = await edge.signIn();
const [drive, transfers] = [clientOf(edge, DriveService, token), clientOf(edge, TransferService, token)];
const store = async (name: string, bytes: Uint8Array) => ({ entryId: BigInt(await edge.store(name, bytes)) });

test("each file has its own result, in the order of the request", async () => {
  const [empty, inline, older, packed] = [randomBytes(0), randomBytes(10), randomBytes(20), randomBytes(50_000)];
  const replaced = await store("replaced", older);
  const { versionId = 0n } = (await drive.getEntry(replaced)).entry ?? {};
  await store("replaced", packed);
  const files = [await store("empty", empty), { entryId: 999_999n }, await store("inline", inline)];
  const { results } = await transfers.getFiles({ files: [...files, { ...replaced, versionId }, replaced] });
  const outcomes = results.map(({ error, content }) => error?.kind ?? Buffer.from(content));
  expect(outcomes).toEqual([empty, ErrorKind.NOT_FOUND, inline, older, packed]);
});

test("a request is limited in count and in bytes, and stops opening files at the limit", async () => {
  const file = await store("large", randomBytes(400_000));
  const times = (length: number) => ({ files: Array.from({ length }, () => file) });
  await expect(transfers.getFiles(times(257))).rejects.toThrow("at most 256 files");
  const opened = vi.spyOn(edge.masters.queries, "getFileLayout");
  const { results } = await transfers.getFiles(times(256));
  const kinds = results.map(({ error }) => error?.kind);
  expect(kinds).toEqual([undefined, undefined, ...Array.from({ length: 254 }, () => ErrorKind.TOO_LARGE)]);
  expect(opened.mock.calls.length).toBeLessThan(20);
});

test("a request needs download slots within its client's share", async () => {
  const files = [await store("held", randomBytes(100_000))];
  const [started, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<Uint8Array>()];
  vi.spyOn(edge.bytes, "readAtOnce").mockImplementationOnce(() => (started.resolve(), resumed.promise));
  const first = transfers.getFiles({ files });
  await started.promise;
  await expect(transfers.getFiles({ files })).rejects.toThrow("resource_exhausted");
  resumed.resolve(new Uint8Array());
  await first;
  expect((await transfers.getFiles({ files })).results[0]?.content).toHaveLength(100_000);
});
