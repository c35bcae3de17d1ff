import type { ConfigurationChange, MemberAction, MemberStep } from "../../core/log/entries.ts";
import type { LogIndex, PeerId } from "../../core/types.ts";
import type { ClusterChecker } from "../checker.ts";
import type { TestCluster } from "../cluster.ts";
import type { TestNode } from "../test-node.ts";
import type { RandomFaults } from "./random-faults.ts";
import type { World } from "./world.ts";

/** The requests of clients and administrators in a random run. */
export class RandomCommands {
  readonly #cluster: TestCluster;
  readonly #checker: ClusterChecker;
  readonly #world: World;
  readonly #faults: RandomFaults;

  constructor(deps: {
    readonly cluster: TestCluster;
    readonly checker: ClusterChecker;
    readonly world: World;
    readonly faults: RandomFaults;
  }) {
    this.#cluster = deps.cluster;
    this.#faults = deps.faults;
    this.#checker = deps.checker;
    this.#world = deps.world;
  }

  #below(count: number): number {
    return Math.floor(this.#cluster.random() * count);
  }

  /** Members that are running and not paused. */
  #awake(): readonly TestNode[] {
    return this.#cluster.running().filter((node) => !this.#faults.isPaused(node));
  }

  #anyNode(): TestNode | undefined {
    const awake = this.#awake();
    return awake[this.#below(awake.length)];
  }

  /** Members that consider themselves leaders, those with the highest term first. */
  #leaders(): readonly TestNode[] {
    const leaders = this.#awake().filter((node) => node.view().role === "leader");
    return leaders.sort((left, right) => right.view().term - left.view().term);
  }

  /**
   * Chooses a leader. This is usually the current leader, but sometimes a leader that does not yet know that it has
   * been replaced.
   */
  #anyLeader(): TestNode | undefined {
    const leaders = this.#leaders();
    return this.#below(3) > 0 ? leaders[0] : leaders[this.#below(leaders.length)];
  }

  #newRef(node: TestNode): number {
    const ref = this.#cluster.newRef();
    this.#checker.asked(ref, node.id);
    return ref;
  }

  propose(): void {
    const node = this.#anyLeader() ?? this.#anyNode();
    if (node === undefined) return;
    const ref = this.#newRef(node);
    const text = `p${ref}`.padEnd(1 + this.#below(this.#world.textMax), ".");
    this.#checker.proposed(ref, text);
    this.#cluster.propose(node.id, text, ref);
  }

  read(): void {
    const node = this.#below(4) > 0 ? this.#anyLeader() : this.#anyNode();
    if (node !== undefined) this.readAt(node);
  }

  /** Chooses a leader that does not yet know that it has been replaced. */
  staleLeader(): TestNode | undefined {
    return this.#leaders()[1];
  }

  readAt(node: TestNode): void {
    const ref = this.#newRef(node);
    this.#checker.readBegan(ref);
    this.#cluster.step(node.id, { kind: "read", ref });
  }

  transfer(): void {
    const leader = this.#anyLeader();
    const target = this.#anyNode();
    if (leader === undefined || target === undefined) return;
    this.#checker.transferRequested(leader);
    this.#cluster.step(leader.id, { kind: "transfer", ref: this.#newRef(leader), to: target.id });
  }

  compact(): void {
    const node = this.#anyNode();
    if (node === undefined) return;
    node.flush();
    const throughIndex = Math.max(0, node.flushedIndex - this.#below(3)) as LogIndex;
    this.#cluster.step(node.id, { kind: "compact", throughIndex });
  }

  reportUnreachable(): void {
    const leader = this.#anyLeader();
    const peer = this.#anyNode();
    if (leader !== undefined && peer !== undefined)
      this.#cluster.step(leader.id, { kind: "unreachable", peer: peer.id });
  }

  changeMembership(): void {
    const leader = this.#anyLeader();
    // The group must not come to depend on a member with damaged entries, because it could not tolerate this loss.
    const isWhole = [...this.#cluster.nodes.values()].every(({ disk }) => disk.lost.length === 0);
    if (leader === undefined || !isWhole) return;
    const steps = Array.from({ length: 1 + this.#below(this.#world.changeStepsMax) }, () => this.#drawStep(leader));
    // A change without steps leaves the joint configuration.
    if (leader.view().membership.votersOutgoing.length > 0) steps.length = 0;
    const transition = (["auto", "implicit", "explicit"] as const)[this.#below(3)] ?? "auto";
    const change: ConfigurationChange = {
      version: 2,
      transition: steps.length === 0 ? "auto" : transition,
      steps,
      context: new Uint8Array(),
    };
    this.#cluster.step(leader.id, { kind: "changeConfiguration", ref: this.#newRef(leader), change });
  }

  /** Chooses a change of one member, usually a possible one. */
  #drawStep(leader: TestNode): MemberStep {
    const peer = (1 + this.#below(this.#cluster.nodes.size)) as PeerId;
    const { voters, learners } = leader.view().membership;
    const isToGo = this.#cluster.random() < this.#world.removal;
    const fitting: readonly MemberAction[] = voters.includes(peer)
      ? isToGo
        ? ["remove", "addLearner"]
        : ["update"]
      : learners.includes(peer)
        ? ["addVoter", "addVoter", "remove"]
        : ["addVoter", "addLearner"];
    return { action: fitting[this.#below(fitting.length)] ?? "addVoter", peer };
  }
}
