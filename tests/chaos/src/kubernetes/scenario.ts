// Installs the Helm chart and follows its guides under load. It runs inside the test cluster (`cluster.sh enter`), and
// takes the archive of images that main.ts has built.
import { setTimeout as delay } from "node:timers/promises";
import { runCommand, signIn, spread } from "@holdfast/tests-harness";
import { type Figure, figureTable } from "../figures/figure.ts";
import { findLosses } from "../uploading-client.ts";
import { Installation } from "./installation.ts";
import { Load, type Outcome } from "./load.ts";
import * as steps from "./steps.ts";

/** The longest time that a request may take during a rolling upgrade. */
const upgradeDelayMsMax = 3000;

interface Phase {
  readonly name: string;
  readonly run: (site: Installation) => Promise<void>;
  /** What users may notice. With "nothing", requests must be neither slow nor refused. With "paused", none are sent. */
  readonly effect: "nothing" | "delays" | "failures" | "paused";
}

const phases: readonly Phase[] = [
  { name: "no change", effect: "delays", run: () => delay(15_000) },
  { name: "rolling upgrade", effect: "nothing", run: steps.upgrade },
  { name: "evict a pod", effect: "delays", run: steps.evictTwo },
  { name: "delete all pods", effect: "failures", run: steps.deleteAllPods },
  { name: "empty each volume", effect: "delays", run: steps.emptyEachVolume },
  { name: "scale to five", effect: "delays", run: (site) => site.upgrade({ replicaCount: 5 }) },
  { name: "previews and search", effect: "delays", run: (site) => steps.checkPreviewsAndSearch(site, "five") },
  { name: "scale to four", effect: "delays", run: (site) => steps.removeMachine(site, 4) },
  { name: "scale to three", effect: "delays", run: (site) => steps.removeMachine(site, 3) },
  { name: "change the size of volumes", effect: "delays", run: steps.changeVolumeSize },
  { name: "uninstall and install again", effect: "paused", run: steps.reinstall },
  { name: "recover from one master", effect: "paused", run: steps.recoverFromOneMaster },
];

const timeOf = (date: Date): string => date.toISOString().slice(11, 23);
const report = (line: string): void => console.log(`${timeOf(new Date())} ${line}`);

function judgeRequests({ effect }: Phase, outcomes: readonly Outcome[]): readonly string[] {
  return outcomes.flatMap(({ what, startedAt, durationMs, failure }) => {
    const request = `the ${what} at ${timeOf(startedAt)}`;
    if (failure !== undefined) return effect === "failures" ? [] : [`${request} failed: ${failure}`];
    return effect === "nothing" && durationMs > upgradeDelayMsMax ? [`${request} took ${durationMs.toFixed()} ms`] : [];
  });
}

/** Runs one phase and waits until the cluster is healthy again. Returns the phase's figure and its violations. */
async function runPhase(site: Installation, load: Load, phase: Phase) {
  const signInAtService = async () => signIn(await site.serviceOrigin());
  const startedAtMs = performance.now();
  const work = async (): Promise<void> => {
    await phase.run(site);
    await steps.untilHealthy(site, await signInAtService());
  };
  const outcomes =
    phase.effect === "paused" ? await work().then(() => []) : await load.during(await signInAtService(), work);
  const failedCount = outcomes.filter(({ failure }) => failure !== undefined).length;
  const requests = `; ${failedCount} requests failed; ${spread(outcomes.map(({ durationMs }) => durationMs))}`;
  const value = `${((performance.now() - startedAtMs) / 1000).toFixed()} s${outcomes.length > 0 ? requests : ""}`;
  const clusterIds = await site.clusterIds();
  const crashed = (await site.pods()).filter(({ status }) => status.containerStatuses?.[0]?.restartCount !== 0);
  const violations = [
    ...judgeRequests(phase, outcomes),
    ...(clusterIds.size === 1 ? [] : [`the volumes belong to ${clusterIds.size} clusters`]),
    ...crashed.map(({ metadata }) => `the container of ${metadata.name} was restarted`),
  ];
  return { figure: { what: phase.name, value }, violations: violations.map((text) => `${phase.name}: ${text}`) };
}

async function main([archive]: readonly string[], clusterFolder: string | undefined): Promise<number> {
  if (archive === undefined || clusterFolder === undefined) throw new Error("Use: npm run soak -- kubernetes");
  await runCommand(["ctr", "images", "import", archive]);
  const [site, load] = [new Installation(clusterFolder), new Load()];
  const figures: Figure[] = [];
  const violations: string[] = [];
  try {
    report("Installing the chart");
    await steps.install(site);
    await steps.checkPreviewsAndSearch(site, "three");
    for (const phase of phases) {
      const result = await runPhase(site, load, phase);
      for (const line of [`${phase.name}: ${result.figure.value}`, ...result.violations.slice(0, 5)]) report(line);
      figures.push(result.figure);
      violations.push(...result.violations);
    }
    violations.push(
      ...load.corruptions,
      ...(await findLosses(await signIn(await site.serviceOrigin()), load.acknowledged)),
    );
    figures.push({ what: "acknowledged files, all read back", value: String(load.acknowledged.length) });
  } catch (error) {
    console.error(error, await site.describe());
    violations.push(String(error));
  }
  console.log(figureTable({ figures, violations }));
  return violations.length === 0 ? 0 : 1;
}

process.exit(await main(process.argv.slice(2), process.env["HOLDFAST_KUBERNETES_FOLDER"]));
