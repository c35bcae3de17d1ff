import type { AppliedBatch, DomainEvent } from "@holdfast/master";
import type { SimMachine, SimWorld } from "@holdfast/runtime/sim";
import type { ReplicaHarm } from "../faults/fault-injector.ts";
import { replicaCounts } from "../world/process-configs.ts";
import { ChunkFiles, chunkIdOf, type ExpectedReplica, pathOf } from "./chunk-files.ts";
import { type ChunkInfo, ClusterInfo, isNeeded, type StripeInfo, trimKey } from "./cluster-info.ts";
import { findFatalLoss, isRecoverable, membersOf, survivableFailures } from "./protection.ts";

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
 * and be valid. A replica may be removed only by a committed command that leaves as many survivable failures as the
 * chunk's class promises. New stripes are decoded from the disks. The checks allow for damage caused by injected faults.
 */
export class ReplicaChecker implements ReplicaHarm {
  clusterInfo = new ClusterInfo();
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
  readonly #batches: AppliedBatch[] = [];
  #lastIndex = 0;

  constructor(options: ReplicaCheckerOptions) {
    this.#options = options;
    this.#machines = new Map(options.machines.map((machine) => [machine.name, machine]));
    for (const machine of options.machines) this.#watchDisk(machine);
  }

  /** Stops checking. Call this before the masters return to an earlier log, which the events so far do not describe. */
  stop(): void {
    this.#lastIndex = Infinity;
    this.clusterInfo.chunks.clear();
    this.clusterInfo.stripes.clear();
    for (const machine of this.#machines.values()) machine.disk.data.onMove = undefined;
  }

  /** Checks again after `stop`, for a cluster that was restored onto empty disks from a snapshot at this log index. */
  resumeFrom(index: number): void {
    this.clusterInfo = new ClusterInfo();
    for (const batch of this.#batches) if (batch.index <= index) this.clusterInfo.fold(batch.events, () => undefined);
    this.clusterInfo.forgetMachines();
    for (const faults of [this.#damaged, this.#wiped, this.#wipedMachines]) faults.clear();
    for (const machine of this.#machines.values()) this.#watchDisk(machine);
    this.#lastIndex = index;
  }

  /** Handles a batch that a master has applied. Each index is handled once. */
  onApplied(batch: AppliedBatch): void {
    if (batch.index <= this.#lastIndex) return;
    this.#lastIndex = batch.index;
    this.#batches.push(batch);
    const parityIds = batch.events.flatMap((event) => (event.kind === "stripeSealed" ? event.parityChunkIds : []));
    this.clusterInfo.fold(batch.events, (event) => this.#check(event, parityIds));
    for (const chunkId of parityIds) this.#checkSecretLengths(this.clusterInfo.stripes.get(chunkId));
  }

  rot(machineName: string, position: number): boolean {
    const machine = this.#machines.get(machineName);
    const node = this.clusterInfo.nodeOn(machineName);
    if (machine === undefined || node === undefined || this.#wipedMachines.size > 0) return false;
    const { chunks, stripes, storageClass } = this.clusterInfo;
    // Two damaged chunks could join the same stripe after it has been verified, which no store could survive.
    const usesParity = stripes.size > 0 || storageClass.startsWith("parity");
    if (usesParity && [...chunks.values()].some((chunk) => isNeeded(chunk) && this.#isHarmed(chunk.chunkId)))
      return false;
    const candidates = [...chunks.values()].filter(
      (chunk) =>
        isNeeded(chunk) &&
        this.files.isDurable(machine, chunk) &&
        // After a power cut, the replica may exist only in its prepared file.
        this.files.isThere(machine, chunk) &&
        !this.#isHarmed(chunk.chunkId) &&
        survivableFailures(chunk, (member) => this.#lastingReplicas(member, machineName)) >= 0,
    );
    const chunk = candidates[Math.floor(position * candidates.length)];
    if (chunk === undefined) return false;
    const path = pathOf(chunk);
    const sizeBytes = machine.disk.data.stat(path)?.sizeBytes ?? 1;
    machine.disk.corrupt(path, Math.floor(((position * 7_919) % 1) * sizeBytes));
    this.noteDamaged(machineName, chunk.chunkId);
    return true;
  }

  /** Records that a fault has damaged or removed a replica, which the product cannot know yet. */
  noteDamaged(machineName: string, chunkId: number): void {
    this.#damaged.add(`${machineName}/${chunkId}`);
    this.#options.onDamaged?.(machineName, chunkId);
  }

  mayWipe(machineName: string): boolean {
    if (this.#wipedMachines.size > 0 || this.#damaged.size > 0) return false;
    return [...this.clusterInfo.held()].every(
      (chunk) =>
        survivableFailures(chunk, (member) => this.#lastingReplicas(member, machineName)) >=
        Math.min(replicaCounts.durableMin, this.clusterInfo.failuresPromised(chunk)) - 1,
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
    const known = new Map<ChunkInfo, readonly string[]>();
    const machinesOf = (chunk: ChunkInfo): readonly string[] => {
      const machines = known.get(chunk) ?? this.intactReplicas(chunk).filter((name) => name !== without);
      known.set(chunk, machines);
      return machines;
    };
    const placeOf = (chunk: ChunkInfo) =>
      `chunk ${chunk.chunkId} is whole on ${machinesOf(chunk).join(", ") || "no disk"}`;
    for (const chunk of this.clusterInfo.held())
      if (survivableFailures(chunk, machinesOf) < this.clusterInfo.failuresPromised(chunk))
        wrong.push((chunk.stripe === undefined ? [chunk] : membersOf(chunk.stripe)).map(placeOf).join(", and "));
    for (const stripe of this.clusterInfo.stripes.values()) {
      const lacking = membersOf(stripe).filter((member) => machinesOf(member).length === 0);
      if (stripe.isDissolving) wrong.push(`stripe ${stripe.stripeId} is still being dissolved`);
      else wrong.push(...lacking.map(placeOf));
    }
    for (const chunk of this.clusterInfo.chunks.values()) {
      if (isNeeded(chunk)) continue;
      const left = [...this.#machines.values()].filter(({ name }) => name !== without);
      for (const machine of left)
        if (this.files.isThere(machine, chunk))
          wrong.push(`chunk ${chunk.chunkId}, which nobody needs, is on ${machine.name}`);
    }
    return wrong;
  }

  /** Reads or decodes every acknowledged chunk from the disks, and returns the ids of those for which that fails. */
  findLostChunks(): readonly number[] {
    const lost = [...this.clusterInfo.held()].filter((chunk) => !isRecoverable(chunk, this.#read));
    return lost.map(({ chunkId }) => chunkId);
  }

  readonly #read = (chunk: ChunkInfo): Uint8Array | undefined =>
    this.#options.machines.reduce<Uint8Array | undefined>(
      (data, one) => data ?? this.files.read(one, chunk),
      undefined,
    );

  /** Returns the other machines with an intact replica that the log has not told them to delete. */
  #lastingReplicas(chunk: ChunkInfo, without: string): readonly string[] {
    const isTrimmed = (name: string): boolean => chunk.trims.has(this.clusterInfo.nodeOn(name)?.nodeId ?? 0);
    return this.intactReplicas(chunk).filter((name) => name !== without && !isTrimmed(name));
  }

  /** Machines with a valid and durable replica of a chunk. */
  intactReplicas(chunk: ChunkInfo): readonly string[] {
    return [...this.#machines.values()]
      .filter((machine) => this.files.isDurable(machine, chunk))
      .map((machine) => machine.name);
  }

  #check(event: DomainEvent, parityIds: readonly number[]): void {
    switch (event.kind) {
      case "chunksGranted":
        for (const { chunkId } of event.chunks)
          if (chunkId <= this.clusterInfo.grantedMax) this.#report(`chunk id ${chunkId} was given out a second time`);
        return;
      case "chunkPlaced":
        return this.#checkPlaced(event, parityIds.includes(event.chunkId) ? 1 : replicaCounts.durableMin);
      case "stripesDissolved":
        for (const stripeId of event.stripeIds) this.#checkDissolved(this.clusterInfo.stripes.get(stripeId));
        return;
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
  #checkPlaced(event: EventOf<"chunkPlaced">, durableMin: number): void {
    const { chunkId } = event;
    if (this.clusterInfo.chunks.has(chunkId)) this.#report(`chunk id ${chunkId} was used a second time`);
    const digest = Buffer.from(event.digest).toString("hex");
    const replica = { chunkId, generation: event.generation, lengthBytes: event.lengthBytes, digest };
    const durable = event.confirmedNodeIds.filter((nodeId) => this.#isDurableOn(nodeId, replica));
    if (durable.length < durableMin) {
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
    if (chunk === undefined || !isNeeded(chunk)) return;
    const counts = (member: ChunkInfo, nodeId: number): boolean =>
      (member !== chunk || nodeId !== event.nodeId) && this.clusterInfo.nodes.get(nodeId)?.isDown === false;
    const shortage = this.#findShortage(chunk, counts);
    if (shortage !== undefined)
      this.#report(
        `chunk ${chunk.chunkId}, which is needed, was marked for removal from node ${event.nodeId} while ${shortage}`,
      );
    for (const member of chunk.stripe === undefined ? [chunk] : membersOf(chunk.stripe)) {
      const others = [...member.confirmed].filter((nodeId) => counts(member, nodeId));
      const whole = others.filter((nodeId) => this.#isDurableOn(nodeId, member));
      // Another member may still have surplus replicas that nobody has read. Its own trims check the one that stays.
      if (whole.length < (member === chunk ? others.length : Math.min(1, others.length)))
        this.#report(
          `chunk ${chunk.chunkId} was marked for removal from node ${event.nodeId} while ${whole.length} others were whole of chunk ${member.chunkId}`,
        );
    }
  }

  /** Says what a chunk would lack if only some of the confirmed replicas were left, or returns undefined if nothing. */
  #findShortage(chunk: ChunkInfo, counts: (member: ChunkInfo, nodeId: number) => boolean): string | undefined {
    const machinesOf = (member: ChunkInfo): readonly string[] =>
      [...member.confirmed].flatMap((id) =>
        counts(member, id) ? (this.clusterInfo.nodes.get(id)?.machine ?? []) : [],
      );
    const { stripe } = chunk;
    const needsReplicas = stripe === undefined || (stripe.isDissolving && chunk.holders.size > 0);
    const replicaCount = machinesOf(chunk).length;
    if (needsReplicas && replicaCount <= this.clusterInfo.failuresPromised(chunk))
      return `${replicaCount} other replicas counted`;
    if (stripe === undefined) return undefined;
    const left = survivableFailures(chunk, machinesOf);
    return left < stripe.parity.length ? `stripe ${stripe.stripeId} survived only ${left} more failures` : undefined;
  }

  /** Checks that a new stripe has the parity that its class promises, and that the parity on the disks is right. */
  #checkSecretLengths(stripe: StripeInfo | undefined): void {
    if (stripe === undefined) return;
    if (stripe.data.some((chunk) => this.clusterInfo.failuresPromised(chunk) > stripe.parity.length))
      this.#report(`stripe ${stripe.stripeId} was sealed with less parity than its class promises`);
    // A fault may have destroyed a member since the stripe was verified.
    const isExcused = (member: ChunkInfo): boolean =>
      this.#read(member) === undefined && [...member.confirmed].some((nodeId) => this.#isDurableOn(nodeId, member));
    const lostIds = membersOf(stripe).some(isExcused) ? undefined : findFatalLoss(stripe, this.#read);
    if (lostIds !== undefined)
      this.#report(`stripe ${stripe.stripeId} was sealed, but cannot be decoded without chunks ${lostIds.join(", ")}`);
  }

  /** Parity may be given up only when every chunk that a file uses has all its replicas. */
  #checkDissolved(stripe: StripeInfo | undefined): void {
    for (const chunk of stripe?.data ?? []) {
      const whole = [...chunk.confirmed].filter(
        (nodeId) => this.clusterInfo.nodes.get(nodeId)?.isDown === false && this.#isDurableOn(nodeId, chunk),
      );
      if (chunk.holders.size > 0 && whole.length <= this.clusterInfo.failuresPromised(chunk))
        this.#report(
          `stripe ${stripe?.stripeId} was dissolved while chunk ${chunk.chunkId} had ${whole.length} replicas`,
        );
    }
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
    for (const chunk of this.clusterInfo.chunks.values()) {
      if (!isNeeded(chunk) || !chunk.confirmed.has(nodeId)) continue;
      const shortage = this.#findShortage(chunk, (_, other) => other !== nodeId);
      if (shortage !== undefined)
        this.#report(`node ${nodeId} was removed with chunk ${chunk.chunkId} while ${shortage}`);
    }
  }

  /** Replicas that were damaged by faults count as durable, because the product cannot know of the damage yet. */
  #isDurableOn(nodeId: number, replica: ExpectedReplica): boolean {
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
      else if (!this.clusterInfo.maySkipTrash(machine.name, chunkId))
        this.#report(`${machine.name} removed its replica of chunk ${chunkId} for good`);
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
    if (chunk === undefined || !isNeeded(chunk)) return;
    if (this.files.isDurable(machine, chunk))
      this.#report(`${machine.name} put its replica of chunk ${chunkId} aside, and it was whole`);
  }

  #report(violation: string): void {
    this.#options.report(violation);
  }
}
