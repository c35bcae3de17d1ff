import { hourMs, must, sumOf } from "@holdfast/base";
import { buildChunkserver, chunkserverDefaults } from "@holdfast/chunkserver";
import { buildGateway, defaultGatewayConfig } from "@holdfast/gateway";
import { buildMaster, type Master } from "@holdfast/master";
import type { Metrics } from "@holdfast/observability";
import { createSimNetwork } from "@holdfast/rpc/sim";
import { MachineRest, neverRests, type Timers } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { chunkserverOf, gatewayOf, masterOf, simulatedUser } from "./process-configs.ts";
import { drawShape } from "./world-shape.ts";

/** Counts the timers that fire, except those that Raft sets itself. */
function counted(timers: Timers, count: () => void): Timers {
  const noting = (callback: () => void): (() => void) =>
    new Error().stack?.split("\n")[3]?.includes("/packages/raft/") === true ? callback : () => (count(), callback());
  return {
    after: (delayMs, callback) => timers.after(delayMs, delayMs === 0 ? callback : noting(callback)),
    every: (intervalMs, callback) => timers.every(intervalMs, noting(callback)),
    sleep: (delayMs, signal) => timers.sleep(delayMs, signal).then(count),
  };
}

/** An idle `npm start` cluster with its usual intervals. It holds files, a session and an item in the trash. */
export async function restingCluster(
  masterCount: number,
  { countsTimers = false, mayRest = true, startHour = 0 } = {},
) {
  const world = createSimWorld(1);
  const network = createSimNetwork(world);
  const shape = { ...drawShape(world.random), masterCount };
  const fired = new Map<string, number>();
  const hostOf = (name: string) => {
    world.machine(name).wallOffsetMs = startHour * hourMs;
    const process = world.machine(name).startProcess();
    const role = name.replace(/-\d+$/, "");
    const count = () => fired.set(role, (fired.get(role) ?? 0) + 1);
    const timers = countsTimers ? counted(process.timers, count) : process.timers;
    const rest = mayRest ? new MachineRest(process.clock) : neverRests;
    return { timers, ports: { process, rest, network: network.forProcess(process), exit: () => process.crash() } };
  };
  const settle = <T>(promise: Promise<T>): Promise<T> => world.settle(promise, 60_000);
  const masters: Master[] = [];
  for (let id = 1; id <= masterCount; id++) {
    const { timers, ports: host } = hostOf(`master-${id}`);
    const [{ raft: _raft, presetChanges: _changes, tableScrubIntervalMsMin: _scrub, ...config }, ports] = masterOf(
      id,
      shape,
      host,
    );
    masters.push(await settle(buildMaster(config, { ...ports, timers })));
  }
  const nodeMetrics: Metrics[] = [];
  for (const id of [1, 2, 3, 4]) {
    const { timers, ports: host } = hostOf(`node-${id}`);
    const [config, ports] = chunkserverOf(id, shape, host);
    nodeMetrics.push(ports.metrics);
    const { store, scrub } = chunkserverDefaults;
    await settle(buildChunkserver({ ...config, store, scrub }, { ...ports, timers }));
  }
  const { timers, ports: host } = hostOf("gateway-1");
  const [config, ports] = gatewayOf(1, shape, host);
  const { compactionIntervalMs } = defaultGatewayConfig;
  const gateway = await settle(buildGateway({ ...config, compactionIntervalMs }, { ...ports, timers }));
  await world.runFor(5000);

  let requestCount = 0;
  const scope = () => ({ requestId: `${++requestCount}`.padStart(32, "0"), signal: new AbortController().signal });
  const attempt = { ...simulatedUser, ip: "10.0.0.99", client: "test", channel: "cli", keepSignedIn: false } as const;
  const session = await settle(gateway.sessions.signIn(attempt, scope()));
  const caller = must("caller" in session ? session.caller : undefined, "the account needs no code");
  for (const name of ["a", "b", "c", "d", "e", "f"]) {
    const source = (async function* () {
      yield new Uint8Array(20_000).fill(name.charCodeAt(0));
    })();
    await settle(gateway.files(caller, scope()).write({ parent: { path: "/" }, name }, { source }));
  }
  await settle(gateway.files(caller, scope()).remove({ path: "/a" }));
  await world.runFor(30_000);

  const eventsAtMs = new Map<string, number>();
  for (const master of masters)
    master.onApplied(({ events }) => {
      const names = events.map((event) => (event.kind === "trimOrdered" ? `trim ${event.reason}` : event.kind));
      for (const name of names) if (!eventsAtMs.has(name)) eventsAtMs.set(name, world.nowMs());
    });
  fired.clear();
  const scrubbedBytes = (): number =>
    sumOf(nodeMetrics, (metrics) =>
      Number(/^holdfast_chunkserver_scrubbed_bytes_total (\d+)/m.exec(metrics.render())?.[1] ?? 0),
    );
  const files = () => gateway.files(caller, scope());
  return { world, network, masters, gateway, fired, eventsAtMs, scrubbedBytes, files, settle };
}
