import { statfs } from "node:fs/promises";
import path from "node:path";
import { formatBytes } from "@holdfast/base";
import type { CommandLine, EdgeClient, LocalMachine } from "@holdfast/tests-harness";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { surveyDisks } from "../../chaos/src/verify/chunk-walker.ts";

/** The figures that the Admin pages, the CLI and the metrics all report. Sizes are rounded as on the Admin pages. */
interface Figures {
  /** "12 chunks, 24 MB" by node. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly chunks: { readonly whole: number; readonly short: number; readonly missing: number };
  readonly files: string;
  readonly furtherReplicas: string;
  /** Size of the missing replicas. */
  readonly toRepair: string;
  /** Whether the free space is within 10% of the file system's figure. Other processes write to the same disk. */
  readonly isFreeSpaceRight: boolean;
}

/** A cluster started by `npm start` with three replicas and no trash, and the interfaces that report its state. */
export interface Witnesses {
  readonly cluster: LocalMachine;
  /** A page that shows the Admin overview. */
  readonly page: Page;
  readonly holdfast: CommandLine;
  readonly edge: EdgeClient;
}

const nodeNames = ["node-1", "node-2", "node-3", "node-4"];
const notKnown = "chunks not known";

/**
 * Waits until the Admin overview, `admin status` and the metrics all match a count of the chunk files on the running
 * nodes.
 */
export async function expectTrueFigures(witnesses: Witnesses, deadName = ""): Promise<Figures> {
  const { status } = await witnesses.edge.admin.getStatus({});
  const count = () => countOnDisks(witnesses.cluster, status?.clusterId ?? "", deadName);
  let counted = await count();
  for (const read of [readPage, readMetrics, readCommandLine])
    await expect
      .poll(
        async () => {
          const told = await read(witnesses);
          // Count again, because replicas may still have been in transit.
          if (JSON.stringify(told) !== JSON.stringify(counted)) counted = await count();
          expect(told, read.name).toEqual(counted);
          return true;
        },
        { interval: 1000 },
      )
      .toBe(true);
  return counted;
}

async function countOnDisks({ dataPath }: LocalMachine, clusterId: string, deadName: string): Promise<Figures> {
  const { replicas } = await surveyDisks(
    nodeNames.map((node) => ({ node, path: path.join(dataPath, node) })),
    clusterId,
  );
  const all = [...replicas.values()].flat();
  const counting = all.filter(({ node }) => node !== deadName);
  const chunks = [...Map.groupBy(all, ({ chunkId }) => chunkId).values()].map((replicas) => ({
    sizeBytes: replicas[0]?.sizeBytes ?? 0,
    replicaCount: replicas.filter(({ node }) => node !== deadName).length,
  }));
  const sizeOf = (some: readonly { sizeBytes: number }[]) => some.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const missingBytes = chunks.map(({ sizeBytes, replicaCount }) => ({ sizeBytes: sizeBytes * (3 - replicaCount) }));
  const numberWith = (...counts: number[]) => chunks.filter(({ replicaCount }) => counts.includes(replicaCount)).length;
  return {
    nodes: byNode((name) => {
      const own = counting.filter(({ node }) => node === name);
      return name === deadName ? notKnown : holdings(own.length, sizeOf(own));
    }),
    chunks: { whole: numberWith(3), short: numberWith(1, 2), missing: numberWith(0) },
    files: formatBytes(sizeOf(chunks)),
    furtherReplicas: formatBytes(sizeOf(counting) - sizeOf(chunks)),
    toRepair: formatBytes(sizeOf(missingBytes)),
    isFreeSpaceRight: true,
  };
}

