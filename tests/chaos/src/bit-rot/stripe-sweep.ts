/**
 * The bit-rot cases for stripes. Stripes need several machines, so these cases do not use the fixture of the others.
 * Instead, one cluster for each class is stopped, and every case damages a stripe of its own.
 */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { waitFor } from "@holdfast/tests-harness";
import { ChaosCluster } from "../cluster/chaos-cluster.ts";
import { chaosUser } from "../cluster/cluster-plan.ts";
import { adoptClass, clusterFor, parityCountOf, type ParityClass } from "../stripes/parity-cluster.ts";
import { StripeWatch, type ChunkFile } from "../stripes/stripe-watch.ts";
import { hashWith } from "../verify/chunk-file-parser.ts";
import { surveyDisks } from "../verify/chunk-walker.ts";
import type { ParsedIndex } from "../verify/stripe-parser.ts";
import { StripeWalker } from "../verify/stripe-walker.ts";
import { makeContent, sha256Of } from "../workload/contents.ts";
import { EdgeSession } from "../workload/edge-session.ts";
import { SeededChance } from "../workload/seeded-chance.ts";
import type { CaseResult, Outcome } from "./run-case.ts";
import { damageMember, type StripeCase } from "./stripe-cases.ts";

/** The time limit for each phase. It only matters if the cluster never heals. */
const patienceMs = 120_000;

/** A file with one chunk. */
interface StoredFile {
  readonly entryId: string;
  readonly bytes: Buffer;
}

/** A case with its stripe. */
interface Scene {
  readonly sweepCase: StripeCase;
  readonly index: ParsedIndex;
  /** The files of the stripe's data chunks, in order. */
  readonly files: readonly StoredFile[];
  /** The damaged chunk files, with their bytes before the damage. */
  readonly damaged: readonly (ChunkFile & { readonly original: Buffer })[];
  readonly detail: string;
}

type Verdict = readonly [Outcome, string];

/** Runs cases of one storage class. The cluster's data and logs are kept if `isFailure` is true for a result. */
export async function runStripeCases(
  storageClass: ParityClass,
  cases: readonly StripeCase[],
  { seed, isFailure }: { readonly seed: number; readonly isFailure: (result: CaseResult) => boolean },
): Promise<readonly CaseResult[]> {
  const cluster = await ChaosCluster.start({ ...clusterFor(storageClass), masters: 1, gateways: 1 });
  let keepData = true;
  try {
    const signal = AbortSignal.timeout(5 * patienceMs);
    const session = new EdgeSession({ origins: cluster.origins, user: chaosUser, firstGateway: 0, signal });
    const files = await storeFiles(session, (cases.length + 2) * 2 * parityCountOf(storageClass), seed);
    await adoptClass(session, storageClass);
    const watch = new StripeWatch(cluster);
    const hasStripes = () => watch.look().then(() => watch.sealed.length >= cases.length);
    await waitFor("a stripe for each case", hasStripes, patienceMs);
    await Promise.all(cluster.names.map((name) => cluster.stop(name)));
    const scenes: Scene[] = [];
    for (const [at, stripe] of watch.sealed.entries()) {
      const sweepCase = cases[at];
      if (sweepCase !== undefined) scenes.push(await damageStripe(sweepCase, stripe, files, seed));
    }
    await cluster.healEverything();
    for (const name of cluster.names) await cluster.waitForProcess(name);
    const verdicts = await judgeAll(cluster, session, scenes);
    const [internalError] = await cluster.internalErrors();
    const results = scenes.map((scene): CaseResult => {
      const [outcome, text] =
        internalError === undefined ? verdicts(scene) : (["internalError", internalError] as const);
      const result = { sweepCase: scene.sweepCase, outcome, detail: [scene.detail, text].filter(Boolean).join("; ") };
      return isFailure(result) ? { ...result, detail: `${result.detail}; kept: ${cluster.shape.basePath}` } : result;
    });
    keepData = results.some(isFailure);
    return results;
  } finally {
    await cluster.destroy({ keepData });
  }
}

/** Uploads files of unequal and odd lengths, and returns them by their SHA-256. */
async function storeFiles(session: EdgeSession, count: number, seed: number): Promise<Map<string, StoredFile>> {
  const files = new Map<string, StoredFile>();
  for (let number = 0; number < count; number++) {
    const content = makeContent(`${seed}/${number}`, 270_001 + 1001 * number);
    const entryId = await session.put({ folderId: 0n, name: `file-${number}`, ...content });
    files.set(content.sha256, { entryId, bytes: content.bytes });
  }
  return files;
}

