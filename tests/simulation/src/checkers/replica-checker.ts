import type { AppliedBatch, DomainEvent } from "@holdfast/master";
import type { SimMachine, SimWorld } from "@holdfast/runtime/sim";
import type { ReplicaHarm } from "../faults/fault-injector.ts";
import { replicaCounts } from "../world/process-configs.ts";
import { ChunkFiles, chunkIdOf, pathOf } from "./chunk-files.ts";
import { type ChunkInfo, ClusterInfo, trimKey } from "./cluster-info.ts";

type EventOf<K extends DomainEvent["kind"]> = Extract<DomainEvent, { readonly kind: K }>;

export interface ReplicaCheckerOptions {
  readonly world: SimWorld;
  /** Machines with chunkservers. */
  readonly machines: readonly SimMachine[];
  readonly report: (violation: string) => void;
  /** Called when a fault has damaged a replica. */
  readonly onDamaged?: (machine: string, chunkId: number) => void;
}

/**
 * Checks the disks at every step. Acknowledged data must be durable on enough disks, and confirmed replicas must exist
 * and be valid. A replica may be removed only by a committed command that leaves enough other replicas. The checks
 * allow for damage caused by injected faults.
 */
export class ReplicaChecker implements ReplicaHarm {
  readonly clusterInfo = new ClusterInfo();
  readonly files = new ChunkFiles();
  readonly #options: ReplicaCheckerOptions;
  readonly #machines: ReadonlyMap<string, SimMachine>;
  /** Replicas that were damaged by faults, as "machine/chunk". */
  readonly #damaged = new Set<string>();
  /** Ids of nodes whose disk was replaced. */
  readonly #wiped = new Set<number>();
  readonly #wipedMachines = new Set<string>();
  /**
   * The virtual times, in ms, at which each replica was last created and last marked for removal. The first map is
   * keyed by "machine/chunk", and the second by `trimKey`.
   */
  readonly #cameAtMs = new Map<string, number>();
  readonly #orderedAtMs = new Map<string, number>();
  #lastIndex = 0;

  constructor(options: ReplicaCheckerOptions) {
    this.#options = options;
    this.#machines = new Map(options.machines.map((machine) => [machine.name, machine]));
    for (const machine of options.machines) this.#watchDisk(machine);
  }

