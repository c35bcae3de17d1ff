/** Scenarios in which other stores lost no data, but showed wrong figures, stalled, or left their operators guessing. */
import { create } from "@bufbuild/protobuf";
import { isHoldfastError, must, sumOf } from "@holdfast/base";
import { GetStorageRequestSchema } from "@holdfast/proto/fleet/v1/fleet";
import { GetOverviewRequestSchema } from "@holdfast/proto/machines/v1/machines";
import type { ChunkInfo } from "../checkers/cluster-info.ts";
import { membersOf } from "../checkers/protection.ts";
import { startAttempt, storePaused, untilListed } from "./harm.ts";
import { check, type StripeScenario, type StripeScene } from "./scene.ts";

function readStorage(scene: StripeScene) {
  return scene.call(({ masters }, scope) => masters.fleet.getStorage(create(GetStorageRequestSchema), scope));
}

function readOverview(scene: StripeScene) {
  return scene.call(({ masters }, scope) => masters.overview.getOverview(create(GetOverviewRequestSchema), scope));
}

async function readConversion(scene: StripeScene) {
  return must((await readStorage(scene)).conversion, "the answer has a conversion");
}

async function isReported(scene: StripeScene, kind: string): Promise<boolean> {
  return (await readOverview(scene)).problems.some((problem) => problem.kind === kind);
}

/** Waits until the conversion gives this reason for waiting. */
function untilWaiting(scene: StripeScene, words: string): Promise<void> {
  return scene.until(`the conversion says "${words}"`, async () =>
    (await readConversion(scene)).waitingReason.includes(words),
  );
}

/** Waits as a script would, and checks that no stripe is built or dissolved afterwards. */
async function untilDone(scene: StripeScene, what: string): Promise<void> {
  await scene.until(`the conversion ${what} is done`, async () => (await readConversion(scene)).state === "done");
  const count = (): number => scene.events("stripeSealed").length + scene.events("stripesDissolved").length;
  const before = count();
  await scene.sleep(4000);
  check(count() === before, `the conversion ${what} continued after it was reported as done`);
}

async function convertFully(scene: StripeScene, storageClass: string): Promise<void> {
  await scene.setClass(storageClass);
  await untilDone(scene, `to ${storageClass}`);
}

function checkSaving(scene: StripeScene): void {
  check(scene.storedFactor() < 1.7, `the disks hold ${scene.storedFactor()} times the files' size`);
}

/** Starts the last node, and returns as soon as the leader can use it. */
async function addMachine(scene: StripeScene): Promise<void> {
  const { machineCount } = await readStorage(scene);
  scene.cluster.nodes.at(-1)?.start();
  await scene.until("the machine has joined", async () => (await readStorage(scene)).machineCount > machineCount);
}

/** Apps are told how much they can upload now, which needs replicas. The overview shows what fits after conversion. */
async function compareFigures(scene: StripeScene): Promise<void> {
  const fileBytes = sumOf(await scene.store(), ({ bytes }) => bytes.length);
  for (const [storageClass, factor, replicaCount] of [["parity-1", 1.5, 2] as const, ["replicas-3", 3, 3] as const]) {
    await convertFully(scene, storageClass);
    const usage = await scene.administrator.call((_, files) => files.usage());
    const { freeBytes = 0n, roomBytes = 0n } = (await readOverview(scene)).capacity ?? {};
    const { nodes } = await scene.status();
    // If every file needs all three machines, the fullest one sets the limit. Their trash makes them differ.
    const evenBytes = nodes.length * Math.min(...nodes.map((node) => Number(node.freeBytes)));
    const figures = {
      "the used quota": [usage.usedBytes, fileBytes],
      "the disk use of the class": [(await readStorage(scene)).storedBytes, factor * fileBytes],
      "the disk use of the nodes": [sumOf(nodes, (node) => Number(node.usedBytes)), factor * fileBytes],
      "the free space for files": [roomBytes, evenBytes / factor],
      "the free space for uploads": [
        usage.freeBytes,
        (replicaCount < nodes.length ? Number(freeBytes) : evenBytes) / replicaCount,
      ],
    } as const;
    for (const [name, [found, expected]] of Object.entries(figures))
      check(
        Math.abs(Number(found) / expected - 1) < 0.01,
        `with ${storageClass}, ${name} is ${found}, not ${expected}`,
      );
  }
}

async function waitForEachClass(scene: StripeScene): Promise<void> {
  await scene.store();
  for (const storageClass of ["parity-2", "parity-1", "parity-2", "replicas-2", "parity-1", "replicas-3"])
    await convertFully(scene, storageClass);
}

async function waitForWiderStripes(scene: StripeScene): Promise<void> {
  await scene.store();
  await scene.convert("parity-2");
  await addMachine(scene);
  await untilDone(scene, "to wider stripes");
  check(
    [...scene.info.stripes.values()].every(({ data }) => data.length === 3),
    "some stripes are still narrow",
  );
}