async function readPage({ page, cluster }: Witnesses): Promise<Figures> {
  const text = (selector: string) => page.locator(selector).innerText();
  const withReplicas = async (count: number) => Number(await text(`[data-replicas='${count}']`));
  const lines = await Promise.all(nodeNames.map((name) => text(`[data-node='${name}']`)));
  const [repair = "0 B of 0 B"] = await page.getByRole("region", { name: "Repair" }).allInnerTexts();
  const [free = "", unit = ""] = (await text("[data-capacity=free]")).split(" ");
  return {
    nodes: byNode((name) => /\d+ chunks?, .*B|chunks not known/.exec(lines[nodeNames.indexOf(name)] ?? "")?.[0] ?? ""),
    chunks: {
      whole: await withReplicas(3),
      short: (await withReplicas(2)) + (await withReplicas(1)),
      missing: await withReplicas(0),
    },
    files: await text("[data-capacity=file]"),
    furtherReplicas: await text("[data-capacity=replica]"),
    toRepair: /0 B of ([\d.]+ \w?B)/.exec(repair)?.[1] ?? repair,
    isFreeSpaceRight: await isFree(cluster, Number(free) * 1000 ** ["B", "kB", "MB", "GB", "TB"].indexOf(unit)),
  };
}

async function readMetrics({ cluster, edge }: Witnesses): Promise<Figures> {
  const get = async (route: string, token: string) =>
    (await fetch(`${cluster.origin}/api/v1/${route}`, { headers: { authorization: `Bearer ${token}` } })).text();
  const lines = (await get("metrics", await get("metrics/token", edge.token))).split("\n");
  const valueOf = (name: string) => Number(lines.find((line) => line.startsWith(`holdfast_${name} `))?.split(" ")[1]);
  const inState = (state: string) => valueOf(`cluster_chunks{state="${state}"}`);
  return {
    nodes: byNode((name) => {
      const chunkCount = valueOf(`node_chunks{node="${name}"}`);
      return Number.isNaN(chunkCount) ? notKnown : holdings(chunkCount, valueOf(`node_used_bytes{node="${name}"}`));
    }),
    chunks: { whole: inState("healthy"), short: inState("under"), missing: inState("missing") },
    files: formatBytes(valueOf('cluster_disk_bytes{part="file"}')),
    furtherReplicas: formatBytes(valueOf('cluster_disk_bytes{part="replica"}')),
    toRepair: formatBytes(valueOf("cluster_repair_left_bytes")),
    isFreeSpaceRight: await isFree(cluster, valueOf('cluster_disk_bytes{part="free"}')),
  };
}

async function readCommandLine({ cluster, holdfast, edge }: Witnesses): Promise<Figures> {
  const environment = { HOLDFAST_SERVER: cluster.origin, HOLDFAST_TOKEN: edge.token };
  const { nodes, chunks, capacity, disks, repair } = (
    await holdfast.ok(["admin", "status", "--json"], { environment })
  ).json<{
    nodes: { name: string; isSilent: boolean; chunkCount: number; usedBytes: number }[];
    chunks: Record<"healthy" | "under" | "missing", number>;
    capacity: Record<"fileBytes" | "replicaBytes" | "freeBytes", number>;
    disks: { freeBytes: number };
    repair: { leftBytes: number };
  }>();
  return {
    nodes: Object.fromEntries(
      nodes.map(({ name, isSilent, chunkCount, usedBytes }) => [
        name,
        isSilent ? notKnown : holdings(chunkCount, usedBytes),
      ]),
    ),
    chunks: { whole: chunks.healthy, short: chunks.under, missing: chunks.missing },
    files: formatBytes(capacity.fileBytes),
    furtherReplicas: formatBytes(capacity.replicaBytes),
    toRepair: formatBytes(repair.leftBytes),
    isFreeSpaceRight: disks.freeBytes === capacity.freeBytes && (await isFree(cluster, disks.freeBytes)),
  };
}

function byNode(of: (name: string) => string): Figures["nodes"] {
  return Object.fromEntries(nodeNames.map((name) => [name, of(name)]));
}

function holdings(chunkCount: number, usedBytes: number): string {
  return `${chunkCount} ${chunkCount === 1 ? "chunk" : "chunks"}, ${formatBytes(usedBytes)}`;
}

async function isFree({ dataPath }: LocalMachine, freeBytes: number): Promise<boolean> {
  const { bavail, bsize } = await statfs(dataPath);
  return Math.abs(freeBytes / (bavail * bsize) - 1) < 0.1;
}
