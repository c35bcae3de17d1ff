import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ada, startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import type { OpenFile } from "../fs/read-file.ts";
import type { Ref } from "../fs/refs.ts";
import { defaultHttpConfig } from "./http-config.ts";

/** More than the socket buffers of both sides can hold. */
const bytes = randomBytes(24_000_000);
const idleTimeoutMs = 1000;
let edge: HttpGateway;
let path = "";
let recycledBytes = 0;
beforeAll(async () => {
  edge = await startHttpGateway({
    http: {
      idleTimeoutMs,
      memory: { ...defaultHttpConfig.memory, pauseMsMin: 30, clientBufferBytesMax: 700_000 },
    },
  });
  path = `/api/v1/files/${await edge.store("film.bin", Buffer.from("film"))}/content`;
  // The content is faked, because on a busy machine the nodes would take longer than the idle timeout.
  const film: Pick<OpenFile, "sizeBytes" | "read" | "recycle"> = {
    sizeBytes: bytes.length,
    read: async function* ({ offsetBytes, lengthBytes }) {
      const end = offsetBytes + lengthBytes;
      for (let at = offsetBytes; at < end; at += 65_536)
        yield Buffer.from(bytes.subarray(at, Math.min(end, at + 65_536)));
    },
    // Overwrite recycled memory, as the next download would.
    recycle: (piece) => void (recycledBytes += piece.fill(0).length),
  };
  const { files } = edge.gateway;
  Object.assign(edge.gateway, {
    files: (...request: Parameters<typeof files>) => ({
      open: async (file: Ref) => ({ ...(await files(...request).open(file)), ...film }),
    }),
  });
});
afterAll(async () => edge.stop());

/** Starts a download and reads only its headers. */
async function openPaused(headers = edge.bearer): Promise<IncomingMessage> {
  const request = get(edge.origin + path, { headers, agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  response.on("error", () => undefined);
  return response;
}

async function untilMetric(pattern: RegExp): Promise<void> {
  while (!pattern.test(await (await fetch(`${edge.origin}/metrics`)).text()));
}

const untilPaused = (count: number): Promise<void> =>
  untilMetric(new RegExp(`^holdfast_gateway_downloads_paused ${count}$`, "m"));

/** Waits until the server closes an inactive connection, which takes as long as the idle timeout. */
async function untilIdleTimeout(): Promise<void> {
  const socket = connect(edge.port, "127.0.0.1");
  socket.on("error", () => undefined).resume();
  socket.write("GET / HTTP/1.1\r\nHost: x\r\n");
  await once(socket, "close");
}

test("a download completes even if it pauses for longer than all timeouts", async () => {
  const response = await openPaused();
  await untilPaused(1);
  await untilIdleTimeout();
  await untilIdleTimeout();
  const received: Buffer[] = [];
  for await (const piece of response) received.push(piece as Buffer);
  expect(Buffer.concat(received).equals(bytes)).toBe(true);
  await untilPaused(0);
  expect(recycledBytes).toBe(bytes.length);
});

test("if too many downloads pause, the oldest one is closed", async () => {
  const first = await openPaused();
  const closed = new Promise<void>((resolve) => first.once("close", () => resolve()));
  await untilPaused(1);
  const others = [await openPaused(), await openPaused()];
  await untilMetric(/requests_total\{[^}]*GetContent[^}]*4xx[^}]*\} 1$/m);
  first.resume();
  await closed;
  expect(first.complete).toBe(false);
  await untilPaused(2);
  for (const other of others) other.destroy();
  await untilPaused(0);
});

test("a paused download does not continue after a sign-out", async () => {
  const signIn = await fetch(`${edge.origin}/holdfast.drive.v1.SessionService/SignIn`, {
    method: "POST",
    body: JSON.stringify({ ...ada, channel: "cli" }),
    headers: { "Content-Type": "application/json" },
  });
  const Authorization = `Bearer ${((await signIn.json()) as { token: string }).token}`;
  const response = await openPaused({ Authorization });
  await untilPaused(1);
  await fetch(`${edge.origin}/holdfast.drive.v1.SessionService/SignOut`, {
    method: "POST",
    body: "{}",
    headers: { "Content-Type": "application/json", Authorization },
  });
  const closed = new Promise<void>((resolve) => response.once("close", () => resolve()));
  response.resume();
  await closed;
  expect(response.complete).toBe(false);
});
