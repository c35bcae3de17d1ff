import { cp, readFile, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { CommandLine, separateProcesses } from "@holdfast/tests-harness";
import { internalErrorsInDataFolder } from "../verify/internal-errors.ts";
import { SeededChance } from "../workload/seeded-chance.ts";
import type { SweepCase } from "./cases.ts";
import { chooseFiles, damageFile } from "./damage.ts";
import { examine, examineStart, type Finding } from "./examine.ts";
import { isInArchive } from "./file-kinds.ts";
import { listBackups, listPaths, removeMasters, type Fixture } from "./fixture.ts";
import { httpsFlags, RunningCluster } from "./running-cluster.ts";

/**
 * The outcome of a case. The first three outcomes are acceptable:
 * - `healed`: the cluster repaired the damage automatically.
 * - `wayOut`: a message explained how to recover, and following it repaired the damage.
 * - `reportedLoss`: the only replica was damaged, or more members of a stripe than its parity covers, and Holdfast reports the loss.
 */
export type Outcome = "healed" | "wayOut" | "reportedLoss" | "wrongBytes" | "silentLoss" | "deadEnd" | "internalError";

export interface CaseResult {
  readonly sweepCase: { readonly name: string; readonly kind: { readonly name: string } };
  readonly outcome: Outcome;
  /** The damage, and what Holdfast said or did. */
  readonly detail: string;
}

/** A damaged copy of a fixture. */
interface Scene {
  readonly sweepCase: SweepCase;
  readonly fixture: Fixture;
  readonly dataPath: string;
  /** Relative to `dataPath`. */
  readonly damagedPaths: readonly string[];
  /** The time of the damage, in ms since 1970. */
  readonly damagedAtMs: number;
}

/** Damages a copy of the fixture in the new folder `dataPath`, starts it, and judges what happens. */
export async function runCase(
  sweepCase: SweepCase,
  fixture: Fixture,
  { dataPath, seed }: { readonly dataPath: string; readonly seed: number },
): Promise<CaseResult> {
  await cp(fixture.dataPath, dataPath, { recursive: true, preserveTimestamps: true });
  // Keep the masters from noticing that their folder was copied. They would otherwise begin a new epoch, which the
  // damage alone would not cause.
  for (const file of fixture.paths)
    if (file.endsWith("/start-record")) await writeFile(path.join(dataPath, file), "-\n");
  const damagedPaths = await chooseFiles(sweepCase.kind, fixture);
  const chance = new SeededChance(seed, sweepCase.name);
  const done: string[] = [];
  for (const file of damagedPaths)
    done.push(`${file}: ${await damageFile(path.join(dataPath, file), sweepCase, fixture.files, chance)}`);
  // Only the scrubber finds damage in a replica that nobody reads. Deleting the record of its last round makes the
  // scrubber start immediately.
  if (sweepCase.kind.isReplica === true) await rm(path.join(dataPath, "node-1/scrub.json"));
  const { outcome, text } = await judge({ sweepCase, fixture, dataPath, damagedPaths, damagedAtMs: Date.now() });
  const damage = done.length <= 2 ? done.join(", ") : `${done.length} files`;
  const [internalError] = await internalErrorsInDataFolder(dataPath);
  if (internalError !== undefined)
    return { sweepCase, outcome: "internalError", detail: `${damage}; otherwise ${outcome}; ${internalError}` };
  return { sweepCase, outcome, detail: [damage, text].filter((part) => part !== "").join("; ") };
}

async function judge(scene: Scene): Promise<{ readonly outcome: Outcome; readonly text: string }> {
  const { sweepCase, dataPath } = scene;
  const { kind, shape, restoreSource } = sweepCase;
  const source = restoreSource === "archive" ? path.join(dataPath, "node-1") : (await listBackups(dataPath)).at(-1);
  const flags = restoreSource === undefined ? [] : await restoreFlags(dataPath, source);
  const first = await startAndExamine(scene, flags, () => requireRepaired(scene));
  if (first.kind === "sound" && isInArchive(kind) && restoreSource === undefined) return judgeRepairedArchive(scene);
  if (first.kind === "sound") return { outcome: "healed", text: "" };

  const isOnlyReplica = kind.isReplica === true && shape.masterCount === 1;
  if (isOnlyReplica && first.kind === "complaint" && first.text.includes("admin fsck"))
    return { outcome: "reportedLoss", text: first.text };
  const [warning] = /^.*The log archive is damaged or incomplete.*$/m.exec(first.output) ?? [];
  if (kind.name === "archive-log" && restoreSource !== undefined && first.kind === "absent" && warning !== undefined)
    return { outcome: "reportedLoss", text: `${first.text}; ${warning}` };
  if (first.kind !== "complaint") return { outcome: failureOf(first), text: first.text };

  const nextFlags = await followWayOut(first.text, scene, flags);
  if (nextFlags === undefined) return { outcome: "deadEnd", text: `no way out in: ${first.text}` };
  const second = await startAndExamine(scene, nextFlags, async () => undefined);
  if (second.kind === "sound") return { outcome: "wayOut", text: first.text };
  return { outcome: failureOf(second), text: `${first.text} After that: ${second.text}` };
}

/** An archive counts as healed only if it can restore every file without a backup, and without a warning. */
async function judgeRepairedArchive(scene: Scene): ReturnType<typeof judge> {
  const flags = await restoreFlags(scene.dataPath, path.join(scene.dataPath, "node-1"));
  const restored = await startAndExamine(scene, flags, async () => undefined);
  const [warning = ""] = /^.*Warning: .*(archive|checksum).*$/m.exec(restored.output) ?? [];
  if (restored.kind === "sound" && warning === "") return { outcome: "healed", text: "" };
  return {
    outcome: failureOf(restored),
    text: `health was green, but a later restore gave: ${restored.text} ${warning}`,
  };
}

async function requireRepaired({ sweepCase: { kind }, fixture, dataPath, damagedPaths, damagedAtMs }: Scene) {
  for (const file of kind.isIrreplaceable === true ? damagedPaths : []) {
    const present = await readFile(path.join(dataPath, file));
    if (!present.equals(await readFile(path.join(fixture.dataPath, file))))
      throw new Error(`health is green, and ${file} is not what it was`);
  }
  const { replacement } = kind;
  if (replacement === undefined) return;
  for (const file of (await listPaths(dataPath)).filter((each) => replacement.test(each)))
    if ((await stat(path.join(dataPath, file))).mtimeMs > damagedAtMs) return;
  throw new Error(`health is green, and nothing has replaced ${damagedPaths.join(", ")}`);
}

function failureOf({ kind }: Finding): Outcome {
  if (kind === "wrongBytes") return "wrongBytes";
  return kind === "absent" ? "silentLoss" : "deadEnd";
}

async function startAndExamine(
  { sweepCase: { kind, shape }, fixture, dataPath, damagedPaths }: Scene,
  flags: readonly string[],
  requireRepaired: () => Promise<void>,
): Promise<Finding & { readonly output: string }> {
  if (kind.needsHttps === true) {
    await using cluster = await RunningCluster.start(dataPath, shape, httpsFlags);
    const finding = await examineStart(cluster);
    if (finding.kind !== "sound") return { ...finding, output: cluster.output() };
  }
  const isFirstMasterLeading = shape.masterCount > 1 && damagedPaths.every((file) => file.startsWith("master-1/"));
  // A single process starts faster than seven, but separate processes are needed if the masters must be paused
  // individually.
  await using cluster = await RunningCluster.start(dataPath, shape, [
    ...(isFirstMasterLeading ? separateProcesses : []),
    ...flags,
  ]);
  cluster.token = fixture.token;
  const finding = await examine(cluster, fixture, { isFirstMasterLeading, requireRepaired });
  return { ...finding, output: cluster.output() };
}

/**
 * Follows the recovery instructions in a message. Returns the flags for the next start, or undefined if the message
 * contains no instructions.
 */
async function followWayOut(
  message: string,
  { fixture, dataPath, damagedPaths: [damagedPath = ""] }: Scene,
  flags: readonly string[],
): Promise<readonly string[] | undefined> {
  const damagedFile = path.join(dataPath, damagedPath);
  const backups = await listBackups(dataPath);
  if (damagedPath === "backup.key" && message.includes(damagedFile)) {
    // The health check reports the damaged file for as long as it exists, even after a restore with a copy of the key.
    await rm(damagedFile);
    // The fixture's key stands in for the copy in the administrator's password manager.
    if (message.includes("--restore-key-file"))
      return [...flags, "--restore-key-file", path.join(fixture.dataPath, damagedPath)];
    return message.includes("--new-backup-key") ? ["--new-backup-key"] : undefined;
  }
  if (message.includes(damagedFile) && message.includes("delete it")) {
    await rm(damagedFile);
    return flags;
  }
  const [, survivor] = /holdfast master recover --data (\S+?)\.?(?: |$)/.exec(message) ?? [];
  if (survivor !== undefined) {
    const { code } = await new CommandLine(dataPath).run(["master", "recover", "--data", survivor, "--yes"]);
    return code === 0 ? [] : undefined;
  }
  if (message.includes("node-1 to --restore")) return restoreFlags(dataPath, path.join(dataPath, "node-1"));
  if (message.includes("another backup"))
    return restoreFlags(dataPath, backups.at(damagedPath.startsWith("backups/") ? -2 : -1));
  return message.includes("--restore") ? restoreFlags(dataPath, backups.at(-1)) : undefined;
}

async function restoreFlags(dataPath: string, source = ""): Promise<readonly string[]> {
  await removeMasters(dataPath);
  return ["--restore", source];
}
