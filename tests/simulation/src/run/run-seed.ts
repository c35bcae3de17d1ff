import { alertDelayMs } from "@holdfast/base";
import type { Caller } from "@holdfast/gateway";
import { checkWaking, findEarlyRest } from "@holdfast/raft/testing";
import { createSimWorld, type SimWorld } from "@holdfast/runtime/sim";
import { awaitFullReplicas } from "../checkers/full-replicas.ts";
import { RaftChecker } from "../checkers/raft-checker.ts";
import { ReplicaChecker } from "../checkers/replica-checker.ts";
import { awaitEqualRows, damageUncachedRows, isIdleDamageMended } from "../checkers/stored-rows.ts";
import { FaultInjector } from "../faults/fault-injector.ts";
import { type PlannedFault, planFaults } from "../faults/fault-plan.ts";
import { loseNode } from "../faults/lost-node.ts";
import { MixedRun } from "../mixed/mixed-run.ts";
import { RewindingPerson } from "../rewind/rewinding-person.ts";
import { Administrator } from "../workload/administrator.ts";
import { Archivist } from "../workload/archivist.ts";
import { type Gateways, PatientCaller, type PatientCallerDeps } from "../workload/patient-caller.ts";
import { SessionProbe, signInAtLast } from "../workload/session-probe.ts";
import { SharedNames } from "../workload/shared-names.ts";
import { SharingPeople } from "../workload/sharing-people.ts";
import { SimulatedClient } from "../workload/simulated-client.ts";
import { WorkloadMeter } from "../workload/workload-meter.ts";
import { SimulatedCluster } from "../world/simulated-cluster.ts";
import { shapeOf, type WorldShape } from "../world/world-shape.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { latencyOf, type SimulationReport } from "./seed-report.ts";

/** Options that override the choices of the seed, for viewing and shrinking a run. */
export interface RunOptions {
  readonly log?: (line: string) => void;
  readonly recorder?: RunRecorder;
  readonly shape?: Partial<WorldShape>;
  /** Whether the planned fault with this index is applied. */
  readonly keepsFault?: (index: number) => boolean;
  /** Maximum number of steps of each client. */
  readonly stepsMax?: number;
}

const startLimitMs = 60_000;
const calmLimitMs = 90_000;
/** The limit for each phase of a mixed run, and for the faults within it. */
const [mixedLimitMs, laterFaultSpanMsMax] = [600_000, 40_000];
/** Time after the end of all faults within which clients must be able to write and read. */
const serviceLimitMs = 20_000;
/** Number of scheduled items between two checks of the masters. */
const itemsPerCheck = 16;

