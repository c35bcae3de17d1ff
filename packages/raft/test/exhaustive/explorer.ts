import { must } from "@holdfast/base";
import type { Message } from "../../src/core/messages.ts";
import type { PeerId } from "../../src/core/types.ts";
import type { ExploreBounds } from "./bounds.ts";
import { advanceHistory, areMatching, emptyHistory, isOnMajority, type RunHistory } from "./history.ts";
import {
  canTear,
  crashNode,
  foundingNode,
  keyOfMessage,
  persistNode,
  stepNode,
  type LocalNode,
  type LocalStep,
} from "./local-node.ts";
import { StateTable } from "./state-table.ts";

/** Result of a search. */
export interface ExploreReport {
  /** Number of distinct states of the whole group. */
  readonly states: number;
  /** Number of steps between states, including those to known states. */
  readonly transitions: number;
  /** The largest distance of a state from the beginning. */
  readonly depth: number;
  /** Number of distinct states within `depth` steps; all of those were visited. */
  readonly statesWithinDepth: number;
  /** Whether all states within the limits were visited. */
  readonly isComplete: boolean;
  /**
   * The number of distinct states of individual members, and the number of steps that the real core executed. The
   * results of other steps came from the cache.
   */
  readonly localStates: number;
  readonly coreSteps: number;
  readonly messages: number;
  readonly bytes: number;
}

/** A violated invariant, with the shortest sequence that leads to it. */
export class ExploreViolation extends Error {
  override readonly name = "ExploreViolation";
  readonly statesBefore: number;

  constructor(promise: string, way: readonly string[], statesBefore: number) {
    super(`${promise}\nafter ${way.length} steps:\n${way.map((step) => `  ${step}`).join("\n")}`);
    this.statesBefore = statesBefore;
  }
}

/** A cached step of a member, with numbers instead of objects. */
interface NumberedStep {
  readonly node: number;
  /** In ascending order. */
  readonly sent: readonly number[];
}

const size = 3;
/**
 * The number of words that precede the messages in a state: one for each member, one for the history and one for the
 * counters.
 */
const headWords = size + 2;
const kinds = ["timeout", "propose", "persist", "crash", "tornCrash", "heartbeat", "transfer"] as const;
type ActionKind = (typeof kinds)[number];
const budgets = { timeout: 0, propose: 1, crash: 2, tornCrash: 2, heartbeat: 3, transfer: 4 } as const;
const duplicateBudget = 5;

/** The first input number that stands for a message. Smaller numbers stand for other kinds of input. */
const firstMessageInput = 64;
const inputsMax = 1 << 22;

/**
 * Runs a breadth-first search over all states that three real Raft cores can reach within the given limits. Messages
 * may arrive at any time, in any order, twice or never. Disks may complete writes at any time, and members may crash at
 * any time.
 *
 * A state consists of five numbers and a list of messages. Members, messages and histories are stored once and
 * referenced by number. Cores are deterministic, so each distinct pair of member and input is executed once and cached.
 * All members start out identical, so the search lets only the first member take the first step.
 */
export class Explorer {
  readonly #bounds: ExploreBounds;
  readonly #statesMax: number;
  readonly #table = new StateTable();
  readonly #nodes: LocalNode[] = [];
  readonly #nodeNumbers = new Map<string, number>();
  readonly #messages: Message[] = [];
  readonly #messageNumbers = new Map<string, number>();
  readonly #histories: RunHistory[] = [];
  readonly #historyNumbers = new Map<string, number>();
  readonly #steps = new Map<number, NumberedStep>();
  readonly #advances = new Map<number, number>();
  readonly #matching = new Set<number>();
  readonly #words = new Int32Array(4096);
  readonly #next = new Int32Array(4096);
  #transitions = 0;
  #depth = 0;
  /** All states before this one are at most `#depth` steps from the beginning. */
  #levelEnd = 1;
  #at = 0;

