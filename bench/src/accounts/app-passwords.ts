import { percentile } from "@holdfast/tests-harness";
import { startSimulatedGateway } from "../../../packages/gateway/src/testing/simulated-gateway.ts";
import type { Measurement } from "../measurement.ts";

const requests = 200_000;
const programs = 100;

/** Measures how long a gateway takes to authenticate a client that sends its app password with every request. */
export async function measureAppPasswords(): Promise<readonly Measurement[]> {
  const { gateway, scope, settle, signIn } = await startSimulatedGateway();
  const { caller } = await signIn();
  const tokens: string[] = [];
  for (let count = 0; count < programs; count++) {
    const request = { name: `program ${count}`, isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
    tokens.push(await settle(gateway.appPasswords.create(caller, request, scope())));
  }
  const ask = async (token: string): Promise<void> => {
    await gateway.sessions.authorise({ token, ip: "192.0.2.1", permission: "write" }, scope());
  };
  for (const token of tokens) await settle(ask(token));
  const durationsMs: number[] = [];
  for (let count = 0; count < requests; count++) {
    const startMs = performance.now();
    await ask(tokens[count % tokens.length] ?? "");
    durationsMs.push(performance.now() - startMs);
  }
  const microseconds = (share: number): number => Math.round(percentile(durationsMs, share) * 10_000) / 10;
  return [
    {
      what: "an app password checked again",
      value: microseconds(0.5),
      unit: "µs",
      detail: `p99 ${microseconds(0.99)}, p99.9 ${microseconds(0.999)} µs; ${requests} requests of ${tokens.length} programs`,
    },
  ];
}
