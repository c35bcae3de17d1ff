import { createSimNetwork } from "@holdfast/rpc/sim";
import { createSeededRandom, createSimWorld, type SimWorld } from "@holdfast/runtime/sim";
import type { RaftStatus } from "../../src/api.ts";
import { checkWaking, findEarlyRest } from "../../src/testing/rest-checker.ts";
import { FaultInjector } from "./fault-injector.ts";
import { drawPlan, faultKinds, type BrokenKind, type FaultKind, type VoprPlan } from "./fault-plan.ts";
import { SafetyChecker, VoprViolation } from "./safety-checker.ts";
import { VoprClients } from "./vopr-clients.ts";
import { VoprMember } from "./vopr-member.ts";
import { WitnessWatch } from "./witness-watch.ts";

/** Statistics of a successful run. */
export interface VoprReport {
  readonly seed: number;
  readonly acknowledged: number;
  readonly reads: number;
  /** The number of reads that needed no heartbeat round. */
  readonly leasedReads: number;
  /** The number of reads that followers answered. */
  readonly followerReads: number;
  readonly faults: number;
  /** Number of injected faults by kind. */
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly terms: number;
  /** Number of damaged entries that were received again. */
  readonly repairedEntries: number;
  /** How long the repaired majority needed for a commit, in election timeouts. */
  readonly liveAfterTimeouts: number;
  /** For how long a leader was resting while faults were injected. */
  readonly restedMs: number;
  readonly isUndecided: boolean;
  readonly traceHash: string;
}

export interface VoprOptions {
  /** Numbers of the faults to inject; default all. */
  readonly faults?: ReadonlySet<number>;
  /** Kinds of faults to draw; default all that the node supports. */
  readonly kinds?: readonly FaultKind[];
  /** Whether the clients pause, and the group rests. */
  readonly hasRests?: boolean;
}

/** The election timeout is short, so that a lot happens in little virtual time. */
const electionTicksMin = 12;
const tickMs = 25;
const electionTimeoutMs = electionTicksMin * tickMs * 2;
/** A repaired majority must commit within this many election timeouts. */
const liveTimeoutsMax = 10;

/** The plan of a seed. */
export function planOf(seed: number, kinds: readonly FaultKind[] = faultKinds): VoprPlan {
  return drawPlan(createSeededRandom(`vopr plan ${seed}`), seed, kinds);
}

/**
 * Runs a group of real nodes with real log stores on simulated machines. In the first phase, faults are injected while
 * clients send requests. A majority of the nodes is then repaired while the rest stay broken, and the group must elect
 * a leader and commit an entry within ten election timeouts. Throws `VoprViolation` as soon as an invariant is
 * violated. The same seed and options reproduce the same run.
 */
export async function runVopr(seed: number, options: VoprOptions = {}): Promise<VoprReport> {
  return new VoprRun(seed, options).run();
}

class VoprRun {
  readonly #plan: VoprPlan;
  readonly #world: SimWorld;
  readonly #checker = new SafetyChecker();
  readonly #members: readonly VoprMember[];
  readonly #clients: VoprClients;
  readonly #injector: FaultInjector;
  readonly #witnesses = new WitnessWatch();
  /** These members are restarted when they crash. */
  #supervised: readonly VoprMember[] = [];
  #broken: ReadonlySet<VoprMember> = new Set();
  readonly #hasRests: boolean;
  #restedMs = 0;

