import { afterAll, beforeAll, expect, test } from "vitest";
import { apiOf } from "../../testing/calls.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";

const segmentBytes = 65_536;
let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway({ gateway: { segmentBytes } });
});
afterAll(() => edge.stop());

let putCount = 0;
/** Identical content would not create a version, so each call sends different bytes unless `byte` is given. */
const put = (query: string, headers: Record<string, string> = {}, sizeBytes = 1, byte = ++putCount) =>
  fetch(`${edge.origin}/api/v1/files?conflict=replace&${query}`, {
    method: "PUT",
    headers: { ...edge.bearer, ...headers },
    body: new Uint8Array(sizeBytes).fill(byte),
  });
const at = async (path: string) => (await edge.gateway.files(edge.caller, edge.scope()).stat({ path })).entry;

test.each([1, 5000, 3 * segmentBytes])(
  "only one of several uploads of %i bytes with the same condition succeeds",
  async (sizeBytes) => {
    const race = async (headers: Record<string, string>) => {
      const answers = await Promise.all([1, 2, 3].map(() => put(`name=${sizeBytes}`, headers, sizeBytes)));
      expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 412, 412]);
      return answers.find(({ ok }) => ok)?.headers.get("etag") ?? "";
    };
    expect((await put(`name=${sizeBytes}`, { "If-Match": "*" })).status).toBe(412);
    const tag = await race({ "If-Match": await race({ "If-None-Match": "*" }), "X-Checksums": "SHA1:ab MD5:cd" });
    expect(await at(`/${sizeBytes}`)).toMatchObject({ tag: tag.slice(1, -1), clientChecksums: "SHA1:ab MD5:cd" });
    expect((await put(`name=${sizeBytes}`, { "If-Match": "*" })).status).toBe(201);
    expect((await at(`/${sizeBytes}`)).clientChecksums).toBeUndefined();
  },
);

test("the retry of a stored long file does not conflict with that file", async () => {
  const send = (digit: string) =>
    put("name=retried", { "If-None-Match": "*", "Idempotency-Key": digit.repeat(32) }, 3 * segmentBytes, 0);
  const first: unknown = await (await send("a")).json();
  expect(await (await send("a")).json()).toEqual(first);
  expect((await send("b")).status).toBe(412);
});

test("a folder's ETag changes with anything below it, and a file's ETag only with its content", async () => {
  const { gateway, caller, scope } = edge;
  const folder = async (parentId: bigint, name: string) =>
    (await gateway.files(caller, scope()).mkdir({ parent: { id: parentId }, name })).entryId;
  const [deepId, otherId] = [await folder(await folder(0n, "a"), "deep"), await folder(0n, "b")];
  const paths = ["/", "/a", "/a/deep", "/b"];
  const tags = () => Promise.all(paths.map(async (path) => (await at(path)).tag));
  const changedBy = async (change: () => Promise<unknown>) => {
    const before = await tags();
    await change();
    return (await tags()).flatMap((tag, position) => (tag === before[position] ? [] : paths[position])).join(" ");
  };
  const write = () => put(`name=f&parent=${deepId}`);
  for (const change of [write, write, () => folder(deepId, "sub")])
    expect(await changedBy(change)).toBe("/ /a /a/deep");
  const { entryId, tag } = await at("/a/deep/f");
  expect(
    await changedBy(() => gateway.files(caller, scope()).move({ id: entryId }, { parent: { id: otherId }, name: "g" })),
  ).toBe(paths.join(" "));
  const trash = (ifTag: string) => gateway.files(caller, scope()).remove({ id: entryId }, { ifEtag: ifTag });
  await expect(trash("v1")).rejects.toMatchObject({ kind: "versionConflict" });
  expect(await changedBy(() => trash(tag))).toBe("/ /b");
  expect(await changedBy(() => apiOf(gateway, caller, scope()).restoreEntry({ entryId }))).toBe("/ /b");
  expect((await at("/b/g")).tag).toBe(tag);
});
