import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { choosePorts } from "../../../packages/supervisor/src/ports.ts";

/**
 * The first port in the range that tests use. An outgoing connection or another test could take a free port before the
 * intended server listens on it. Each test process therefore has its own block of ports, below the ports used by `npm
 * start` and by outgoing connections. The process reserves the block by listening on the block's first port.
 */
const firstPort = 10_000;
const blockCount = 25;
const blockPorts = 400;
/** The number of ports in each block, after the first port, that are reserved for clusters' internal use. */
const clusterPorts = 100;

let block: Promise<number> | undefined;
/** The ports that `freePort` returned recently. Older ports are reused, or a long run would exhaust the block. */
const given: number[] = [];
const givenMax = 200;

async function holdBlock(): Promise<number> {
  const start = randomInt(blockCount);
  for (let step = 0; step < blockCount; step++) {
    const port = firstPort + ((start + step) % blockCount) * blockPorts;
    const server = createServer().unref();
    const isHeld = await new Promise<boolean>((resolve) => {
      server.once("error", () => resolve(false)).listen(port, "127.0.0.1", () => resolve(true));
    });
    if (isHeld) return port;
  }
  throw new Error(`all ${blockCount} blocks of ports from ${firstPort} on are held by other tests`);
}

/** Returns a value for `--base-port`. No other test process uses the ports that start there. */
export async function clusterBasePort(): Promise<number> {
  return (await (block ??= holdBlock())) + 1;
}

/** Returns a free TCP port on loopback. No other recent call and no other test process receives the same port. */
export async function freePort(): Promise<number> {
  const basePort = (await clusterBasePort()) + clusterPorts;
  for (;;) {
    const { port = 0 } = await choosePorts(["port"], { previous: {}, basePort, taken: given });
    // Another call may have taken the port in the meantime.
    if (given.includes(port)) continue;
    if (given.push(port) > givenMax) given.shift();
    return port;
  }
}

/** Returns `count` ports from `freePort`. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort());
  return ports;
}
