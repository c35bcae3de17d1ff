import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type EdgeClient, type LocalMachine, percentile, signIn, spread } from "@holdfast/tests-harness";
import { type Measurement, measureMemory } from "../measurement.ts";

const signInsPerSecond = 50;
const accountCount = 100;
const phaseSeconds = 15;
const roundCount = 3;
const fileBytes = 32 * 1024 * 1024;
/** The number of concurrent uploads. */
const clientCount = 4;

/**
 * Compares upload speed with and without a load of 50 sign-ins per second. The cluster must trust 127.0.0.1 as a proxy,
 * because each sign-in comes from a different address.
 */
export async function measureSignIns(cluster: LocalMachine): Promise<readonly Measurement[]> {
  const client = await signIn(cluster.origin);
  const password = "a long passphrase";
  for (let number = 0; number < accountCount; number++)
    await client.admin.createUser({ email: `person-${number}@example.org`, password });
  const bytes = randomBytes(fileBytes);
  await megabytesPerSecond(client, bytes, 5);
  const alone: number[] = [];
  const disturbed: number[] = [];
  const durationsMs: number[] = [];
  // The two cases alternate, so that a temporary slowdown of the machine affects both.
  for (let round = 0; round < roundCount; round++) {
    alone.push(await megabytesPerSecond(client, bytes, phaseSeconds));
    const stop = new AbortController();
    const signIns = keepSigningIn(cluster.origin, password, { signal: stop.signal, durationsMs });
    disturbed.push(await megabytesPerSecond(client, bytes, phaseSeconds));
    stop.abort();
    await signIns;
  }
  const [before, during] = [percentile(alone, 0.5), percentile(disturbed, 0.5)];
  return [
    { what: "uploads alone", value: before, unit: "MB/s", detail: `${clientCount} clients, files of 32 MiB` },
    {
      what: `uploads during ${signInsPerSecond} sign-ins a second`,
      value: during,
      unit: "MB/s",
      detail: `${((1 - during / before) * 100).toFixed(0)} % slower`,
    },
    {
      what: "sign-ins meanwhile",
      value: durationsMs.length / (roundCount * phaseSeconds),
      unit: "a second",
      detail: spread(durationsMs),
    },
    ...(await measureMemory(cluster, "after the sign-ins")),
  ];
}

/** Starts 50 sign-ins per second, regardless of how long they take, and records the duration of each success. */
async function keepSigningIn(
  origin: string,
  password: string,
  { signal, durationsMs }: { readonly signal: AbortSignal; readonly durationsMs: number[] },
): Promise<void> {
  const running: Promise<void>[] = [];
  const startedAtMs = performance.now();
  for (let number = 0; !signal.aborted; number++) {
    await delay(Math.max(0, startedAtMs + (number * 1000) / signInsPerSecond - performance.now()));
    running.push(signInOnce(origin, number, password).then((durationMs) => void durationsMs.push(...durationMs)));
  }
  await Promise.all(running);
}

/** Returns the duration in ms, or an empty list if the sign-in was refused. */
async function signInOnce(origin: string, number: number, password: string): Promise<readonly number[]> {
  const sentAtMs = performance.now();
  const email = `person-${number % accountCount}@example.org`;
  const response = await fetch(`${origin}/holdfast.drive.v1.SessionService/SignIn`, {
    method: "POST",
    headers: { "Content-Type": "application/json", "X-Forwarded-For": `10.0.${(number >> 8) & 255}.${number & 255}` },
    body: JSON.stringify({ email, password, channel: "cli" }),
  });
  await response.arrayBuffer();
  return response.ok ? [performance.now() - sentAtMs] : [];
}

async function megabytesPerSecond(client: EdgeClient, bytes: Uint8Array, seconds: number): Promise<number> {
  const startedAtMs = performance.now();
  let sentBytes = 0;
  await Promise.all(
    Array.from({ length: clientCount }, async (_none, number) => {
      while (performance.now() - startedAtMs < seconds * 1000) {
        const response = await client.put(`transfer ${number}`, bytes, { conflict: "replace" });
        const answer = await response.text();
        if (!response.ok) throw new Error(`HTTP ${response.status}: ${answer}`);
        sentBytes += bytes.length;
      }
    }),
  );
  return sentBytes / 1e6 / ((performance.now() - startedAtMs) / 1000);
}