  /** Handles a batch that a master has applied. Each index is handled once. */
  onApplied(batch: AppliedBatch): void {
    if (batch.index <= this.#lastIndex) return;
    this.#lastIndex = batch.index;
    this.clusterInfo.fold(batch.events, (event) => this.#check(event));
  }

  rot(machineName: string, position: number): boolean {
    const machine = this.#machines.get(machineName);
    const node = this.clusterInfo.nodeOn(machineName);
    if (machine === undefined || node === undefined || this.#wipedMachines.size > 0) return false;
    const candidates = [...this.clusterInfo.held()].filter(
      (chunk) =>
        this.files.isDurable(machine, chunk) &&
        // After a power cut, the replica may exist only in its prepared file.
        this.files.isThere(machine, chunk) &&
        !this.#isHarmed(chunk.chunkId) &&
        this.#intactReplicas(chunk).filter((name) => name !== machineName).length > 0,
    );
    const chunk = candidates[Math.floor(position * candidates.length)];
    if (chunk === undefined) return false;
    const path = pathOf(chunk);
    const sizeBytes = machine.disk.data.stat(path)?.sizeBytes ?? 1;
    machine.disk.corrupt(path, Math.floor(((position * 7_919) % 1) * sizeBytes));
    this.#damaged.add(`${machineName}/${chunk.chunkId}`);
    this.#options.onDamaged?.(machineName, chunk.chunkId);
    return true;
  }

  mayWipe(machineName: string): boolean {
    if (this.#wipedMachines.size > 0 || this.#damaged.size > 0) return false;
    return [...this.clusterInfo.held()].every(
      (chunk) => this.#intactReplicas(chunk).filter((name) => name !== machineName).length >= replicaCounts.durableMin,
    );
  }

  noteWiped(machineName: string): void {
    this.#wipedMachines.add(machineName);
    for (const node of this.clusterInfo.nodes.values()) if (node.machine === machineName) this.#wiped.add(node.nodeId);
  }

  noteRemoved(machineName: string): void {
    const node = this.clusterInfo.nodeOn(machineName);
    if (node !== undefined) this.#wiped.add(node.nodeId);
    for (const replica of this.#damaged) if (replica.startsWith(`${machineName}/`)) this.#damaged.delete(replica);
  }

  /**
   * Describes every problem that remains after all faults have been healed and repaired. `without` names a machine that
   * is permanently gone.
   */
  flaws(without: string | undefined): readonly string[] {
    const wrong = [...this.clusterInfo.staged].map((key) => `version ${key} is still only on the masters`);
    for (const chunk of this.clusterInfo.held()) {
      const whole = this.#intactReplicas(chunk).filter((name) => name !== without);
      if (whole.length < replicaCounts.wanted)
        wrong.push(`chunk ${chunk.chunkId} is whole on ${whole.join(", ") || "no disk"}`);
    }
    for (const chunk of this.clusterInfo.chunks.values()) {
      if (chunk.holders.size > 0) continue;
      const left = [...this.#machines.values()].filter(({ name }) => name !== without);
      for (const machine of left)
        if (this.files.isThere(machine, chunk))
          wrong.push(`chunk ${chunk.chunkId}, which nobody needs, is on ${machine.name}`);
    }
    return wrong;
  }

  /** Machines with a valid and durable replica of a chunk. */
  #intactReplicas(chunk: ChunkInfo): readonly string[] {
    return [...this.#machines.values()]
      .filter((machine) => this.files.isDurable(machine, chunk))
      .map((machine) => machine.name);
  }

  #check(event: DomainEvent): void {
    switch (event.kind) {
      case "chunksGranted":
        for (const { chunkId } of event.chunks)
          if (chunkId <= this.clusterInfo.grantedMax) this.#report(`chunk id ${chunkId} was given out a second time`);
        return;
      case "chunkPlaced":
        return this.#checkPlaced(event);
      case "replicaConfirmed":
        for (const chunkId of event.chunkIds) this.#checkConfirmed(chunkId, event.nodeId);
        return;
      case "replicaLost":
        // The damage has been detected, so from now on the replica counts only if it is valid again.
        for (const chunkId of event.chunkIds)
          this.#damaged.delete(`${this.clusterInfo.nodes.get(event.nodeId)?.machine ?? ""}/${chunkId}`);
        return;
      case "trimOrdered":
        return this.#checkTrim(event);
      case "replicaTrimmed":
        return this.#checkTrimmed(event);
      case "nodeRemoved":
        return this.#checkRemoved(event);
      default:
    }
  }

  /** Checks a chunk's placement. This check runs before the write can be acknowledged. */
  #checkPlaced(event: EventOf<"chunkPlaced">): void {
    const { chunkId } = event;
    if (this.clusterInfo.chunks.has(chunkId)) this.#report(`chunk id ${chunkId} was used a second time`);
    const sha256 = Buffer.from(event.sha256).toString("hex");
    const replica = { chunkId, generation: event.generation, lengthBytes: event.lengthBytes, sha256 };
    const durable = event.confirmedNodeIds.filter((nodeId) => this.#isDurableOn(nodeId, replica));
    if (durable.length < replicaCounts.durableMin) {
      this.#report(
        `chunk ${chunkId} was committed with ${durable.length} durable replicas (said to be on nodes ${event.confirmedNodeIds.join(", ") || "none"})`,
      );
    } else if (durable.length < event.confirmedNodeIds.length) {
      this.#report(
        `chunk ${chunkId} was committed as durable on nodes ${event.confirmedNodeIds.join(", ")} and is on ${durable.join(", ")}`,
      );
    }
  }

  #checkConfirmed(chunkId: number, nodeId: number): void {
    const chunk = this.clusterInfo.chunks.get(chunkId);
    if (chunk === undefined) return;
    if (chunk.trims.has(nodeId))
      this.#report(`the replica of chunk ${chunkId} on node ${nodeId} was confirmed although it is marked for removal`);
    else if (!this.#isDurableOn(nodeId, chunk))
      this.#report(`the replica of chunk ${chunkId} on node ${nodeId} was confirmed and is not whole on its disk`);
  }

  #checkTrim(event: EventOf<"trimOrdered">): void {
    this.#orderedAtMs.set(trimKey(event.nodeId, event.chunkId), this.#options.world.nowMs());
    const chunk = this.clusterInfo.chunks.get(event.chunkId);
    if (chunk === undefined || chunk.holders.size === 0) return;
    const others = [...chunk.confirmed].filter(
      (nodeId) => nodeId !== event.nodeId && this.clusterInfo.nodes.get(nodeId)?.isDown === false,
    );
    if (others.length < replicaCounts.wanted) {
      this.#report(
        `chunk ${chunk.chunkId}, which is needed, was marked for removal from node ${event.nodeId} while ${others.length} other replicas counted`,
      );
    }
    const whole = others.filter((nodeId) => this.#isDurableOn(nodeId, chunk));
    if (whole.length < others.length)
      this.#report(
        `chunk ${chunk.chunkId} was marked for removal from node ${event.nodeId} while ${whole.length} others were whole`,
      );
  }

  #checkTrimmed(event: EventOf<"replicaTrimmed">): void {
    const machine = this.#machineOf(event.nodeId);
    if (machine === undefined) return;
    const chunk = this.clusterInfo.chunks.get(event.chunkId);
    if (chunk === undefined || !this.files.isThere(machine, chunk)) return;
    // A delayed write can recreate a replica after it has been trimmed. The leader then learns of the replica and
    // requests another trim.
    const cameAtMs = this.#cameAtMs.get(`${machine.name}/${event.chunkId}`) ?? 0;
    if (cameAtMs < (this.#orderedAtMs.get(trimKey(event.nodeId, event.chunkId)) ?? Infinity))
      this.#report(`node ${event.nodeId} said that chunk ${event.chunkId} is trimmed, and its file is there`);
  }

  /** The simulation never forces a removal, so all of the node's chunks must have enough other replicas. */
  #checkRemoved({ nodeId }: EventOf<"nodeRemoved">): void {
    // From now on, the removed node's replicas do not count, even if they are still on its disk.
    this.#wiped.add(nodeId);
    for (const chunk of this.clusterInfo.held()) {
      if (!chunk.confirmed.has(nodeId)) continue;
      const others = [...chunk.confirmed].filter((other) => other !== nodeId);
      if (others.length < replicaCounts.wanted)
        this.#report(`node ${nodeId} was removed while chunk ${chunk.chunkId} had ${others.length} other replicas`);
    }
  }

  /** Replicas that were damaged by faults count as durable, because the product cannot know of the damage yet. */
  #isDurableOn(nodeId: number, replica: Omit<ChunkInfo, "confirmed" | "trims" | "holders">): boolean {
    const machine = this.#machineOf(nodeId);
    if (machine === undefined) return this.#wiped.has(nodeId);
    return this.#damaged.has(`${machine.name}/${replica.chunkId}`) || this.files.isDurable(machine, replica);
  }

