/** Clients that never retry, behind a load balancer that works like a Kubernetes Service. */
import { createHash, randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { Agent, request, type IncomingMessage, type RequestOptions } from "node:http";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import type { Acknowledged } from "../uploading-client.ts";
import { gatewayPort, type Pods } from "./pods.ts";

const probeIntervalMs = 500;
const requestTimeoutMs = 60_000;
/**
 * The sizes take the different write paths: inside the event, sent to every node, and along a chain. The clients that
 * pause for longer leave idle connections and unused grants behind.
 */
const clients = [
  { sizeBytes: 1000, pauseMs: 50 },
  { sizeBytes: 200_000, pauseMs: 200 },
  { sizeBytes: 200_000, pauseMs: 2000 },
  { sizeBytes: 1_200_000, pauseMs: 1000 },
];

/** What the clients have seen. */
export interface LoadResult {
  readonly acknowledged: Acknowledged[];
  readonly failures: string[];
  readonly requests: { readonly what: string; readonly durationMs: number }[];
}

/** Uploads and downloads files until `signal` aborts. */
export async function runLoad(pods: Pods, token: string, signal: AbortSignal): Promise<LoadResult> {
  const result: LoadResult = { acknowledged: [], failures: [], requests: [] };
  const readyAddresses = new Map(pods.names.map((name) => [name, pods.addressOf(name)]));
  const probe = async (name: string): Promise<void> => {
    for (; !signal.aborted; await delay(probeIntervalMs)) {
      if ((await pods.readiness(name)) === "ready") readyAddresses.set(name, pods.addressOf(name));
      else readyAddresses.delete(name);
    }
  };
  const runClient = async ({ sizeBytes, pauseMs }: (typeof clients)[number]): Promise<void> => {
    // Only new connections are balanced. An open connection stays with its machine, even if that is no longer ready.
    const agent = Object.assign(new Agent({ keepAlive: true }), {
      createConnection: () => {
        const addresses = [...readyAddresses.values()];
        return connect(gatewayPort, addresses[randomInt(Math.max(1, addresses.length))] ?? "127.0.0.1");
      },
    });
    const options = { agent, headers: { Authorization: `Bearer ${token}` } };
    for (; !signal.aborted; await delay(pauseMs))
      await storeAndRead(options, randomBytes(sizeBytes), result).catch((error: unknown) =>
        result.failures.push(`${new Date().toISOString()} ${String(error)}`),
      );
    agent.destroy();
  };
  await Promise.all([...pods.names.map(probe), ...clients.map(runClient)]);
  return result;
}

async function storeAndRead(options: RequestOptions, bytes: Buffer, result: LoadResult): Promise<void> {
  const send = async (method: string, path: string, body?: Buffer): Promise<Buffer> => {
    const what = `${new Date().toISOString()} ${method} of ${bytes.length} bytes`;
    const startMs = performance.now();
    const sent = request({ ...options, method, path, signal: AbortSignal.timeout(requestTimeoutMs) }).end(body);
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const answer = await buffer(response);
    result.requests.push({ what, durationMs: Math.round(performance.now() - startMs) });
    if ((response.statusCode ?? 0) >= 300) throw new Error(`${what}: HTTP ${response.statusCode} ${String(answer)}`);
    return answer;
  };
  const name = randomBytes(8).toString("hex");
  const stored = await send("PUT", `/api/v1/files?parent=0&name=${name}&conflict=fail`, bytes);
  result.acknowledged.push({ name, sizeBytes: bytes.length, sha256: createHash("sha256").update(bytes).digest("hex") });
  const { entryId } = JSON.parse(String(stored)) as { entryId: string };
  if (!bytes.equals(await send("GET", `/api/v1/files/${entryId}/content`))) throw new Error(`${name} has changed`);
}
