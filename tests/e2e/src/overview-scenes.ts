/** Made-up clusters in typical states. The masters' own code derives their problems, so the wording is real. */
import { create, toBinary } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { GetHistoryResponseSchema, ListFilesAtRiskResponseSchema } from "@holdfast/proto/fleet/v1/fleet";
import { MachineConditionSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { ChunkHealthSchema, RepairStatusSchema } from "@holdfast/proto/master/v1/status";
import { Intent } from "@holdfast/proto/model/v1/model";
import type { Page } from "playwright-core";
import { findSinglePointsOfFailure } from "../../../packages/master/src/services/overview/outages.ts";
import { findProblems } from "../../../packages/master/src/services/overview/problems.ts";
import { describeTolerance } from "../../../packages/master/src/services/overview/tolerance.ts";
import { answerOverview, madeUpOverview } from "./made-up-overview.ts";

/** In "repairing", a node was marked as failed. In "offline", the last machine is down, or a node of the only machine. */
export type Scene = "healthy" | "repairing" | "offline" | "full";

const [gigabyte, chunkCount, sampleMs, failureAgeMs] = [10n ** 9n, 150_000n, 5000, 150_000];

/** The first machine has four nodes, as after a default start, and every other machine has one. */
function overviewOf(scene: Scene, machineCount: number): GetOverviewResponse {
  const overview = madeUpOverview(machineCount + 3, scene === "offline" ? 1 : 0);
  const status = must(overview.status, "the overview has a status");
  const deadSinceMs = BigInt(Date.now() - failureAgeMs);
  overview.machines = overview.machines.slice(0, machineCount).map((machine, position) => {
    const isOffline = scene === "offline" && position > 0 && position === machineCount - 1;
    const nodeIds = position === 0 ? [1, 2, 3, 4] : [position + 4];
    const [sizeBytes, freeBytes] = [
      10_000n * gigabyte,
      (scene === "full" ? 600n + 90n * BigInt(position) : 6000n) * gigabyte,
    ];
    for (const node of status.nodes.filter(({ nodeId }) => nodeIds.includes(nodeId))) {
      Object.assign(node, { zone: machine.zone, deadSinceMs, freeBytes });
      node.disks = node.disks.map((disk) => ({
        ...disk,
        fileSystemId: machine.name,
        freeBytes,
        usedBytes: (sizeBytes - freeBytes) / BigInt(nodeIds.length),
      }));
    }
    const condition = create(MachineConditionSchema, {
      diskUsedBytes: sizeBytes - freeBytes,
      diskFreeBytes: freeBytes,
      isGatewayRunning: machine.hasGateway,
      backupIntervalMs: 1n,
    });
    const masterIds = [1, 2, 3].filter((id) => machineCount === 1 || id === position + 1);
    return {
      ...machine,
      nodeIds,
      masterIds,
      condition,
      deadSinceMs,
      host: `10.0.0.${position + 1}`,
      gatewayUrl: `https://${machine.name}`,
      wantsMaster: position < 3,
      liveness: isOffline ? "away" : "live",
    };
  });
  const capacity = must(overview.capacity, "the overview has a capacity");
  if (scene === "full") capacity.freeBytes = capacity.sizeBytes / 14n;
  for (const master of status.masters) master.standing = "member";
  if (scene === "repairing") must(status.nodes[1], "there are four nodes").intent = Intent.FAILED;
  if (scene === "repairing" || scene === "offline") {
    const under = chunkCount / 5n;
    status.chunks = create(ChunkHealthSchema, {
      total: chunkCount,
      healthy: chunkCount - under,
      under,
      byReplicas: [0n, 0n, under, chunkCount - under],
    });
    status.repair = create(RepairStatusSchema, {
      waitingChunks: under,
      activeChunks: 8n,
      doneBytes: 30n * gigabyte,
      leftBytes: 45n * gigabyte,
      bytesPerSecond: gigabyte / 5n,
      remainingMs: 225_000n,
    });
  }
  const view = { status, machines: overview.machines, voterIds: [1, 2, 3], sets: [], nowMs: Date.now() };
  return {
    ...overview,
    problems: findProblems(view),
    tolerance: describeTolerance(view, findSinglePointsOfFailure(view)),
  };
}

function historyOf(under: bigint): Uint8Array {
  const nowMs = Date.now();
  const samples = Array.from({ length: 60 }, (_, position) => {
    const ageMs = (59 - position) * sampleMs;
    const chunksUnder = ageMs > failureAgeMs ? 0n : under + (under * BigInt(ageMs)) / 225_000n;
    return {
      fromMs: BigInt(nowMs - ageMs - sampleMs),
      atMs: BigInt(nowMs - ageMs),
      chunksUnder,
      chunksHealthy: chunkCount - chunksUnder,
    };
  });
  return toBinary(
    GetHistoryResponseSchema,
    create(GetHistoryResponseSchema, {
      nowMs: BigInt(nowMs),
      intervalMs: sampleMs,
      samples,
      newest: samples.at(-1) ?? {},
    }),
  );
}

/** Opens the overview of a made-up cluster, and waits for its chart. */
export async function showScene(page: Page, scene: Scene, machineCount: number): Promise<void> {
  const overview = overviewOf(scene, machineCount);
  const answer = (url: RegExp, bytes: Uint8Array) =>
    page.route(url, (route) => route.fulfill({ contentType: "application/proto", body: Buffer.from(bytes) }));
  const files = Array.from({ length: 100 }, () => ({ isCurrent: true }));
  await answerOverview(page, async () => overview);
  await answer(/GetHistory$/, historyOf(overview.status?.chunks?.under ?? 0n));
  await answer(
    /ListFilesAtRisk$/,
    toBinary(ListFilesAtRiskResponseSchema, create(ListFilesAtRiskResponseSchema, { files, hasMore: true })),
  );
  await page.goto("/admin");
  await page.getByRole("group", { name: "Chunks" }).locator("svg").waitFor();
}