  /** Returns the machine that a node runs on, or undefined if the node's disk has been replaced. */
  #machineOf(nodeId: number): SimMachine | undefined {
    if (this.#wiped.has(nodeId)) return undefined;
    return this.#machines.get(this.clusterInfo.nodes.get(nodeId)?.machine ?? "");
  }

  /** Whether a replica of the chunk is damaged and not replaced yet. */
  #isHarmed(chunkId: number): boolean {
    const chunk = this.clusterInfo.chunks.get(chunkId);
    return [...this.#machines.values()].some((machine) => {
      if (!this.#damaged.has(`${machine.name}/${chunkId}`)) return false;
      if (chunk === undefined || !this.files.isDurable(machine, chunk)) return true;
      this.#damaged.delete(`${machine.name}/${chunkId}`);
      return false;
    });
  }

  #watchDisk(machine: SimMachine): void {
    machine.disk.data.onMove = (source, target) => {
      const comingId = target === undefined ? undefined : chunkIdOf(target);
      if (comingId !== undefined) this.#cameAtMs.set(`${machine.name}/${comingId}`, this.#options.world.nowMs());
      const chunkId = chunkIdOf(source);
      if (chunkId === undefined) return;
      if (target?.startsWith("/data/trash/") === true) this.#checkTrashed(machine, chunkId, target);
      else if (target?.startsWith("/data/quarantine/") === true) this.#checkQuarantined(machine, chunkId);
      else this.#report(`${machine.name} removed its replica of chunk ${chunkId} for good`);
    };
  }

  /** Files in the trash are named `<term>-<chunk>`. Each must correspond to a committed trim command from that term. */
  #checkTrashed(machine: SimMachine, chunkId: number, target: string): void {
    const node = this.clusterInfo.nodeOn(machine.name);
    if (node === undefined) return this.#report(`${machine.name} dropped chunk ${chunkId} and is no node`);
    const term = Number(target.slice("/data/trash/".length).split("-")[0]);
    const terms = this.clusterInfo.trimTerms.get(trimKey(node.nodeId, chunkId));
    if (terms === undefined)
      this.#report(`${machine.name} dropped its replica of chunk ${chunkId} and nobody had requested it`);
    else if (!terms.has(term) && term < Math.min(...terms))
      this.#report(
        `${machine.name} dropped its replica of chunk ${chunkId} by an order of term ${term}, before the command was given`,
      );
  }

  #checkQuarantined(machine: SimMachine, chunkId: number): void {
    const chunk = this.clusterInfo.chunks.get(chunkId);
    if (chunk === undefined || chunk.holders.size === 0) return;
    if (this.files.isDurable(machine, chunk))
      this.#report(`${machine.name} put its replica of chunk ${chunkId} aside, and it was whole`);
  }

  #report(violation: string): void {
    this.#options.report(violation);
  }
}