/** Starts a simulated cluster, runs a workload while injecting faults, ends the faults, and checks the result. */
export async function runSeed(seed: number, options: RunOptions = {}): Promise<SimulationReport> {
  const run = new SeedRun(seed, options);
  try {
    await run.play();
  } catch (error) {
    run.report(`a bug ended the run: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }
  return run.finish();
}

class SeedRun {
  readonly #seed: number;
  readonly #options: RunOptions;
  readonly #world: SimWorld;
  readonly #shape: WorldShape;
  readonly #cluster: SimulatedCluster;
  readonly #raftChecker = new RaftChecker();
  readonly #replicaChecker: ReplicaChecker;
  readonly #shared: SharedNames;
  readonly #meter: WorkloadMeter;
  readonly #sharing: SharingPeople | undefined;
  readonly #rewinding: RewindingPerson | undefined;
  readonly #mixed: MixedRun | undefined;
  readonly #violations: string[] = [];
  #archivist: Archivist | undefined;
  #injector: FaultInjector | undefined;
  #administrator: Administrator | undefined;
  #stepCount = 0;

  constructor(seed: number, options: RunOptions) {
    this.#seed = seed;
    this.#options = options;
    const world = createSimWorld(seed);
    this.#world = world;
    this.#shape = { ...shapeOf(world), ...options.shape };
    const cluster = new SimulatedCluster(world, this.#shape);
    this.#cluster = cluster;
    const machines = cluster.nodes.map((node) => node.machine);
    this.#replicaChecker = new ReplicaChecker({
      world,
      machines,
      report: (violation) => this.report(violation),
      onDamaged: (machine, chunkId) => options.recorder?.damaged(machine, chunkId),
    });
    cluster.onApplied((batch) => this.#replicaChecker.onApplied(batch));
    this.#shared = new SharedNames(world);
    this.#meter = new WorkloadMeter(world, () => this.#replicaChecker.clusterInfo.isRepairing);
    const { faultSpanMs: spanMs, hasSharing = false, hasRewinds = false } = this.#shape;
    const steps = { meter: this.#meter, spanMs, stepsMax: options.stepsMax ?? Number.POSITIVE_INFINITY };
    const callerDeps = (name: string) => this.#callerDeps(name);
    this.#sharing = hasSharing ? new SharingPeople({ world, callerDeps, ...steps }) : undefined;
    this.#rewinding = hasRewinds ? new RewindingPerson({ ...callerDeps("rewinding"), ...steps }) : undefined;
    this.#mixed = this.#shape.isMixed === true ? this.#createMixedRun() : undefined;
    options.recorder?.attach({ world, cluster, meter: this.#meter });
    this.#watch();
  }

  report(violation: string): void {
    this.#violations.push(`${Math.round(this.#world.nowMs())} ms: ${violation}`);
    this.#options.log?.(`${this.#world.nowMs().toFixed(1)} VIOLATION ${violation}`);
    this.#options.recorder?.note("violation", violation);
  }

  async play(): Promise<void> {
    const world = this.#world;
    this.#cluster.start();
    const setup = this.#callerDeps("setup");
    let caller: Caller | undefined;
    const started = signInAtLast(new PatientCaller(setup), setup).then((session) => void (caller = session.caller));
    if (!(await world.runUntil(() => caller !== undefined, startLimitMs)) || caller === undefined) {
      this.report(`the cluster was not ready within ${startLimitMs} ms`);
      return;
    }
    await started;
    const sharing = this.#sharing;
    if (sharing !== undefined) await this.#settle("the first shares", sharing.setUp(caller), startLimitMs);
    const rewinding = this.#rewinding;
    if (rewinding !== undefined) await this.#settle("the folder for rewinds", rewinding.setUp(caller), startLimitMs);
    const archivist = await this.#setUpArchivist(caller);
    const mixed = this.#mixed;
    await mixed?.setUp(caller);
    const nodeIdOn = (machine: string): number | undefined => this.#replicaChecker.clusterInfo.nodeOn(machine)?.nodeId;
    const administrator = new Administrator({ ...setup, caller, nodeIdOn });
    const clients = this.#startClients(caller);
    const probe = new SessionProbe(world, this.#callerDeps("probe"));
    const probing = Promise.all([probe.run(), sharing?.run(), rewinding?.run(), archivist?.run()]);
    this.#injectFaults(administrator);
    const teamwork = mixed?.work("projects");
    await world.runFor(this.#shape.faultSpanMs);
    this.#heal();
    for (const { client } of clients) client.finish();
    probe.finish();
    sharing?.finish();
    rewinding?.finish();
    archivist?.finish();
    await this.#settle("the clients' last steps", Promise.all(clients.map(({ ended }) => ended)));
    await this.#settle("the administrator's commands", administrator.settled());
    await this.#settle("signing out, and the last steps of sharing and rewinding", probing);
    if (teamwork !== undefined) await this.#settle("the team's last steps", teamwork, mixedLimitMs);
    await this.#verify(
      clients.map(({ client }) => client),
      caller,
      probe,
    );
    await mixed?.playOn();
    this.#stepCount = [...clients.map(({ client }) => client), sharing, rewinding, archivist, mixed].reduce(
      (sum, one) => sum + (one?.stepCount ?? 0),
      0,
    );
  }

  finish(): SimulationReport {
    for (const violation of [this.#shared.findViolation(), this.#sharing?.findViolation()])
      if (violation !== undefined) this.report(violation);
    const counts = this.#injector?.counts ?? new Map();
    return {
      seed: this.#seed,
      traceHash: this.#world.traceHash(),
      operationCount: this.#stepCount,
      bytes: this.#meter.bytes(),
      faults: Object.fromEntries(counts),
      faultCount: [...counts.values()].reduce((sum, count) => sum + count, 0),
      stripeCount: this.#replicaChecker.clusterInfo.sealedCount,
      features: this.#mixed?.counts() ?? {},
      termCount: this.#raftChecker.termCount,
      virtualMs: this.#world.nowMs(),
      reads: { calm: latencyOf(this.#meter.readMs(false)), repairing: latencyOf(this.#meter.readMs(true)) },
      violations: [...this.#violations, ...this.#raftChecker.violations],
    };
  }

  /** Checks after all faults that the cluster works, all data is readable, all replicas exist, and the masters agree. */
  async #verify(clients: readonly SimulatedClient[], caller: Caller, probe: SessionProbe): Promise<void> {
    const world = this.#world;
    const calm = { caller, gateways: this.#gateways, limitMs: calmLimitMs, checker: this.#replicaChecker };
    const served = Promise.all(clients.map((client) => client.writeAndRead()));
    await this.#settle("writing and reading after everything was healed", served, serviceLimitMs);
    await this.#settle("reading everything back", Promise.all(clients.map((client) => client.verifyAll())));
    if (this.#sharing !== undefined) await this.#settle("reading what is shared", this.#sharing.verifyAll());
    if (this.#rewinding !== undefined) await this.#settle("reading the past", this.#rewinding.verifyAll());
    if (this.#archivist !== undefined) await this.#settle("reading the archive", this.#archivist.verifyAll());
    const lostIds = this.#replicaChecker.findLostChunks();
    if (lostIds.length > 0) this.report(`chunks ${lostIds.join(", ")} cannot be decoded from the disks`);
    const shortage = await awaitFullReplicas(world, calm);
    if (shortage !== undefined) this.report(`not every chunk got its full number of replicas back: ${shortage}`);
    if (this.#shape.losesNode) {
      const report = (violation: string): void => this.report(violation);
      const giveUp = async (nodeId: number) =>
        this.#archivist && this.#settle("giving up a node", this.#archivist.giveUp(nodeId));
      const lost = await loseNode(world, this.#cluster, { ...calm, report, giveUp });
      const readings = Promise.all([...clients.map((client) => client.verifyAll()), this.#archivist?.verifyAll()]);
      await this.#settle("reading everything back without the node", readings);
      await lost.bringBack();
    }
    if (!(await world.runUntil(() => this.#areMastersEqual(), calmLimitMs)))
      this.report("the masters did not reach the same index and state");
    if (this.#shape.hasRests === true) await this.#checkWaking();
    const masters = this.#cluster.masters.map(({ machine }) => machine);
    if (!(await awaitEqualRows(world, masters, calmLimitMs))) this.report("the masters' stored rows stay different");
    await this.#settle("asking for ended sessions", probe.verifyAll());
    if (this.#seed % 4 === 0 && !(await isIdleDamageMended(world, masters, calmLimitMs)))
      this.report("a row that was damaged at rest stays damaged");
    if (this.#seed % 8 === 2) {
      if (!(await damageUncachedRows(world, this.#cluster, calmLimitMs))) this.report("no leader after a restart");
      await this.#settle("reading from damaged tables", Promise.all(clients.map((client) => client.verifyAll())));
    }
  }

  /** Ends the rests afterwards, because an idle master verifies its tables only once a day. */
  async #checkWaking(isRepeated = false): Promise<void> {
    const members = this.#cluster.masters.flatMap(({ running, process, machine, rest }) =>
      running && process ? [{ node: running.raft, process, machine, rest }] : [],
    );
    // A leader stays awake until it has sent the alert for a problem that remains, such as a wrong clock.
    const awakeMsMax = alertDelayMs + 60_000;
    const violation = await checkWaking(
      members,
      (isDone, limitMs) => this.#world.runUntil(isDone, limitMs),
      awakeMsMax,
    );
    // A master restarts if it finds a damaged row. Its former process never rests, so the new group is checked instead.
    const hasRestarted = members.some(
      ({ node }) => !this.#cluster.masters.some(({ running }) => running?.raft === node),
    );
    if (violation !== undefined && hasRestarted && !isRepeated) return this.#checkWaking(true);
    if (violation !== undefined) this.report(violation);
    this.#cluster.endRests();
  }

  #checkMasters(): void {
    for (const view of this.#cluster.views()) this.#raftChecker.observe(view);
    for (const { running } of this.#cluster.masters) {
      const violation = running && findEarlyRest(running.raft);
      if (violation !== undefined && this.#violations.length === 0) this.report(violation);
    }
  }

  async #setUpArchivist(caller: Caller): Promise<Archivist | undefined> {
    const { hasParity = false, faultSpanMs: spanMs, chunkSizeBytes } = this.#shape;
    if (!hasParity) return undefined;
    const steps = { meter: this.#meter, spanMs, stepsMax: this.#options.stepsMax ?? Number.POSITIVE_INFINITY };
    const hasStripes = (): boolean => this.#replicaChecker.clusterInfo.stripes.size > 0;
    this.#archivist = new Archivist({ ...this.#callerDeps("archivist"), ...steps, chunkSizeBytes, hasStripes }, caller);
    await this.#settle("the first stripes", this.#archivist.setUp(), startLimitMs);
    return this.#archivist;
  }

  #startClients(caller: Caller): readonly { readonly client: SimulatedClient; readonly ended: Promise<void> }[] {
    const { clientCount, chunkSizeBytes, pauseMsMax } = this.#shape;
    return Array.from({ length: clientCount }, (_, index) => {
      const label = String.fromCodePoint(97 + index);
      const client = new SimulatedClient({
        ...this.#callerDeps(`client ${label}`),
        label,
        caller,
        chunkSizeBytes,
        pauseMsMax,
        shared: this.#shared,
        meter: this.#meter,
        stepsMax: this.#options.stepsMax ?? Number.POSITIVE_INFINITY,
      });
      return { client, ended: client.run() };
    });
  }

  #injectFaults(administrator: Administrator): void {
    const { keepsFault, recorder, log } = this.#options;
    const { faultSpanMs } = this.#shape;
    const injector = new FaultInjector({
      world: this.#world,
      network: this.#cluster.network,
      hosts: this.#cluster.hosts(),
      harm: this.#replicaChecker,
      steering: administrator,
      onFault: (what, phase, fault) => {
        log?.(`${this.#world.nowMs().toFixed(1)} ${phase === "begins" ? "fault" : "undo"} ${what}`);
        recorder?.fault(what, phase, fault);
      },
    });
    [this.#injector, this.#administrator] = [injector, administrator];
    const plan = planOf(this.#world, this.#cluster, "faults", faultSpanMs);
    this.#sharing?.expectClockJumps(plan.flatMap(({ fault }) => (fault.kind === "clockJump" ? fault.byMs : [])));
    if (plan.some(movesMasterClock) || this.#shape.clockDriftMax > 0)
      for (const person of [this.#rewinding, this.#archivist]) person?.expectWrongClocks();
    injector.schedule(plan.filter((_, index) => keepsFault?.(index) ?? true));
    this.#mixed?.noteFaults(true);
  }

  #heal(): void {
    this.#injector?.healAll(this.#cluster.hosts().filter((host) => host.startCount > 0));
    this.#mixed?.noteFaults(false);
    this.#options.recorder?.note("phase", "everything is healed");
  }

  #createMixedRun(): MixedRun {
    const [world, cluster, checker] = [this.#world, this.#cluster, this.#replicaChecker];
    return new MixedRun({
      world,
      cluster,
      checker,
      deps: this.#callerDeps("team"),
      hasFailed: () => this.#violations.length > 0,
      settle: (what, work) => this.#settle(what, work, mixedLimitMs),
      withFaults: async (what, work) => {
        this.#injector?.schedule(planOf(world, cluster, what, laterFaultSpanMsMax));
        this.#mixed?.noteFaults(true);
        let hasEnded = false;
        const ending = work.finally(() => (hasEnded = true));
        await world.runUntil(() => hasEnded, laterFaultSpanMsMax);
        this.#heal();
        await this.#settle(what, Promise.all([ending, this.#administrator?.settled()]), mixedLimitMs);
      },
      goBack: (index) => {
        checker.resumeFrom(index);
        this.#raftChecker.reset();
      },
    });
  }

  /** Gateways whose processes run. */
  readonly #gateways: Gateways = () =>
    this.#cluster.gateways.flatMap(({ running, process }) =>
      running === undefined || process === undefined ? [] : [{ gateway: running, process }],
    );

  #callerDeps(name: string): PatientCallerDeps {
    return {
      process: this.#world.machine("clients").startProcess(),
      random: this.#world.random.fork(name),
      gateways: this.#gateways,
      report: (violation) => this.report(violation),
    };
  }

  /** Checks all masters regularly during the run. */
  #watch(): void {
    let itemCount = 0;
    this.#world.scheduler.observe((atMs, label) => {
      this.#options.recorder?.look();
      if (++itemCount % itemsPerCheck === 0) this.#checkMasters();
      if (this.#options.log !== undefined && /^(restart|bug)/.test(label))
        this.#options.log(`${atMs.toFixed(1)} ${label}`);
    });
  }

  /** Runs the world until the work has ended; reports a violation after the time limit. */
  async #settle(what: string, work: Promise<unknown>, limitMs = calmLimitMs): Promise<void> {
    let isOver = false;
    const failures: unknown[] = [];
    work.then(
      () => (isOver = true),
      (error: unknown) => failures.push(error),
    );
    const hasEnded = await this.#world.runUntil(() => isOver || failures.length > 0, limitMs);
    for (const failure of failures)
      this.report(`${what} failed: ${failure instanceof Error ? (failure.stack ?? failure.message) : String(failure)}`);
    if (!hasEnded) this.report(`${what} did not end within ${limitMs} ms of calm`);
  }

  #areMastersEqual(): boolean {
    const views = this.#cluster.views();
    const [first] = views;
    return (
      views.length === this.#cluster.masters.length &&
      views.every((view) => view.appliedIndex === first?.appliedIndex && view.digest === first.digest)
    );
  }
}

/** Returns the planned faults of a seed, for shrinking. */
export function plannedFaults(seed: number): readonly PlannedFault[] {
  const world = createSimWorld(seed);
  const shape = shapeOf(world);
  return planOf(world, new SimulatedCluster(world, shape), "faults", shape.faultSpanMs);
}

/** Plans the faults of one phase. In a mixed run, the clocks of the masters only advance together. */
function planOf(world: SimWorld, cluster: SimulatedCluster, phase: string, spanMs: number): readonly PlannedFault[] {
  const plan = planFaults(world.random.fork(phase), cluster.targets(), spanMs);
  return cluster.shape.isMixed === true ? plan.filter((planned) => !movesMasterClock(planned)) : plan;
}

function movesMasterClock({ fault }: PlannedFault): boolean {
  return fault.kind === "clockJump" && fault.machine.startsWith("master");
}
