import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { dayMs, hourMs, isVirtualFolder, must, stackOf } from "@holdfast/base";
import type { Caller } from "@holdfast/gateway";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import type { SimProcess, SimWorld } from "@holdfast/runtime/sim";
import { pathOf as replicaPathOf } from "../checkers/chunk-files.ts";
import { shortageOf } from "../checkers/full-replicas.ts";
import { describeDisks, describeReported } from "../checkers/health.ts";
import { leftoversOnMaster, leftoversOnNode, leftoversOnTarget } from "../checkers/leftovers.ts";
import { membersOf } from "../checkers/protection.ts";
import type { ReplicaChecker } from "../checkers/replica-checker.ts";
import { Person } from "../rewind/person.ts";
import { Violation } from "../rewind/snapshot.ts";
import { PatientCaller, type PatientCallerDeps } from "../workload/patient-caller.ts";
import type { SimulatedCluster } from "../world/simulated-cluster.ts";
import type { Running, SimulatedHost } from "../world/simulated-host.ts";
import { addTarget, backUp, pruneAll, restoreFolder } from "./backups.ts";
import { connectSupervisor, restoreChunks, restoreMetadata, resumeAccess } from "./cluster-restore.ts";
import { checkAccessTo, checkContentOf, checkEverything, checkListings } from "./file-checks.ts";
import { folderAt, type Model, names, versionedBucket } from "./model.ts";
import { OffsiteTarget } from "./offsite-target.ts";
import { breakLock, closeEditors, createFiles, setShare, type Step, steps } from "./steps.ts";
import { features, Team } from "./team.ts";

/** What a mixed run needs from the run of its seed. */
export interface Stage {
  readonly world: SimWorld;
  readonly cluster: SimulatedCluster;
  readonly checker: ReplicaChecker;
  readonly deps: PatientCallerDeps;
  readonly hasFailed: () => boolean;
  /** Runs the world until the work has ended, and reports a violation if it fails or takes too long. */
  readonly settle: (what: string, work: Promise<unknown>) => Promise<void>;
  /** Injects new faults until the work has ended. */
  readonly withFaults: (what: string, work: Promise<unknown>) => Promise<void>;
  /** Makes the checkers forget everything after this log index. */
  readonly goBack: (index: number) => void;
}

type FleetChange = NonNullable<MessageInitShape<typeof FleetCommandSchema>["command"]>;

/** How long the cluster may take to notice something, or to finish its background work. */
const patienceMs = 40_000;
/** Lifecycle rules and Object Lock ignore a jump of more than 2.5 hours, and the history one of more than 3 days. */
const [shortJumpMs, longJumpMs] = [2.3 * hourMs, 2.9 * dayMs];
/** The masters compare their clocks within this time. */
const clockComparisonMs = 1200;

/**
 * The part of a run in which a team uses all features on the same files. The team first works beside the other clients.
 * Then a day passes, the cluster is destroyed and restored, and finally everything is deleted.
 */
export class MixedRun {
  stepCount = 0;
  readonly target = new OffsiteTarget((process) => this.#holdModel(process));
  readonly #stage: Stage;
  readonly #team: Team;
  /** The processes that are choosing the moment of a snapshot. No step begins while one of them is alive. */
  readonly #holds = new Set<{ readonly process: SimProcess }>();
  readonly #parityClass: string;
  #isStepping = false;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#team = new Team(stage.deps, stage.cluster.shape.chunkSizeBytes);
    this.#parityClass = stage.deps.random.pick(["parity-1", "parity-2"]);
    // Rules expire objects at midnight, so starting late in the day saves simulated time.
    for (const machine of stage.world.machines()) machine.wallOffsetMs += 22 * hourMs;
    stage.cluster.createOffsiteWorker = this.target.createWorker;
  }

