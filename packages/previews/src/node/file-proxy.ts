/**
 * Lets ffmpeg seek in one stored file. The gateway acts as ffmpeg's HTTP proxy on loopback for the duration of a job,
 * and answers only requests for that file. The proxy's password reaches ffmpeg in its environment, which other users of
 * the machine cannot read, unlike its command line.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { handledElsewhere, mebibyte } from "@holdfast/base";
import type { ThumbnailSource } from "../thumbnails.ts";
import { proxiedFileUrl } from "./ffmpeg.ts";

/**
 * Serves `source` while `work` runs, and passes it the value for `http_proxy`. Throws the error of a failed read even
 * if `work` succeeds, because ffmpeg takes a failed read for the end of the video.
 */
export async function withFileProxy<T>(source: ThumbnailSource, work: (proxyUrl: string) => Promise<T>): Promise<T> {
  const { sizeBytes } = source;
  const credentials = `holdfast:${randomBytes(16).toString("hex")}`;
  const expected = Buffer.from(`Basic ${btoa(credentials)}`);
  const failures: unknown[] = [];

  /** ffmpeg always asks for the rest of the file, and disconnects when it seeks, so only a little is read ahead. */
  async function* readFrom(startBytes: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for (let offsetBytes = startBytes; offsetBytes < sizeBytes; offsetBytes += mebibyte) {
      const range = { offsetBytes, lengthBytes: Math.min(mebibyte, sizeBytes - offsetBytes) };
      const read = async () => buffer(source.read(range, signal));
      yield await read().catch((error: unknown) => {
        if (!signal.aborted) failures.push(error);
        throw error;
      });
    }
  }

  const server = createServer(({ url, headers }, response) => {
    const given = Buffer.from(headers["proxy-authorization"] ?? "");
    if (given.length !== expected.length || !timingSafeEqual(given, expected))
      return void response
        .writeHead(407, { "Proxy-Authenticate": 'Basic realm="Holdfast"', "Content-Length": 0 })
        .end();
    if (url !== proxiedFileUrl) return void response.writeHead(404).end();
    const startBytes = Number(/^bytes=(\d+)-/.exec(headers.range ?? "")?.[1] ?? 0);
    if (startBytes >= sizeBytes) return void response.writeHead(416).end();
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    response.writeHead(206, {
      "Content-Range": `bytes ${startBytes}-${sizeBytes - 1}/${sizeBytes}`,
      "Content-Length": sizeBytes - startBytes,
    });
    return void pipeline(readFrom(startBytes, closed.signal), response).catch(handledElsewhere);
  });
  server.maxConnections = 32;
  server.on("error", (error) => failures.push(error));
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const result = await work(`http://${credentials}@127.0.0.1:${(server.address() as AddressInfo).port}`);
    if (failures.length > 0) throw failures[0];
    return result;
  } finally {
    server.close();
    server.closeAllConnections();
  }
}
