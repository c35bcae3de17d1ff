/** Scenarios in which something goes wrong while a stripe is being built. */
import { dayMs, must } from "@holdfast/base";
import { findPath, pathOf } from "../checkers/chunk-files.ts";
import { membersOf } from "../checkers/protection.ts";
import {
  type Attempt,
  reportedIds,
  restartLeader,
  startAttempt,
  storePaused,
  untilListed,
  untilWritten,
} from "./harm.ts";
import { check, type StripeScenario, type StripeScene } from "./scene.ts";

const fourFiles = [16_384, 16_001, 15_002, 14_003];

interface Interruption {
  readonly when: "granted" | "written";
  readonly strike: (scene: StripeScene, attempt: Attempt) => Promise<void>;
}

const cutPower: Interruption["strike"] = async ({ sleep }, { host }) => {
  host.powerCut();
  await sleep(500);
  host.start();
};

const interruptions: Readonly<Record<string, Interruption>> = {
  "the parity is damaged before it is verified": {
    when: "written",
    strike: async ({ sleep }, attempt) => {
      attempt.host.machine.disk.corrupt(findPath(attempt.host.machine, attempt) ?? "", 100);
      await sleep(500);
    },
  },
  "the parity's node loses power before it writes": { when: "granted", strike: cutPower },
  "the parity's node loses power after it has written": { when: "written", strike: cutPower },
  "the parity's disk is full": {
    when: "granted",
    strike: async ({ sleep }, { host: { machine } }) => {
      // The disk must stay full even if the node deletes the replicas of earlier files in the meantime.
      machine.disk.foreignBytes = Number.MAX_SAFE_INTEGER;
      await sleep(500);
      machine.disk.foreignBytes = 0;
    },
  },
  "the leader fails": { when: "written", strike: restartLeader },
};

async function interruptEachStep(scene: StripeScene): Promise<void> {
  for (const [what, { when, strike }] of Object.entries(interruptions)) {
    const files = await storePaused(scene, "parity-1", fourFiles);
    const attempt = await startAttempt(scene);
    if (when === "written") await untilWritten(scene, attempt);
    await strike(scene, attempt);
    await scene.untilStriped();
    check(!scene.info.chunks.has(attempt.chunkId), `a stripe was sealed although ${what}`);
    await scene.verify();
    for (const file of files) await scene.delete(file);
  }
}

/** The checker is not told about the damage, so it objects if a damaged replica is the one that stays. */
async function keepDamagedReplica(scene: StripeScene): Promise<void> {
  await storePaused(scene, "parity-1");
  const { name, machine } = scene.hostOf(1);
  for (const chunk of scene.info.held())
    if (scene.checker.intactReplicas(chunk).includes(name)) machine.disk.corrupt(pathOf(chunk), 100);
  await startAttempt(scene);
  await scene.untilStriped();
  check(reportedIds(scene).length > 0, "no damaged replica was chosen for a stripe");
}

/** Checks that no stripe has a member on both node-3 and node-4. */
function checkSpread(scene: StripeScene): void {
  for (const stripe of scene.info.stripes.values()) {
    const names = membersOf(stripe).flatMap(({ confirmed }) => [...confirmed].map((id) => scene.hostOf(id).name));
    check(!names.includes("node-3") || !names.includes("node-4"), "two members of a stripe are on one machine");
  }
}

/** The other disks stall, so that the stripes that were planned before the move could only be sealed after it. */
async function moveDiskDuringBuild(scene: StripeScene): Promise<void> {
  const { cluster, sleep } = scene;
  await storePaused(scene, "parity-1", Array.from({ length: 6 }, () => fourFiles).flat());
  const [moved, others] = [must(cluster.nodes[3], "there are four nodes"), cluster.nodes.slice(0, 3)];
  await startAttempt(scene);
  for (const { machine } of others) machine.disk.stall();
  cluster.moveNode(moved, "node-3");
  await scene.nextEvent("nodeReported", ({ address }) => address.startsWith("node-3"));
  check(scene.info.stripes.size === 0, "a stripe was sealed before the move");
  for (const { machine } of others) machine.disk.resume();
  for (const endMs = scene.world.nowMs() + 500; scene.world.nowMs() < endMs; await sleep(1)) checkSpread(scene);
  check(
    scene.events("trimOrdered").some(({ reason }) => reason === "parity"),
    "no plan became outdated",
  );
  await scene.untilStriped();
  checkSpread(scene);
}

