import type { SeededRandom, SimWorld } from "@holdfast/runtime/sim";
import {
  checkLinearizability,
  HistoryRecorder,
  registerModel,
  type LinearizabilityVerdict,
  type OpenOperation,
  type RegisterInput,
  type RegisterOutput,
} from "@holdfast/tests-linearizability";
import type { ProposeOutcome } from "../../src/api.ts";
import { encodeCommand } from "./register-machine.ts";
import type { SafetyChecker } from "./safety-checker.ts";
import type { VoprMember } from "./vopr-member.ts";

export interface ClientSurroundings {
  readonly world: SimWorld;
  readonly members: readonly VoprMember[];
  readonly checker: SafetyChecker;
  readonly keys: number;
  readonly pauseMs: number;
  readonly hasFollowerReads: boolean;
  /** Until this time, the clients alternate between working and pausing, so that the group rests. */
  readonly pausesUntilMs: number;
  readonly mayWrite: () => boolean;
}

/** Operations without an answer after this time count as unknown. */
const patienceMs = 3000;
const cycle = { workMs: 500, wholeMs: 1700 };
/** How long a request keeps the machine of its member awake. */
const awakeMs = 150;

/** Clients that write, compare-and-set and read registers, one operation after another, and record the history. */
export class VoprClients {
  readonly #deps: ClientSurroundings;
  readonly #recorder = new HistoryRecorder<RegisterInput, RegisterOutput>();
  /** Operations with an unknown outcome. */
  readonly #unanswered = new Map<number, OpenOperation<RegisterInput>>();
  #nextId = 1;
  #isOver = false;
  #avoided: ReadonlySet<VoprMember> = new Set();
  acknowledged = 0;
  reads = 0;
  leasedReads = 0;
  followerReads = 0;

  constructor(deps: ClientSurroundings) {
    this.#deps = deps;
  }

  /** Starts a client. */
  start(name: string): void {
    const random = this.#deps.world.random.fork(`client ${name}`);
    this.#next(name, random);
  }

  /** From now on clients don't ask these members, because they never answer. */
  avoid(members: ReadonlySet<VoprMember>): void {
    this.#avoided = members;
  }

  /** Ends the clients after their current operation. */
  end(): void {
    this.#isOver = true;
  }

  /**
   * Checks whether the recorded history is linearizable. Call this method once the members agree. An operation with an
   * unknown outcome is removed from the history if no member applied it, because such operations would make the search
   * too slow.
   */
  check(): LinearizabilityVerdict<RegisterInput, RegisterOutput> {
    for (const [id, open] of this.#unanswered) if (!this.#deps.checker.wasApplied(id)) this.#recorder.cancel(open);
    return checkLinearizability(registerModel, this.#recorder.history(), { stepsMax: 3_000_000 });
  }

  #next(name: string, random: SeededRandom): void {
    const { world, pauseMs, pausesUntilMs } = this.#deps;
    const inCycleMs = world.nowMs() < pausesUntilMs ? world.nowMs() % cycle.wholeMs : 0;
    const waitMs = inCycleMs < cycle.workMs ? 0 : cycle.wholeMs - inCycleMs;
    world.scheduler.schedule(waitMs + random.fraction() * 2 * pauseMs, `client ${name}`, () => {
      if (!this.#isOver) this.#act(name, random);
    });
  }

  #act(name: string, random: SeededRandom): void {
    const { world, members, keys } = this.#deps;
    const running = members.filter((one) => one.node !== undefined && !this.#avoided.has(one));
    const leaders = running.filter(({ node }) => node?.status().role === "leader");
    const key = `k${random.integer(keys)}`;
    const input = this.#drawInput(random);
    const anywhereShare = input.kind === "read" && this.#deps.hasFollowerReads ? 0.7 : 0.1;
    const choice = leaders.length > 0 && !random.chance(anywhereShare) ? leaders : running;
    if (choice.length === 0) {
      this.#next(name, random);
      return;
    }
    const member = random.pick(choice);
    const open = this.#recorder.begin({ process: name, key, invokeAt: world.nowMs(), input });
    let isDone = false;
    const goOn = (): void => {
      if (isDone) return;
      isDone = true;
      this.#next(name, random);
    };
    world.scheduler.schedule(patienceMs, `patience ${name}`, goOn);
    const id = this.#nextId;
    if (input.kind !== "read") this.#unanswered.set(this.#nextId++, open);
    member.process?.enter(() => {
      member.rest.keepAwake(awakeMs);
      if (input.kind === "read") this.#read(member, { open, goOn });
      else this.#propose(member, { id, input, open, goOn });
    });
  }

  #drawInput(random: SeededRandom): RegisterInput {
    const kind = random.integer(5);
    if (kind < 2 || !this.#deps.mayWrite()) return { kind: "read" };
    const value = `v${this.#nextId}`;
    if (kind < 4) return { kind: "write", value };
    const expected = this.#nextId < 2 ? undefined : `v${Math.max(1, this.#nextId - 1 - random.integer(4))}`;
    return { kind: "cas", expected, value };
  }

  #read(
    member: VoprMember,
    { open, goOn }: { readonly open: OpenOperation<RegisterInput>; readonly goOn: () => void },
  ): void {
    const { world, checker } = this.#deps;
    const { node, state, name } = member;
    if (node === undefined) return;
    if (node.canReadLocally()) this.leasedReads++;
    const isFollower = this.#deps.hasFollowerReads && node.status().role !== "leader";
    const visibleIndex = checker.highestIndex;
    (isFollower ? node.readAsFollower() : node.readIndex()).then(
      () => {
        this.reads++;
        if (isFollower) this.followerReads++;
        if (state.appliedIndex() < visibleIndex)
          checker.fail(
            `stale read: ${name} answers at ${state.appliedIndex()}, and ${visibleIndex} was applied before`,
          );
        this.#recorder.end(open, { kind: "value", value: state.read(open.key) }, world.nowMs());
        goOn();
      },
      () => {
        this.#recorder.cancel(open);
        goOn();
      },
    );
  }

  #propose(
    member: VoprMember,
    request: {
      readonly id: number;
      readonly input: Exclude<RegisterInput, { kind: "read" }>;
      readonly open: OpenOperation<RegisterInput>;
      readonly goOn: () => void;
    },
  ): void {
    const { id, input, open, goOn } = request;
    void member.node?.propose(encodeCommand({ id, key: open.key, input })).then((outcome) => {
      this.#settle(member, id, open, outcome);
      goOn();
    });
  }

  #settle(member: VoprMember, id: number, open: OpenOperation<RegisterInput>, outcome: ProposeOutcome): void {
    const { checker, world } = this.#deps;
    if (outcome.kind !== "unknown") this.#unanswered.delete(id);
    if (outcome.kind === "applied") {
      this.acknowledged++;
      checker.acknowledged(id, outcome.index, outcome.term);
      const output = member.state.outputOf(id);
      if (output === undefined) checker.fail(`command ${id} is acknowledged by ${member.name} and not in its state`);
      else this.#recorder.end(open, output, world.nowMs());
    } else if (outcome.kind !== "unknown") {
      checker.refused(id);
      this.#recorder.cancel(open);
    }
  }
}
