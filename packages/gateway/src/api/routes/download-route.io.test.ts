import { randomBytes } from "node:crypto";
import { LinkService } from "@holdfast/proto/sharing/v1/links";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { clientOf } from "../../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";

let edge: HttpGateway;
beforeAll(async () => {
  edge = await startHttpGateway({ gateway: { partSizeBytes: 256 * 1024 } });
});
afterAll(async () => edge.stop());

describe("reading", () => {
  const bytes = randomBytes(150_000);
  let id = "";
  beforeAll(async () => {
    id = await edge.store("range.bin", bytes);
  });

  test.each([
    ["bytes=0-0", 206, 0, 1],
    ["bytes=0-149999", 206, 0, 150_000],
    ["bytes=65530-65545", 206, 65_530, 65_546],
    ["bytes=149999-", 206, 149_999, 150_000],
    ["bytes=-1", 206, 149_999, 150_000],
    ["bytes=-999999", 206, 0, 150_000],
    ["bytes=100-999999", 206, 100, 150_000],
    ["bytes=5-4", 200, 0, 150_000],
    ["bytes=0-1,5-6", 200, 0, 150_000],
    ["lines=1-2", 200, 0, 150_000],
    ["bytes=x-y", 200, 0, 150_000],
  ])("%s", async (range, status, from, to) => {
    const response = await edge.get(id, { Range: range });
    expect(response.status).toBe(status);
    expect(response.headers.get("content-range")).toBe(status === 206 ? `bytes ${from}-${to - 1}/150000` : null);
    expect(Buffer.from(await response.arrayBuffer()).equals(bytes.subarray(from, to))).toBe(true);
  });

  test.each(["bytes=150000-", "bytes=150000-150001", "bytes=-0"])("%s is outside the file", async (range) => {
    const response = await edge.get(id, { Range: range });
    expect({
      status: response.status,
      range: response.headers.get("content-range"),
      body: await response.json(),
    }).toMatchObject({
      status: 416,
      range: "bytes */150000",
      body: { kind: "invalidArgument" },
    });
  });

  test("ETags, conditional requests and HEAD requests are supported", async () => {
    const head = await fetch(`${edge.origin}/api/v1/files/${id}/content`, { method: "HEAD", headers: edge.bearer });
    const tag = head.headers.get("etag") ?? "";
    expect({
      status: head.status,
      length: head.headers.get("content-length"),
      ranges: head.headers.get("accept-ranges"),
    }).toEqual({ status: 200, length: "150000", ranges: "bytes" });
    expect(tag).toMatch(/^"v[0-9]+-c[0-9a-f]{12}"$/);
    expect((await edge.get(id, { "If-None-Match": tag })).status).toBe(304);
    expect((await edge.get(id, { "If-None-Match": `"x", W/${tag}` })).status).toBe(304);
    expect((await edge.get(id, { "If-None-Match": `"x"` })).status).toBe(200);
    expect((await edge.get(id, { "If-Match": `"x"` })).status).toBe(412);
    expect((await edge.get(id, { Range: "bytes=0-1", "If-Range": tag })).status).toBe(206);
    expect((await edge.get(id, { Range: "bytes=0-1", "If-Range": `"x"` })).status).toBe(200);
    expect((await edge.get(id, { Range: "bytes=0-1", "If-Range": "Wed, 21 Oct 2015 07:28:00 GMT" })).status).toBe(200);
  });

  test("scripts in an uploaded page cannot run", async () => {
    const html = await edge.store("evil.html", Buffer.from("<script>alert(1)</script>"));
    const response = await edge.get(html, {}, "?inline=1");
    expect(response.headers.get("content-security-policy")).toContain("sandbox");
    expect(response.headers.get("x-content-type-options")).toBe("nosniff");
    expect(response.headers.get("content-disposition")).toContain("inline");
    expect((await edge.get(html)).headers.get("content-disposition")).toMatch(/^attachment/);
  });

  test("names are sent in a form that every browser understands", async () => {
    const name = await edge.store(`näme "1" 🚀.txt`, Buffer.from("x"));
    const disposition = (await edge.get(name)).headers.get("content-disposition");
    expect(disposition).toBe(
      `attachment; filename="n_me _1_ _.txt"; filename*=UTF-8''n%C3%A4me%20%221%22%20%F0%9F%9A%80.txt`,
    );
  });

  test("a download by path needs one session check and one query", async () => {
    const small = randomBytes(16_384);
    await edge.store("a&b +ä.bin", small);
    const get = (path: string) =>
      fetch(`${edge.origin}/api/v1/content?path=${encodeURIComponent(path)}`, { headers: edge.bearer });
    const { sessions, masters } = edge.gateway;
    const spies = [
      vi.spyOn(sessions, "authorise"),
      vi.spyOn(masters.queries, "getFileLayout"),
      vi.spyOn(masters.queries, "resolvePath"),
    ];
    expect(Buffer.from(await (await get("/a&b +ä.bin")).arrayBuffer()).equals(small)).toBe(true);
    expect(spies.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 0]);
    for (const spy of spies) spy.mockRestore();
    const statuses = await Promise.all(["/other", "/", "relative"].map(async (path) => (await get(path)).status));
    expect(statuses).toEqual([404, 404, 400]);
  });

  test("unknown entries, folders and malformed ids are refused", async () => {
    expect((await edge.get("999999")).status).toBe(404);
    expect((await edge.get("abc")).status).toBe(400);
    expect((await edge.get(String(edge.caller.rootEntryId))).status).toBe(404);
  });

  test("a file whose content is lost is answered with an error", async () => {
    const lost = await edge.store("lost.bin", randomBytes(100_000));
    await edge.damage(lost, 0);
    const response = await edge.get(lost);
    expect({ status: response.status, body: await response.json() }).toMatchObject({
      status: 500,
      body: { kind: "dataLoss", message: expect.stringContaining("has been lost") },
    });
  });

  test("a link visitor is told that a file's content is lost, not that the file does not exist", async () => {
    const lost = await edge.store("linked.bin", randomBytes(20_000));
    const links = clientOf(edge, LinkService, edge.bearer.Authorization.slice("Bearer ".length));
    const { link } = await links.createLink({ entryId: BigInt(lost) });
    await edge.damage(lost, 0);
    expect((await fetch(`${link?.address}/download`)).status).toBe(500);
    const { status, headers } = await fetch(`${link?.address}/download`, { headers: { Range: "bytes=0-" } });
    expect([status, headers.get("etag"), headers.get("content-range")]).toEqual([500, null, null]);
  });

  test("a read error during a download closes the connection and counts as a failure", async () => {
    const failureCount = async () =>
      Number(/GetContent",status="5xx"\} (\d+)/.exec(await (await fetch(`${edge.origin}/metrics`)).text())?.[1] ?? 0);
    const countBefore = await failureCount();
    const broken = await edge.store("broken.bin", randomBytes(200_000));
    await edge.damage(broken, -1);
    const response = await edge.get(broken);
    expect(response.status).toBe(200);
    await expect(response.arrayBuffer()).rejects.toThrow();
    expect(await failureCount()).toBe(countBefore + 1);
  });
});
