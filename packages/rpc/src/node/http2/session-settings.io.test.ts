import { once } from "node:events";
import { connect, createServer, type ClientHttp2Session, type ServerHttp2Session } from "node:http2";
import type { AddressInfo } from "node:net";
import { createNodeTimers } from "@holdfast/runtime/node";
import { expect, it, onTestFinished } from "vitest";
import { configureSession } from "./session-settings.ts";

async function connectedPair(): Promise<{ client: ClientHttp2Session; server: ServerHttp2Session }> {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const client = connect(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  const [[server]] = await Promise.all([once(listener, "session"), once(client, "connect")]);
  onTestFinished(() => {
    for (const session of [client, server]) session.destroy();
    listener.close();
  });
  return { client, server };
}

/** Timers that fire only when the test says so. */
function heldTimers() {
  const pending = new Set<{ readonly delayMs: number; readonly callback: () => void }>();
  const after = (delayMs: number, callback: () => void) => {
    const timer = { delayMs, callback };
    pending.add(timer);
    return { cancel: () => void pending.delete(timer) };
  };
  /** Fires the only pending timer, and returns its delay. */
  const fire = (): number => {
    expect(pending.size).toBe(1);
    const [timer] = pending;
    pending.clear();
    timer?.callback();
    return timer?.delayMs ?? Infinity;
  };
  return { timers: { ...createNodeTimers(), after }, pending, fire };
}

it("ignores a session that was destroyed while it connected", async () => {
  const { client } = await connectedPair();
  client.destroy();
  expect(() => configureSession(client, "client", createNodeTimers())).not.toThrow();
});

it("lets a client give up a frozen server within 15 seconds", async () => {
  const { client } = await connectedPair();
  const { timers, fire } = heldTimers();
  configureSession(client, "client", timers);
  const failed = once(client, "error");
  expect(fire() + fire()).toBeLessThanOrEqual(15_100);
  expect(String(await failed)).toContain("does not answer pings");
});

it("lets a server postpone its ping when the client has pinged", async () => {
  const { client, server } = await connectedPair();
  const { timers, pending } = heldTimers();
  configureSession(server, "server", timers);
  const [first] = pending;
  client.ping(() => undefined);
  await once(server, "ping");
  expect([...pending].map((timer) => timer === first)).toEqual([false]);
});