async function waitForThirdMachine(scene: StripeScene): Promise<void> {
  const host = must(scene.cluster.nodes[0], "there is a node");
  await storePaused(scene, "parity-1");
  host.powerCut();
  await untilListed(scene, host, "offline");
  await scene.command({ case: "failNode", value: { nodeId: scene.nodeIdOf(host) } });
  await scene.command({ case: "pauseConversion", value: { isPaused: false } });
  await scene.untilProtected(host.name);
  await scene.sleep(2000);
  await untilWaiting(scene, "requires 3 machines");
  await addMachine(scene);
  await untilDone(scene, "with the new machine");
  checkSaving(scene);
}

/** The leader reaches every node, but one node cannot reach the others. */
async function buildWithoutLink(scene: StripeScene): Promise<void> {
  await storePaused(scene, "parity-1", [16_384, 16_001]);
  scene.cluster.network.partition(["node-1"], ["node-2", "node-3"]);
  await startAttempt(scene);
  await untilWaiting(scene, "could not");
  check(await isReported(scene, "conversion_failing"), "the overview does not report the failures");
  scene.cluster.network.heal();
  await untilDone(scene, "with a working network");
  checkSaving(scene);
  check(!(await isReported(scene, "conversion_failing")), "the overview still reports the failures");
}

async function healAroundLostStripe(scene: StripeScene): Promise<void> {
  await scene.store();
  const [ruined, ...others] = await scene.convert("parity-1");
  const [rotten, lost] = must(ruined, "there is a stripe").data;
  check(rotten !== undefined && lost !== undefined, "the stripe has two data chunks");
  const ruinedFiles = new Set([rotten, lost].map((chunk) => scene.fileOf(chunk)));
  const host = scene.holderOf(lost);
  await addMachine(scene);
  scene.rot(rotten);
  scene.checker.noteWiped(host.name);
  host.remove();
  const isRebuilt = (member: ChunkInfo) => scene.checker.intactReplicas(member).some((name) => name !== host.name);
  await scene.until("the other stripes are whole again", () => others.flatMap(membersOf).every(isRebuilt));
  await untilListed(scene, host, "offline");
  await scene.command({ case: "failNode", value: { nodeId: scene.nodeIdOf(host), isForced: true } });
  await scene.setClass("replicas-3");
  await scene.until("only the ruined stripe is left", () => scene.info.stripes.size === 1);
  await untilWaiting(scene, "holdfast admin fsck");
  for (const file of ruinedFiles) await scene.delete(file);
  await scene.until("no stripe is left", () => scene.info.stripes.size === 0);
  await untilDone(scene, "without the ruined files");
}

async function useTwoNodesOnEachMachine(scene: StripeScene): Promise<void> {
  const { cluster } = scene;
  for (const [position, host] of cluster.nodes.slice(3).entries()) cluster.moveNode(host, `node-${position + 1}`);
  await scene.until("the nodes have moved", async () => (await readStorage(scene)).machineCount === 3);
  const refusal = await scene.setClass("parity-2").catch((error: unknown) => error);
  check(isHoldfastError(refusal) && refusal.message.includes("requires 4 machines"), "parity-2 was not refused");
  await scene.store();
  await convertFully(scene, "parity-1");
  checkSaving(scene);
  for (const position of [0, 3]) cluster.nodes[position]?.powerCut();
}

async function uploadDuringRestarts(scene: StripeScene): Promise<void> {
  await scene.store();
  await scene.setClass("parity-1");
  for (const host of scene.cluster.nodes) {
    host.kill();
    await untilListed(scene, host, "offline");
    await scene.store([16_384, 16_001], 0n, host.name);
    await scene.verify();
    host.start();
    await untilListed(scene, host, "online");
    await scene.untilProtected();
  }
  await convertFully(scene, "parity-1");
  checkSaving(scene);
}

/** The sizes are at the limits of inline files, of chunks, and of the chunks that may join a stripe. */
async function storeOddSizes(scene: StripeScene): Promise<void> {
  await scene.store([4096, 4097, 8191, 8192, 8193, 8192 + 2047, 8192 + 2048, 40 * 8192 + 1]);
  await convertFully(scene, "parity-1");
  checkSaving(scene);
  scene.cluster.nodes[0]?.powerCut();
}

export const operationScenarios: readonly StripeScenario[] = [
  {
    number: 21,
    name: "quotas, disk use and free space are right in both directions",
    shape: { nodeDiskBytes: 2 ** 21 },
    play: compareFigures,
  },
  { number: 22, name: "a change of class is done only at its end", shape: { nodeCount: 4 }, play: waitForEachClass },
  {
    number: 22,
    name: "widening is done only at its end",
    shape: { nodeCount: 4, spareNodeCount: 1 },
    play: waitForWiderStripes,
  },
  {
    number: 22,
    name: "a conversion that lacked a machine is not done when one joins",
    shape: { spareNodeCount: 1 },
    play: waitForThirdMachine,
  },
  { number: 23, name: "stripes that fail in every pass are reported", play: buildWithoutLink },
  {
    number: 24,
    name: "a stripe beyond repair is explained, and holds up no other",
    shape: { spareNodeCount: 1 },
    play: healAroundLostStripe,
  },
  { number: 25, name: "three machines have two nodes each", shape: { nodeCount: 6 }, play: useTwoNodesOnEachMachine },
  { number: 26, name: "files are uploaded during a rolling restart", play: uploadDuringRestarts },
  { number: 27, name: "very small files and one large file are converted", play: storeOddSizes },
];