async function abandonParity(scene: StripeScene): Promise<void> {
  const [deleted] = await storePaused(scene, "parity-1", fourFiles);
  const attempt = await startAttempt(scene);
  await untilWritten(scene, attempt);
  // The new leader does not know that the parity exists, and the next attempt has other members.
  attempt.host.kill();
  await restartLeader(scene);
  await scene.delete(must(deleted, "there are files"));
  await untilListed(scene, attempt.host, "offline");
  attempt.host.start();
  await scene.untilStriped();
  const isThere = (): boolean => scene.checker.files.isThere(attempt.host.machine, attempt);
  check(isThere(), "the node did not return with its parity");
  check(!scene.info.chunks.has(attempt.chunkId), "the parity of the earlier attempt was used");
  await scene.moveClocks(dayMs / 4);
  await scene.until("the abandoned parity is deleted", () => !isThere());
  scene.cluster.nodes.find((host) => host !== attempt.host)?.powerCut();
}

async function returnWithObsoleteParity(scene: StripeScene): Promise<void> {
  await scene.store();
  const parity = must((await scene.convert("parity-1"))[0]?.parity[0], "there is a stripe");
  const host = scene.holderOf(parity);
  host.powerCut();
  await scene.until("all stripes are dissolved", () => scene.info.stripes.size === 0);
  check(scene.checker.files.isDurable(host.machine, parity), "the node no longer has its parity");
  host.start();
  await untilListed(scene, host, "online");
  await scene.convert("parity-1");
  check(parity.stripe === undefined, "the parity of a dissolved stripe was used again");
  scene.cluster.nodes.find((other) => other !== host)?.powerCut();
}

/** Chunks span two checksum blocks. The long chunks are coded first, so a reused buffer would contain their bytes. */
async function padMembers(scene: StripeScene, storageClass: "parity-1" | "parity-2"): Promise<void> {
  const { nodes, shape } = scene.cluster;
  const tails = [73_728, 73_727, 65_537, 65_536, 65_535, 50_001, 40_003, 30_002, 20_001, 18_433, 18_432];
  await scene.store(tails.map((tailBytes) => shape.chunkSizeBytes + tailBytes));
  const stripes = await scene.convert(storageClass);
  const lengths = stripes.map(({ data }) => [...new Set(data.map(({ lengthBytes }) => lengthBytes))]);
  check(
    lengths.some(({ length }) => length === 1),
    "no stripe has members of equal length",
  );
  check(
    lengths.some((each) => each.length > 1 && each.some((bytes) => bytes % 2 === 1)),
    "no stripe has odd, unequal members",
  );
  const downCount = storageClass === "parity-1" ? 1 : 2;
  for (let first = 0; first < nodes.length; first += downCount) {
    const down = nodes.slice(first, first + downCount);
    for (const host of down) host.kill();
    await scene.verify();
    for (const host of down) host.start();
    await scene.sleep(1000);
  }
}

export const buildingScenarios: readonly StripeScenario[] = [
  { number: 1, name: "the replicas stay if building a stripe fails at any step", play: interruptEachStep },
  { number: 1, name: "a damaged replica is never the one that a stripe keeps", play: keepDamagedReplica },
  {
    number: 2,
    name: "a plan is dropped if two of its nodes have come to share a machine",
    shape: { nodeCount: 4 },
    play: moveDiskDuringBuild,
  },
  { number: 3, name: "a node returns with the parity of an abandoned attempt", play: abandonParity },
  { number: 3, name: "a node returns with the parity of a dissolved stripe", play: returnWithObsoleteParity },
  {
    number: 4,
    name: "members of odd, unequal and equal lengths are padded with zeros for parity-1",
    shape: { chunkSizeBytes: 73_728 },
    play: (scene) => padMembers(scene, "parity-1"),
  },
  {
    number: 4,
    name: "members of odd, unequal and equal lengths are padded with zeros for parity-2",
    shape: { chunkSizeBytes: 73_728, nodeCount: 6 },
    play: (scene) => padMembers(scene, "parity-2"),
  },
];
