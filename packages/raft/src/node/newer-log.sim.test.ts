import { must } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { nameOf, SimCluster } from "../../test/sim-cluster.ts";
import type { PeerId } from "../core/types.ts";
import { withNewerRecord } from "../testing/newer-record.ts";

const settings = { snapshotRetryMs: 50 };

/** The content of a member's disk, for comparison. */
function filesOf(cluster: SimCluster, id: PeerId): readonly string[] {
  const { data } = cluster.world.machine(nameOf(id)).disk;
  return [...data.files()]
    .filter(([path]) => !path.endsWith("lock"))
    .map(([path, inode]) => `${path} ${Buffer.from(inode.read(0, inode.sizeBytes)).toString("hex")}`)
    .sort();
}

async function served(seed: string): Promise<SimCluster> {
  const cluster = new SimCluster({ seed, pieceEntries: 10, settings });
  await cluster.startAll();
  for (const text of ["one", "two", "three"]) await cluster.propose(await cluster.elect(), text);
  await cluster.settleApplied();
  return cluster;
}

/** Crashes a member and rewrites the last segment of its log. */
function rewrite(cluster: SimCluster, id: PeerId, change: (segment: Uint8Array) => Uint8Array): void {
  const { data } = cluster.world.machine(nameOf(id)).disk;
  const [, inode] = must(
    [...data.files()].findLast(([path]) => /\/log-[0-9a-f]+$/.test(path)),
    "a log has a segment",
  );
  const bytes = change(inode.read(0, inode.sizeBytes));
  inode.truncate(bytes.length);
  inode.write(bytes, 0);
  inode.sync();
}

describe("a log with a record of a newer version", () => {
  it("is refused and not changed; a version that knows the record can continue", async () => {
    const cluster = await served("newer");
    const sizes = new Map<PeerId, number>();
    for (const id of cluster.ids) {
      cluster.crash(id);
      rewrite(cluster, id, (segment) => {
        sizes.set(id, segment.length);
        return withNewerRecord(segment);
      });
    }
    for (const id of cluster.ids) {
      const before = filesOf(cluster, id);
      await expect(cluster.start(id)).rejects.toMatchObject({
        kind: "invalidArgument",
        message: expect.stringContaining("Start the newer version again"),
      });
      expect(filesOf(cluster, id)).toEqual(before);
    }
    // Removes the record, because the newer version could read it.
    for (const id of cluster.ids) rewrite(cluster, id, (segment) => segment.slice(0, sizes.get(id)));
    await cluster.startAll();
    await cluster.propose(await cluster.elect(), "four");
    await cluster.settleApplied();
    for (const id of cluster.ids) expect(cluster.stateMachine(id).texts()).toEqual(["one", "two", "three", "four"]);
  });
});

describe("logs that are damaged on all members", () => {
  it("are kept until the other members have a leader", async () => {
    const cluster = await served("damaged everywhere");
    const identities = new Map<PeerId, Uint8Array>();
    const identityOf = (id: PeerId) => cluster.world.machine(nameOf(id)).disk.data.file("/raft/identity");
    for (const id of cluster.ids) {
      cluster.crash(id);
      identities.set(id, identityOf(id).read(0, identityOf(id).sizeBytes));
      cluster.world.machine(nameOf(id)).disk.corrupt("/raft/identity", 100);
    }
    const before = cluster.ids.map((id) => filesOf(cluster, id));
    for (const id of cluster.ids) void cluster.startInBackground(id);
    await cluster.world.runFor(60_000);
    expect(cluster.members.size).toBe(0);
    expect(cluster.ids.map((id) => filesOf(cluster, id))).toEqual(before);
    // Two members get their files back and help the third.
    for (const id of cluster.ids.slice(1)) {
      cluster.world.machine(nameOf(id)).powerCut();
      const inode = identityOf(id);
      inode.write(must(identities.get(id), "kept"), 0);
      inode.sync();
      await cluster.start(id);
    }
    await cluster.elect();
    expect(await cluster.world.runUntil(() => cluster.members.size === 3, 10_000)).toBe(true);
    const isWhole = (): boolean => cluster.leader()?.node.status().voters.length === 3;
    expect(await cluster.world.runUntil(isWhole, 20_000)).toBe(true);
    await cluster.propose(await cluster.elect(), "four");
    await cluster.settleApplied();
    for (const id of cluster.ids) expect(cluster.stateMachine(id).texts()).toEqual(["one", "two", "three", "four"]);
  });
});
