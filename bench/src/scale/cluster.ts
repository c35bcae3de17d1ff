import { fork } from "node:child_process";
import { once } from "node:events";
import { cp, link, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { deserialize, serialize } from "node:v8";
import type { FilledStore, ScaleSize } from "@holdfast/master/testing/scale";
import type { FillRequest } from "./fill.ts";
import { ScaleFleet } from "./fleet.ts";
import { joinSecret, ScaleMaster } from "./master.ts";

/** The number of buckets in an inventory, and the number of nodes that can be added later. */
const bucketCount = 256;
const spareNodes = 16;

/** The data of a stopped master with a large cluster. */
export interface ScaleCluster {
  /** The master's data folder. */
  readonly data: string;
  readonly filled: FilledStore;
}

/**
 * Creates the data of a large cluster: starts a master, lets the nodes join, stops it, and fills its tables directly.
 * With `keep` a later run reuses the result.
 */
export async function makeCluster(folder: string, size: ScaleSize): Promise<ScaleCluster> {
  const data = path.join(folder, "master");
  const note = path.join(folder, "filled");
  const known = await readFile(note).catch(() => undefined);
  if (known !== undefined) return { data: await cloneOf(folder, data), filled: deserialize(known) as FilledStore };
  await rm(data, { recursive: true, force: true });
  await mkdir(data, { recursive: true });
  await joinNodes(data, size);
  const filled = await fill({ projections: path.join(data, "projections"), size });
  await writeFile(note, serialize(filled));
  return { data: await cloneOf(folder, data), filled };
}

export function placeOf({ filled }: ScaleCluster, { size, address }: { size: ScaleSize; address: string }) {
  const entries = (size.nodeCount + spareNodes) * bucketCount;
  const digests = new Float64Array(entries);
  digests.set(filled.inventories.digests);
  const replicaCounts = new Uint32Array(entries);
  replicaCounts.set(filled.inventories.counts);
  return { size, address, joinSecret, zoneCount: size.zoneCount, digests, replicaCounts };
}

async function joinNodes(data: string, size: ScaleSize): Promise<void> {
  const master = await ScaleMaster.start({ data, settings: {} });
  const fleet = new ScaleFleet();
  try {
    await master.ready();
    const empty = {
      inventories: { digests: new Float64Array(0), counts: new Uint32Array(0) },
      setCount: 0,
      rowCount: 0,
    };
    await fleet.tell({ kind: "place", place: placeOf({ data, filled: empty }, { size, address: master.address }) });
    await fleet.tell({ kind: "join", firstId: 1, lastId: size.nodeCount });
  } finally {
    fleet.end();
    await master.end("SIGTERM");
  }
}

async function fill(order: FillRequest): Promise<FilledStore> {
  const child = fork(path.join(import.meta.dirname, "fill.ts"), {
    execArgv: ["--max-semi-space-size=64"],
    serialization: "advanced",
  });
  const answered = once(child, "message");
  const ended = once(child, "exit").then(([code]) => {
    throw new Error(`filling ended with code ${code}`);
  });
  child.send(order);
  const [filled] = (await Promise.race([answered, ended])) as [FilledStore];
  child.disconnect();
  await ended.catch(() => undefined);
  return filled;
}

/** Copies the data for a run. LevelDB never changes its table files, so hard links are enough. */
async function cloneOf(folder: string, data: string): Promise<string> {
  const clone = path.join(folder, "run");
  await rm(clone, { recursive: true, force: true });
  await mkdir(path.join(clone, "projections"), { recursive: true });
  for (const name of await readdir(data))
    if (name !== "projections" && name !== "start-record")
      await cp(path.join(data, name), path.join(clone, name), { recursive: true });
  for (const name of await readdir(path.join(data, "projections"))) {
    const [from, to] = [path.join(data, "projections", name), path.join(clone, "projections", name)];
    if (name.endsWith(".ldb")) await link(from, to);
    else await cp(from, to);
  }
  return clone;
}