  constructor(bounds: ExploreBounds, statesMax = Infinity) {
    this.#bounds = bounds;
    this.#statesMax = statesMax;
  }

  /** Searches until all states were visited, or `statesMax`. Throws `ExploreViolation`. */
  run(onProgress?: (report: ExploreReport) => void): ExploreReport {
    this.#begin();
    for (this.#at = 0; this.#at < this.#table.count; this.#at++) {
      if (this.#at === this.#levelEnd) {
        this.#depth++;
        this.#levelEnd = this.#table.count;
        onProgress?.(this.#report(false));
      }
      if (this.#table.count >= this.#statesMax) return this.#report(false);
      this.#expand();
    }
    return this.#report(true);
  }

  #begin(): void {
    const voters = Array.from({ length: size }, (_, place) => (place + 1) as PeerId);
    const words = voters.map((id) => this.#numberOfNode(foundingNode(id, this.#bounds.hasPreVote, voters)));
    this.#words.set([...words, this.#numberOfHistory(emptyHistory), 0]);
    this.#table.add(this.#words, headWords, { parent: -1, action: 0 });
  }

  #report(isComplete: boolean): ExploreReport {
    return {
      states: this.#table.count,
      transitions: this.#transitions,
      depth: this.#depth,
      statesWithinDepth: this.#levelEnd,
      isComplete,
      localStates: this.#nodes.length,
      coreSteps: this.#steps.size,
      messages: this.#messages.length,
      bytes: this.#table.bytes,
    };
  }

  #expand(): void {
    const length = this.#table.read(this.#at, this.#words);
    const counters = this.#words[size + 1] ?? 0;
    for (let member = 0; member < size; member++) this.#expandMember(member, counters, length);
    let before = -1;
    for (let place = headWords; place < length; place++) {
      const message = this.#words[place] ?? 0;
      if (message === before) continue;
      before = message;
      this.#deliver(place, length, counters);
      if (isLeft(counters, duplicateBudget, this.#bounds.duplicates)) {
        this.#deliver(-1 - place, length, counters + (1 << (4 * duplicateBudget)));
      }
    }
  }

  #expandMember(member: number, counters: number, length: number): void {
    const node = must(this.#nodes[this.#words[member] ?? -1], "the member is known");
    const { bounds } = { bounds: this.#bounds };
    const act = (kind: ActionKind, max: number): void => {
      const budget = kind === "persist" ? undefined : budgets[kind];
      if (budget !== undefined && !isLeft(counters, budget, max)) return;
      const spent = budget === undefined ? counters : counters + (1 << (4 * budget));
      this.#take({ member, input: kinds.indexOf(kind) * 8 + used(counters, kind), removed: -1 }, spent, length);
    };
    if (node.pending.length > 0) act("persist", Infinity);
    const isLeader = node.view.role === "leader";
    const isFirst = this.#at > 0 || member === 0;
    if (!isLeader && isFirst) act("timeout", bounds.timeouts);
    if (isLeader) {
      act("propose", bounds.proposals);
      act("heartbeat", bounds.heartbeats);
      act("transfer", bounds.transfers);
    }
    if (node.view.term === 0) return;
    act("crash", bounds.crashes);
    if (canTear(node)) act("tornCrash", bounds.crashes);
  }

  /** Delivers the message at index `place`. A negative value (-1 - index) means that the message will arrive again. */
  #deliver(place: number, length: number, counters: number): void {
    const number = this.#words[place < 0 ? -1 - place : place] ?? 0;
    const member = must(this.#messages[number], "the message is known").to - 1;
    this.#take({ member, input: firstMessageInput + number, removed: place }, counters, length);
  }

  #take(
    action: { readonly member: number; readonly input: number; readonly removed: number },
    counters: number,
    length: number,
  ): void {
    this.#transitions++;
    const { member, input, removed } = action;
    const code = input * 8 + member * 2 + (removed < -1 ? 1 : 0);
    const step = this.#stepOf(this.#words[member] ?? 0, input, code);
    const next = this.#next;
    for (let place = 0; place < size; place++) next[place] = this.#words[place] ?? 0;
    next[member] = step.node;
    next[size] = this.#advance(step.node, member, code);
    next[size + 1] = counters;
    let end = headWords;
    for (let place = headWords; place < length; place++) {
      if (place !== removed) end = this.#keep(next, end, this.#words[place] ?? 0);
    }
    for (const message of step.sent) end = insert(next, end, message);
    this.#table.add(next, end, { parent: this.#at, action: code });
  }

  /** Drops messages that can't have an effect on their receiver any more. */
  #keep(next: Int32Array, end: number, number: number): number {
    const message = must(this.#messages[number], "the message is known");
    const receiver = must(this.#nodes[next[message.to - 1] ?? -1], "the member is known");
    if (isOutlived(message, receiver)) return end;
    next[end] = number;
    return end + 1;
  }

  #stepOf(from: number, input: number, code: number): NumberedStep {
    const key = from * inputsMax + input;
    const known = this.#steps.get(key);
    if (known !== undefined) return known;
    const step = this.#runCore(must(this.#nodes[from], "the member is known"), input, code);
    const sent = step.sent.map((message) => this.#numberOfMessage(message)).sort((left, right) => left - right);
    const numbered = { node: this.#numberOfNode(step.node), sent };
    this.#steps.set(key, numbered);
    return numbered;
  }

  /** Executes a step on the real core. */
  #runCore(node: LocalNode, input: number, code: number): LocalStep {
    try {
      const step = this.#perform(node, input);
      for (const reply of step.replies) {
        const name = reply.kind === "committed" ? step.node.log[reply.id.index - 1] : undefined;
        const isTrue = name?.startsWith(`${reply.kind === "committed" ? reply.id.term : ""}:`) ?? true;
        if (!isTrue) throw new Error(`reference ${reply.ref} is told committed, and another entry was`);
      }
      return step;
    } catch (error) {
      throw this.#violation(error instanceof Error ? error.message : String(error), code);
    }
  }

  #perform(node: LocalNode, input: number): LocalStep {
    if (input >= firstMessageInput) {
      const message = must(this.#messages[input - firstMessageInput], "the message is known");
      return stepNode(node, [{ kind: "receive", message }]);
    }
    const { hasPreVote } = this.#bounds;
    const kind = must(kinds[input >>> 3], "the action is known");
    switch (kind) {
      case "timeout":
        return stepNode(node, [{ kind: "forgetLeader" }, { kind: "campaign" }]);
      case "propose": {
        const ref = (input & 7) + 1;
        return stepNode(node, [{ kind: "propose", proposals: [{ ref, data: Uint8Array.of(96 + ref) }] }]);
      }
      case "persist":
        return persistNode(node);
      case "crash":
        return crashNode(node, { hasPreVote, isTorn: false });
      case "tornCrash":
        return crashNode(node, { hasPreVote, isTorn: true });
      case "heartbeat":
        return stepNode(node, [{ kind: "tick" }]);
      case "transfer":
        return stepNode(node, [{ kind: "transfer", ref: 100, to: ((node.view.id % size) + 1) as PeerId }]);
    }
  }

  /** Checks the state in `next`. Returns the number of its history. */
  #advance(node: number, member: number, code: number): number {
    const from = this.#words[size] ?? 0;
    for (let other = 0; other < size; other++) {
      if (other !== member) this.#checkMatching(node, this.#words[other] ?? 0, code);
    }
    const key = node * inputsMax + from;
    const known = this.#advances.get(key);
    if (known !== undefined && known === from) return known;
    const history = must(this.#histories[from], "the history is known");
    const after = advanceHistory(history, must(this.#nodes[node], "the member is known"));
    if (typeof after === "string") throw this.#violation(after, code);
    if (after.committed.length > history.committed.length) this.#checkMajority(node, member, after.committed, code);
    const number = this.#numberOfHistory(after);
    this.#advances.set(key, number);
    return number;
  }

  #checkMajority(node: number, member: number, committed: readonly string[], code: number): void {
    const nodes = Array.from({ length: size }, (_, place) =>
      must(this.#nodes[place === member ? node : (this.#words[place] ?? -1)], "the member is known"),
    );
    if (!isOnMajority(nodes, committed)) {
      throw this.#violation(`durable before committed: ${committed.join(" ")} is not on a majority of disks`, code);
    }
  }

  #checkMatching(left: number, right: number, code: number): void {
    const key = Math.min(left, right) * 2 ** 26 + Math.max(left, right);
    if (this.#matching.has(key)) return;
    const [one, other] = [must(this.#nodes[left], "known"), must(this.#nodes[right], "known")];
    if (!areMatching(one, other)) {
      throw this.#violation(
        `log matching: ${one.view.id} has ${one.log.join(" ")}, ${other.view.id} has ${other.log.join(" ")}`,
        code,
      );
    }
    this.#matching.add(key);
  }

  #violation(promise: string, code: number): ExploreViolation {
    const way = [this.#describe(code)];
    for (let at = this.#at; at > 0;) {
      const { parent, action } = this.#table.originOf(at);
      way.push(this.#describe(action));
      at = parent;
    }
    return new ExploreViolation(promise, way.reverse(), this.#table.count);
  }

  #describe(code: number): string {
    const input = Math.floor(code / 8);
    const member = ((code >>> 1) & 3) + 1;
    if (input < firstMessageInput) return `${member}: ${kinds[input >>> 3]}`;
    const message = must(this.#messages[input - firstMessageInput], "the message is known");
    return `${member}: receives${code % 2 === 1 ? " a copy of" : ""} ${keyOfMessage(message)}`;
  }

  #numberOfNode(node: LocalNode): number {
    return numberIn(this.#nodes, this.#nodeNumbers, node.key, node);
  }

  #numberOfMessage(message: Message): number {
    return numberIn(this.#messages, this.#messageNumbers, keyOfMessage(message), message);
  }

  #numberOfHistory(history: RunHistory): number {
    return numberIn(this.#histories, this.#historyNumbers, history.key, history);
  }
}

function numberIn<T>(list: T[], numbers: Map<string, number>, key: string, value: T): number {
  const known = numbers.get(key);
  if (known !== undefined) return known;
  numbers.set(key, list.length);
  return list.push(value) - 1;
}

function isLeft(counters: number, budget: number, max: number): boolean {
  return ((counters >>> (4 * budget)) & 15) < max;
}

/**
 * Returns the number of proposals made so far, which distinguishes one proposal from the next. Returns 0 for other
 * kinds of action, because their counts only serve to enforce their limits.
 */
function used(counters: number, kind: ActionKind): number {
  return kind === "propose" ? (counters >>> (4 * budgets.propose)) & 7 : 0;
}

/**
 * Whether a message can no longer have any effect. This is true of responses and votes from an earlier term, and of
 * votes in an election that has already been decided. In both cases, the receiver must already have stored its current
 * term on disk.
 */
function isOutlived(message: Message, receiver: LocalNode): boolean {
  const { disk, view } = receiver;
  switch (message.kind) {
    case "appendResponse":
    case "heartbeatResponse":
      return message.term < disk.hardState.term;
    case "voteRequest":
      return !message.isPreVote && message.term < disk.hardState.term;
    case "voteResponse":
      if (message.isPreVote || message.term > disk.hardState.term) return false;
      return message.term < disk.hardState.term || (view.term === message.term && view.role !== "candidate");
    default:
      return false;
  }
}

/** Inserts a message into the sorted list. */
function insert(words: Int32Array, end: number, message: number): number {
  let place = end;
  while (place > headWords && (words[place - 1] ?? 0) > message) {
    words[place] = words[place - 1] ?? 0;
    place--;
  }
  words[place] = message;
  return end + 1;
}