  /** How often each feature has taken effect. */
  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#team.counts);
  }

  /** Makes the off-site target unreliable while the cluster has faults. */
  noteFaults(areActive: boolean): void {
    this.target.isFaulty = areActive;
  }

  /** Creates the accounts, their first files and the off-site target. */
  async setUp(caller: Caller): Promise<void> {
    const [{ world, cluster, deps }, team] = [this.#stage, this.#team];
    const administrator = new Person(deps, caller);
    team.people.set("administrator", administrator);
    const addTargetAndFiles = async (): Promise<void> => {
      await addTarget(team, connectSupervisor(world, cluster).leader);
      for (const name of names)
        if (name !== "administrator") team.people.set(name, await administrator.addAccount(name));
      await createFiles(team);
    };
    const work = this.#guard(addTargetAndFiles());
    await world.runUntil(() => this.target.creation !== undefined, patienceMs);
    await this.target.creation;
    await this.#calmly("setting up the team", () => work);
  }

  /** Performs every kind of step in a random order, while the administrator writes snapshots and restores a folder. */
  async work(folderToRestore: string, additionalSteps: readonly Step[] = []): Promise<void> {
    if (this.#stage.hasFailed()) return;
    const team = this.#team;
    const shuffled = [...steps, ...additionalSteps]
      .map((step) => ({ step, rank: team.random.fraction() }))
      .sort((one, other) => one.rank - other.rank);
    const takeSteps = async (): Promise<void> => {
      for (const { step } of shuffled) {
        await this.#sleep(team.random.between(10, 200));
        await this.#step(step);
      }
    };
    const useTarget = async (): Promise<void> => {
      await this.#sleep(team.random.between(0, 1000));
      await backUp(team, this.target);
      const copy = await restoreFolder(team, this.target, folderToRestore);
      await this.#step(() => this.#shareCopy(copy));
      await backUp(team, this.target);
    };
    await Promise.all([this.#guard(takeSteps()), this.#guard(useTarget())]);
  }

  /** Runs the phases that follow the run's ordinary faults and checks. It stops at the first violation. */
  async playOn(): Promise<void> {
    const team = this.#team;
    await this.#check();
    const timeSteps = Array.from({ length: 12 }, () => () => this.#advanceDate(shortJumpMs));
    await this.#withFaults("a day of work", () => this.work(versionedBucket, timeSteps));
    await this.#calmly("waiting for the lifecycle rules", () => this.#awaitExpiry());
    await this.#check();
    await this.#calmly("checking the health report", () => this.#checkHealthOfDamagedCluster());
    await this.#restoreCluster();
    await this.#check();
    await this.#calmly("deleting everything", () => this.#deleteEverything());
    await this.#calmly("waiting for the retention periods", () => this.#checkSpaceIsFreed());
    if (this.#stage.hasFailed()) return;
    team.count("snapshots written during faults", this.target.writtenDuringFaultsCount);
    for (const feature of features)
      if ((team.counts.get(feature) ?? 0) === 0) this.#stage.deps.report(`the run has no ${feature}`);
  }

  async #step(step: Step): Promise<void> {
    while (this.#isStepping || [...this.#holds].some(({ process }) => process.isAlive)) await this.#sleep(5);
    if (this.#stage.hasFailed()) return;
    this.#isStepping = true;
    await this.#guard(step(this.#team));
    this.#isStepping = false;
    this.stepCount++;
  }

  async #holdModel(process: SimProcess) {
    const hold = { process };
    this.#holds.add(hold);
    while (this.#isStepping) await process.timers.sleep(5);
    return { model: structuredClone(this.#team.model), release: () => void this.#holds.delete(hold) };
  }

  /** Checks that only the owner can use a restored folder, and that sharing it does not open its restricted folder. */
  async #shareCopy({ folders, files }: Model): Promise<void> {
    const team = this.#team;
    team.model.folders.push(...folders);
    team.model.files.push(...files);
    const checkAccess = async (): Promise<void> => {
      for (const file of files) await checkAccessTo(team, "ann", file);
      await checkListings(team, "ann");
    };
    await checkAccess();
    await setShare(team, must(folders[0], "the copy has a folder"), "ann", "editor");
    await checkAccess();
  }

  #countStripedFiles(): void {
    const stripes = [...this.#stage.checker.clusterInfo.stripes.values()];
    const entryIds = stripes.flatMap(({ data }) =>
      data.flatMap(({ holders }) => [...holders].map((one) => one.split("/")[0])),
    );
    this.#team.count(
      "files of the team in stripes",
      this.#team.model.files.filter(({ id }) => entryIds.includes(`${id}`)).length,
    );
  }

  /** Sets all clocks forwards, and waits until the leader has accepted the new date. */
  async #advanceDate(byMs: number): Promise<void> {
    await closeEditors(this.#team);
    for (const machine of this.#stage.world.machines()) machine.wallOffsetMs += byMs;
    await this.#sleep(clockComparisonMs);
    const isLeaderBehind = async () => (await this.#team.takeDate()) < this.#team.nowMs() - hourMs;
    while (this.#team.model.folders.length > 0 && (await isLeaderBehind())) await this.#sleep(200);
  }

  /** Faults can delay the rules, because time without a leader does not count. */
  async #awaitExpiry(): Promise<void> {
    const team = this.#team;
    const watched = team.model.files.filter(({ name }) => !/\d$/.test(name));
    for (let count = 0; count < 20; count++) {
      for (const file of watched) await checkContentOf(team, file);
      if (team.counts.has("objects expired") && team.counts.has("older versions expired")) return;
      await this.#advanceDate(shortJumpMs);
    }
  }

  /** Checks the files, everybody's access and the health report, once the cluster has recovered from its faults. */
  #check(): Promise<void> {
    return this.#calmly("checking the team's files", async () => {
      await this.#useParity();
      await this.#awaitProtection();
      await this.#awaitTrueHealth();
      this.#countStripedFiles();
      await checkEverything(this.#team);
    });
  }

  /** Removes the nodes whose disks were replaced, as an administrator would. */
  async #removeLostNodes(): Promise<void> {
    const { clusterInfo } = this.#stage.checker;
    for (const { nodeId } of (await this.#status()).nodes) {
      if (clusterInfo.nodeOn(clusterInfo.nodes.get(nodeId)?.machine ?? "")?.nodeId === nodeId) continue;
      await this.#eventually(() => this.#tryChange({ case: "failNode", value: { nodeId } }));
      await this.#eventually(() => this.#tryChange({ case: "removeNode", value: { nodeId, isForced: false } }));
    }
  }

  async #useParity(): Promise<void> {
    const value = { storageClass: this.#parityClass, isImmediate: true };
    await this.#change({ case: "setStorageClass", value });
  }

  #awaitProtection(): Promise<void> {
    const { checker } = this.#stage;
    return this.#eventually(async () => {
      await this.#removeLostNodes();
      const flaw = checker.flaws(undefined)[0] ?? shortageOf(await this.#status());
      if (flaw !== undefined) return `not every chunk is protected: ${flaw}`;
      return checker.clusterInfo.stripes.size > 0 ? undefined : "no chunk is in a stripe";
    });
  }

  #awaitTrueHealth(without?: string): Promise<void> {
    return this.#eventually(async () => {
      const status = await this.#status();
      const [reported, actual] = [describeReported(status), describeDisks(this.#stage.checker, without)];
      if (reported !== actual) return `health: the leader reports ${reported}, but the disks have ${actual}`;
      this.#team.count("unprotected chunks in the health report", Number(status.chunks?.under));
      return undefined;
    });
  }

  /** Pauses repair, damages a member of a stripe, and then stops a node. The report must follow both. */
  async #checkHealthOfDamagedCluster(): Promise<void> {
    const [{ cluster, checker }, { random }] = [this.#stage, this.#team];
    const pause = async (isPaused: boolean): Promise<void> => {
      await this.#change({ case: "pauseConversion", value: { isPaused } });
      await this.#change({ case: "setHousekeeping", value: { isRepairPaused: isPaused, isBalancePaused: isPaused } });
    };
    await pause(true);
    await this.#sleep(1000);
    const member = random.pick([...checker.clusterInfo.stripes.values()].flatMap(membersOf));
    const machine = random.pick(checker.intactReplicas(member));
    this.#stage.world.machine(machine).disk.corrupt(replicaPathOf(member), random.integer(member.lengthBytes));
    checker.noteDamaged(machine, member.chunkId);
    await this.#awaitTrueHealth();
    const host = random.pick(cluster.nodes.filter(({ running }) => running !== undefined));
    host.powerCut();
    await this.#awaitTrueHealth(host.name);
    host.start();
    await pause(false);
    await this.#awaitProtection();
  }

  /** Destroys every machine, restores the newest snapshot, and continues the work. Faults begin before any chunk is back. */
  async #restoreCluster(): Promise<void> {
    const [{ world, cluster, checker, goBack }, team, { target }] = [this.#stage, this.#team, this];
    await this.#calmly("restoring the metadata", async () => {
      checker.stop();
      for (const host of cluster.hosts()) host.powerCut();
      for (const { machine } of cluster.hosts()) machine.wipe();
      const snapshotId = must(target.snapshotIds().at(-1), "the target has a snapshot");
      team.count("snapshots pruned", target.models.size - target.snapshotIds().length);
      team.model = structuredClone(must(target.models.get(snapshotId), "the snapshot has a model"));
      goBack(await restoreMetadata(cluster, target, snapshotId));
      cluster.start();
    });
    await this.#withFaults("the restore and the work after it", async () => {
      await restoreChunks(connectSupervisor(world, cluster), target);
      await resumeAccess(team);
      const before = this.stepCount;
      await this.work("projects");
      team.count("changes after the restore", this.stepCount - before);
    });
  }

  /** Deletes the files of all accounts permanently, as soon as their retentions allow it, and then all snapshots. */
  async #deleteEverything(): Promise<void> {
    const team = this.#team;
    for (const file of team.model.files.filter(({ lock }) => lock !== undefined)) await breakLock(team, file);
    const retentionEndMs = Math.max(
      ...team.model.files.flatMap(({ versions }) => versions.map((one) => one.retainUntilMs)),
    );
    const bucketId = folderAt(team.model, versionedBucket).id;
    const deleteBucket = () => team.owner.attempt((_, files) => files.remove({ id: bucketId }, { isPermanent: true }));
    for (; ; await this.#advanceDate(shortJumpMs)) {
      const outcome = await deleteBucket();
      if (outcome.kind === "done" && team.nowMs() < retentionEndMs)
        throw new Violation("loss: a bucket with locked versions was deleted");
      if (outcome.kind === "done") break;
      if (team.nowMs() > retentionEndMs + 3 * dayMs) throw new Violation(`space: ${outcome.error.message}`);
    }
    team.model = { folders: [], files: [] };
    for (const person of team.people.values()) {
      const { entries } = await person.call((_, files) => files.listPage({ id: 0n }, { limit: 1000 }));
      for (const { entryId: id } of entries.filter(({ entryId }) => !isVirtualFolder(entryId)))
        await person.call((_, files) => files.remove({ id }, { isPermanent: true }));
    }
    await pruneAll(team, this.target);
  }

  /** The trash is not emptied by hand, so it must expire like the history. */
  async #checkSpaceIsFreed(): Promise<void> {
    const { cluster } = this.#stage;
    const noteIndexes = new Set<number>();
    cluster.onApplied(({ index, events }) => events.some(({ kind }) => kind === "timeNoted") && noteIndexes.add(index));
    for (let passedMs = 0; passedMs < 36 * dayMs; passedMs += longJumpMs) {
      // The leader must record each jump separately, because two of them together would be ignored.
      const countBefore = noteIndexes.size;
      await this.#advanceDate(longJumpMs);
      while (noteIndexes.size === countBefore) await this.#sleep(200);
    }
    const rootIds = [...this.#team.people.values()].map(({ caller }) => caller.rootEntryId);
    const expectNone = (list: () => readonly string[]): Promise<void> =>
      this.#eventually(async () => (list().length === 0 ? undefined : `space: ${list().slice(0, 20).join(", ")}`));
    await expectNone(() => leftoversOnTarget(this.target.files.keys()));
    // A new leader looks at the trash immediately, instead of within a minute.
    restart(cluster.masters);
    await expectNone(() => cluster.masters.flatMap(({ machine }) => leftoversOnMaster(machine, rootIds)));
    // A running node measures the age of its trash with the monotonic clock, and reads the date only when it starts.
    await this.#advanceDate(longJumpMs);
    restart(cluster.nodes);
    await expectNone(() => cluster.nodes.flatMap(({ machine }) => leftoversOnNode(machine)));
  }

  /** Repeats a check until it finds no problem. Throws the last problem if that takes too long. */
  async #eventually(findProblem: () => Promise<string | undefined>): Promise<void> {
    const { world } = this.#stage;
    for (const endMs = world.nowMs() + patienceMs; ; await this.#sleep(500)) {
      const problem = await findProblem();
      if (problem === undefined) return;
      if (world.nowMs() > endMs) throw new Violation(problem);
    }
  }

  async #status() {
    return must((await this.#team.person("administrator").call((api) => api.getStatus({}))).status, "it has a status");
  }

  /** Sends an administrator's command, and returns the reason if it is refused. */
  async #tryChange(command: FleetChange): Promise<string | undefined> {
    const [{ caller }, message] = [this.#team.person("administrator"), create(FleetCommandSchema, { command })];
    const outcome = await new PatientCaller(this.#stage.deps).call(({ fleet }, scope) =>
      fleet.change(caller, message, scope),
    );
    return outcome.kind === "done" ? undefined : outcome.error.message;
  }

  #change(command: FleetChange): Promise<void> {
    return this.#eventually(() => this.#tryChange(command));
  }

  async #calmly(what: string, work: () => Promise<void>): Promise<void> {
    if (!this.#stage.hasFailed()) await this.#stage.settle(what, this.#guard(work()));
  }

  async #withFaults(what: string, work: () => Promise<void>): Promise<void> {
    if (!this.#stage.hasFailed()) await this.#stage.withFaults(what, this.#guard(work()));
  }

  /** Reports a failure immediately, so that the other work stops. */
  #guard(work: Promise<void>): Promise<void> {
    return work.catch((error: unknown) =>
      this.#stage.deps.report(error instanceof Violation ? error.message : `the team has failed: ${stackOf(error)}`),
    );
  }

  #sleep(durationMs: number): Promise<void> {
    return this.#stage.deps.process.timers.sleep(durationMs);
  }
}

function restart(hosts: readonly SimulatedHost<Running>[]): void {
  for (const host of hosts.filter(({ startCount }) => startCount > 0)) {
    host.kill();
    host.start();
  }
}