  constructor(seed: number, options: VoprOptions) {
    const plan = planOf(seed, options.kinds);
    const faults = plan.faults.filter(({ number }) => options.faults?.has(number) ?? true);
    this.#plan = { ...plan, faults };
    const world = createSimWorld(`vopr ${seed}`);
    const network = createSimNetwork(world);
    network.setDefaultQuality({ delayMs: [plan.delayMs / 4, plan.delayMs], breakProbability: plan.breakProbability });
    const settings = {
      tickMs,
      electionTicksMin,
      retainedEntriesMin: plan.retainedEntries,
      compactionCheckMs: 300,
      segmentBytesMax: 4096,
      recentBytesMax: 2048,
    };
    const { hasRests = false } = options;
    this.#hasRests = hasRests;
    const group = {
      hasRests,
      world,
      network,
      checker: this.#checker,
      size: plan.size,
      hasLease: plan.hasLease,
      settings,
    };
    this.#world = world;
    this.#members = plan.clockRates.map((rate, place) => new VoprMember(group, place + 1, rate));
    const { keys, pauseMs, hasFollowerReads } = plan;
    const surroundings = { world, members: this.#members, checker: this.#checker, hasFollowerReads };
    this.#clients = new VoprClients({
      ...surroundings,
      pausesUntilMs: hasRests ? plan.troubleMs : 0,
      keys,
      pauseMs,
      mayWrite: () => this.#injector.mayWrite,
    });
    this.#injector = new FaultInjector({ world, network, members: this.#members, witnesses: this.#witnesses });
  }

  async run(): Promise<VoprReport> {
    const { troubleMs, clients, faults, seed } = this.#plan;
    for (const member of this.#members) member.boot();
    for (let number = 1; number <= clients; number++) this.#clients.start(`c${number}`);
    this.#injector.schedule(faults);
    this.#world.scheduler.schedule(troubleMs / 3, "backup", () => {
      for (const member of this.#members) member.takeBackup();
      this.#witnesses.backedUp();
    });
    await this.#runUntil(() => false, troubleMs);
    const restedMs = this.#restedMs;
    const liveAfterTimeouts = await this.#liveness();
    this.#clients.end();
    await this.#converge();
    if (this.#hasRests && this.#broken.size === 0 && !this.#injector.hasChurned) await this.#checkWaking();
    const verdict = this.#clients.check();
    if (verdict.kind === "notLinearizable") throw new VoprViolation(verdict.report);
    return {
      seed,
      acknowledged: this.#clients.acknowledged,
      reads: this.#clients.reads,
      followerReads: this.#clients.followerReads,
      leasedReads: this.#clients.leasedReads,
      faults: [...this.#injector.injected.values()].reduce((total, count) => total + count, 0),
      faultsByKind: Object.fromEntries(this.#injector.injected),
      terms: this.#checker.terms,
      repairedEntries: this.#checker.repairedEntries,
      liveAfterTimeouts,
      restedMs,
      isUndecided: verdict.kind === "undecided",
      traceHash: this.#world.traceHash(),
    };
  }

  /** Also compares all members every few ms, and throws the first violation. */
  async #runUntil(isDone: () => boolean, limitMs: number): Promise<boolean> {
    const end = this.#world.nowMs() + limitMs;
    while (this.#world.nowMs() < end && !isDone()) {
      await this.#world.runFor(Math.min(5, end - this.#world.nowMs()));
      this.#injector.replaceRefusing();
      this.#witnesses.look(this.#members, this.#world.nowMs());
      for (const member of this.#supervised) if (member.refusal === undefined) member.boot();
      for (const { node, process } of this.#members) {
        if (node === undefined || process === undefined) continue;
        const status = node.status();
        this.#checker.looked(process.name, status);
        // Check paused members too, because a member may serve a read immediately after resuming.
        if (node.canReadLocally()) this.#checker.leased(status, status.appliedIndex);
        if (status.leaseIndex !== undefined) this.#checker.leased(status, status.leaseIndex);
        if (status.role === "leader" && node.rest.isResting) this.#restedMs += 5;
        const earlyRest = findEarlyRest(node);
        if (earlyRest !== undefined) throw new VoprViolation(earlyRest);
      }
      if (this.#checker.violation !== undefined) throw this.#checker.violation;
    }
    return isDone();
  }

  /** A minority stays broken. Members that must be readmitted count as broken too, and get no further faults. */
  #brokenForEver(): ReadonlyMap<VoprMember, BrokenKind> {
    const broken = new Map<VoprMember, BrokenKind>();
    const { damaged, hasChurned } = this.#injector;
    const most = hasChurned ? 0 : Math.floor((this.#members.length - 1) / 2) - damaged.size;
    for (const { member: number, how } of this.#plan.broken) {
      const member = this.#members[number - 1];
      if (member !== undefined && !damaged.has(member) && broken.size < most) broken.set(member, how);
    }
    return broken;
  }

  async #liveness(): Promise<number> {
    const broken = this.#brokenForEver();
    this.#broken = new Set(broken.keys());
    // Other broken members either answer or step down when they receive a write, because a write is how a leader
    // detects its stalled disk.
    this.#clients.avoid(new Set([...this.#broken].filter((member) => broken.get(member) === "paused")));
    this.#injector.healAllBut(broken);
    const quorum = this.#members.filter((member) => !broken.has(member));
    const rate = Math.min(...this.#members.map(({ machine }) => machine.clockRate));
    this.#supervised = quorum;
    // Some effects of faults on a process appear only now.
    await this.#runUntil(() => false, 500);
    const isUp = (): boolean => quorum.every(({ node }) => node !== undefined);
    if (!(await this.#runUntil(isUp, 10_000))) throw new VoprViolation(`not everybody started: ${this.#describe()}`);
    const since = this.#world.nowMs();
    const before = this.#checker.highestIndex;
    const isServing = (): boolean => this.#checker.highestIndex > before;
    const limitMs = (liveTimeoutsMax * electionTimeoutMs) / rate;
    if (!(await this.#runUntil(isServing, limitMs))) {
      const how = [...broken].map(([{ name }, kind]) => `${name} ${kind}`).join(", ");
      throw new VoprViolation(
        `liveness: no commit within ${liveTimeoutsMax} election timeouts (broken permanently: ${how || "nobody"}): ${this.#describe()}`,
      );
    }
    return ((this.#world.nowMs() - since) * rate) / electionTimeoutMs;
  }

  /** All members of the majority must get everything, and none may have lost anything. */
  async #converge(): Promise<void> {
    const working = this.#members.filter((member) => !this.#broken.has(member));
    const leading = (): RaftStatus | undefined =>
      working.map(({ node }) => node?.status()).find((status) => status?.isReadyLeader === true);
    const belonging = (): readonly VoprMember[] => {
      const status = leading();
      return working.filter(({ id }) => status?.voters.includes(id) === true || status?.learners.includes(id) === true);
    };
    const isAgreed = (): boolean => {
      const statuses = belonging().map(({ node }) => node?.status());
      return statuses[0] !== undefined && new Set(statuses.map((status) => status?.appliedIndex)).size === 1;
    };
    // Damaged members must have their vote again, unless the membership was changed.
    const isWhole = (): boolean =>
      this.#injector.hasChurned ||
      [...this.#injector.damaged].every((member) => leading()?.voters.includes(member.id) === true);
    await this.#runUntil(() => false, 2 * patienceMs);
    if (!(await this.#runUntil(() => isWhole() && isAgreed(), 30_000)))
      throw new VoprViolation(`the members do not agree: ${this.#describe()}`);
    for (const { id, state } of belonging()) this.#checker.finished(id, state.applied(), state.appliedIndex());
    if (this.#checker.violation !== undefined) throw this.#checker.violation;
  }

  async #checkWaking(): Promise<void> {
    const running = this.#members.flatMap(({ node, process, machine, rest }) =>
      node && process ? [{ node, process, machine, rest }] : [],
    );
    const violation = await checkWaking(running, (isDone, limitMs) => this.#runUntil(isDone, limitMs));
    if (violation !== undefined) throw new VoprViolation(`${violation}: ${this.#describe()}`);
  }

  #describe(): string {
    return this.#members
      .map(({ name, node, refusal }) => {
        const status = node?.status();
        if (status === undefined) return `${name} down${refusal === undefined ? "" : ` (${refusal})`}`;
        const { role, term, commitIndex, appliedIndex, lastIndex, leader } = status;
        return `${name} ${role} t${term} leader ${leader ?? "-"} applied ${appliedIndex} commit ${commitIndex} last ${lastIndex}`;
      })
      .join("; ");
  }
}

/** Operations in progress end within this time after the clients stop. */
const patienceMs = 3000;
