import { create, toBinary } from "@bufbuild/protobuf";
import { GetOverviewResponseSchema, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import type { Page } from "playwright-core";

const terabyte = 10n ** 12n;

/** Replaces the gateway's overview response, so that a page can show a cluster that is too large to start in a test. */
export async function answerOverview(page: Page, answer: () => Promise<GetOverviewResponse>): Promise<void> {
  await page.route(/GetOverview$/, async (route) =>
    route.fulfill({
      contentType: "application/proto",
      body: Buffer.from(toBinary(GetOverviewResponseSchema, await answer())),
    }),
  );
}

/**
 * Builds an overview with three zones, three warnings and one node per machine. The last `deadCount` machines are
 * offline.
 */
export function madeUpOverview(machineCount: number, deadCount = 0): GetOverviewResponse {
  const all = Array.from({ length: machineCount }, (_, place) => ({
    id: place + 1,
    name: `host-${place + 1}`,
    zone: `zone-${(place % 3) + 1}`,
    isDead: place >= machineCount - deadCount,
  }));
  const live = BigInt(machineCount - deadCount);
  const problem = (kind: string, subject: string, title: string) => ({
    kind,
    subject,
    title,
    severity: "warning",
    cause: "A sentence about its cause.",
    action: "Another one that says what to do about it.",
  });
  return create(GetOverviewResponseSchema, {
    machines: all.map(({ id, name, zone, isDead }) => ({
      machineId: id,
      name,
      zone,
      liveness: isDead ? "away" : "live",
      nodeIds: [id],
      masterRole: ["leader", "master", "master"][id - 1] ?? "",
      hasGateway: id < 3,
    })),
    tolerance: {
      sentence: "The cluster can survive the loss of any one machine.",
      detail: "Files would stay readable and writable.",
    },
    problems: [
      ...all.filter(({ isDead }) => isDead).map(({ name }) => problem("machine_away", name, `${name} is offline`)),
      ...all.slice(0, 3).map(({ name }) => problem("backup_old", name, `The last backup on ${name} is 3 days old`)),
    ],
    capacity: {
      diskCount: Number(live),
      sizeBytes: 10n * terabyte * live,
      fileBytes: terabyte * live,
      replicaBytes: 2n * terabyte * live,
      otherBytes: terabyte * live,
      freeBytes: 6n * terabyte * live,
      silentBytes: 9n * terabyte * BigInt(deadCount),
      roomBytes: 2n * terabyte * live,
      zoneRoomBytes: 2n * terabyte * live,
      firstFullZone: "zone-3",
    },
    status: {
      replication: 3,
      files: { total: 48_000n },
      chunks: { total: 150_000n, healthy: 150_000n, byReplicas: [0n, 0n, 0n, 150_000n] },
      masters: [1, 2, 3].map((id) => ({ masterId: id, name: `master-${id}`, role: id === 1 ? "leader" : "follower" })),
      nodes: all.map(({ id, zone, isDead }) => ({
        nodeId: id,
        name: `node-${id}`,
        zone,
        liveness: isDead ? Liveness.DEAD : Liveness.LIVE,
        intent: Intent.ACTIVE,
        isSilent: isDead,
        heartbeatAgeMs: 300n,
        chunkCount: 75_000n,
        usedBytes: 3n * terabyte,
        disks: [{ path: "/data", sizeBytes: 10n * terabyte, usedBytes: 3n * terabyte, freeBytes: 6n * terabyte }],
      })),
    },
  });
}