async function damageStripe(
  sweepCase: StripeCase,
  { index, files: members }: StripeWatch["sealed"][number],
  files: ReadonlyMap<string, StoredFile>,
  seed: number,
): Promise<Scene> {
  const chance = new SeededChance(seed, sweepCase.name);
  const damaged: Scene["damaged"][number][] = [];
  const details: string[] = [];
  for (const member of members.filter((_, number) => sweepCase.members.includes(number))) {
    damaged.push({ ...member, original: await readFile(member.path) });
    const done = await damageMember({ file: member.path, index }, sweepCase.damage, chance);
    details.push(`${member.node} ${path.basename(member.path)}: ${done}`);
  }
  const own = index.data.flatMap(({ lengthBytes, algorithm, hash }) =>
    [...files.values()].filter(({ bytes }) => bytes.length === lengthBytes && hashWith(algorithm, bytes) === hash),
  );
  return { sweepCase, index, files: own, damaged, detail: details.join(", ") };
}

/** Reads every file before the scrubber has been started, and then again until its stripe is repaired or reported. */
async function judgeAll(cluster: ChaosCluster, session: EdgeSession, scenes: readonly Scene[]) {
  const verdicts = new Map<Scene, Verdict>();
  const nodes = cluster.ofRole("node").map((node) => ({ node, path: cluster.dataPath(node) }));
  const untilMs = performance.now() + patienceMs;
  for (let round = 0; verdicts.size < scenes.length; round++) {
    const survey = await surveyDisks(nodes, cluster.shape.clusterId);
    const { sound } = await new StripeWalker().walk(survey);
    const { versions } = await session.ask(({ gateway, signal }) => gateway.fsck.listUnreadable({}, { signal }));
    const named = new Set(versions.map(({ entryId }) => String(entryId)));
    const judge = async (scene: Scene): Promise<Verdict | string> => {
      const reads = await Promise.all(scene.files.map((file) => checkReads(session, file)));
      if (reads.includes("wrong")) return ["wrongBytes", "a download or a range has other bytes"];
      if (reads.includes("absent")) return ["silentLoss", "a file is not found"];
      const failed = scene.files.filter((_, number) => reads[number] === "failed");
      if (scene.damaged.length > scene.index.parityIds.length) {
        const isNamed = failed.length > 0 && failed.every(({ entryId }) => named.has(entryId));
        return isNamed ? ["reportedLoss", "fsck names the files"] : `fsck does not name ${failed.length} lost files`;
      }
      if (failed.length > 0) return ["deadEnd", "a file could not be read, although parity covers the damage"];
      const copies = [...survey.replicas.values()].flat();
      for (const { chunkId, original } of scene.damaged) {
        const copy = copies.find((replica) => replica.chunkId === chunkId);
        if (copy === undefined || !original.equals(await readFile(copy.path)))
          return `chunk ${chunkId} is not repaired`;
      }
      const isSound = sound.some(({ parityIds }) => parityIds[0] === scene.index.parityIds[0]);
      return isSound ? ["healed", ""] : "the stripe does not decode, or two members share a node";
    };
    const examine = async (scene: Scene): Promise<void> => {
      const verdict = await judge(scene);
      if (typeof verdict !== "string") verdicts.set(scene, verdict);
      else if (performance.now() > untilMs) verdicts.set(scene, ["deadEnd", verdict]);
    };
    await Promise.all(scenes.filter((scene) => !verdicts.has(scene)).map(examine));
    if (round === 0) await session.ask(({ gateway, signal }) => gateway.control.startScrub({}, { signal }));
    await delay(1000);
  }
  return (scene: Scene): Verdict => verdicts.get(scene) ?? ["deadEnd", "the case was not judged"];
}

/** Downloads a range that begins in the first block, and then the whole file. Neither request is repeated. */
async function checkReads(session: EdgeSession, { entryId, bytes }: StoredFile) {
  let outcome: "right" | "failed" = "right";
  for (const start of [1, 0]) {
    const answer = await session.fetchOnce(`/api/v1/files/${entryId}/content`, start > 0 ? { Range: "bytes=1-" } : {});
    // A download that is cut off counts as an error.
    const received = await answer.bytes().catch(() => undefined);
    if (answer.status === 404) return "absent";
    if (!answer.ok || received === undefined) outcome = "failed";
    else if (sha256Of(received) !== sha256Of(bytes.subarray(start))) return "wrong";
  }
  return outcome;
}
