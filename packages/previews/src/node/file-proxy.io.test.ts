import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { sourceOf } from "../testing/source-of.ts";
import { proxiedFileUrl } from "./ffmpeg.ts";
import { withFileProxy } from "./file-proxy.ts";

async function ask({ hostname, port, username, password }: URL, path = proxiedFileUrl): Promise<string> {
  const headers = { "Proxy-Authorization": `Basic ${btoa(`${username}:${password}`)}`, Range: "bytes=2-" };
  const [answer] = (await once(get({ hostname, port, path, headers, agent: false }), "response")) as [IncomingMessage];
  return `${answer.statusCode} ${await text(answer)}`;
}

test("the proxy serves only one file, only with its password, and only during the job", async () => {
  const used = await withFileProxy(sourceOf("a.avi", Buffer.from("a video")), async (proxyUrl) => {
    const proxy = new URL(proxyUrl);
    expect(await ask(proxy)).toBe("206 video");
    expect(await ask(proxy, "http://example.com/video")).toBe("404 ");
    expect(await ask(Object.assign(new URL(proxyUrl), { password: "0".repeat(32) }))).toBe("407 ");
    return proxy;
  });
  await expect(ask(used)).rejects.toMatchObject({ code: "ECONNREFUSED" });
});
