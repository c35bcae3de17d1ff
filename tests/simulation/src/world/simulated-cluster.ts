import { toHex } from "@holdfast/base";
import { buildChunkserver, type Chunkserver } from "@holdfast/chunkserver";
import { checkRow } from "@holdfast/domain/testing/check-row";
import { buildGateway, type Gateway, type GatewayConfig, type GatewayPorts } from "@holdfast/gateway";
import { type AppliedBatch, buildMaster, type Master } from "@holdfast/master";
import { createSimNetwork, type SimNetwork } from "@holdfast/rpc/sim";
import { MachineRest, neverRests, type Rest } from "@holdfast/runtime";
import type { SimProcess, SimWorld } from "@holdfast/runtime/sim";
import type { MasterView } from "../checkers/raft-checker.ts";
import type { FaultTargets } from "../faults/fault-plan.ts";
import { chunkserverOf, gatewayOf, masterOf } from "./process-configs.ts";
import { type HostOptions, type HostPorts, type Running, SimulatedHost } from "./simulated-host.ts";
import type { WorldShape } from "./world-shape.ts";

export type CreateOffsiteWorker = (
  config: GatewayConfig,
  ports: GatewayPorts,
  process: SimProcess,
) => GatewayPorts["offsiteWorker"];

/** The clock of the `Rest` port runs this much faster, so that the cluster rests in the short pauses of its clients. */
const restClockRate = 20;

/** Masters, chunkservers and gateways in one process, each on its own simulated machine. */
export class SimulatedCluster {
  readonly network: SimNetwork;
  readonly masters: readonly SimulatedHost<Master>[];
  /** Includes the spare nodes, which are started later. */
  readonly nodes: readonly SimulatedHost<Chunkserver>[];
  readonly gateways: readonly SimulatedHost<Gateway>[];
  /** The options that the cluster was created with. */
  readonly shape: WorldShape;
  /** If it is set, the gateways that start afterwards run off-site jobs. */
  createOffsiteWorker: CreateOffsiteWorker | undefined;
  /** The addresses that nodes advertise instead of their own, by the name of their machine. */
  readonly #addresses = new Map<string, string>();
  readonly #appliedListeners: ((batch: AppliedBatch, master: string) => void)[] = [];
  /** Latest view of each master's tables; updated when the master has applied an entry. */
  readonly #folded = new Map<string, FoldedView>();
  #mayRest: boolean;

  constructor(world: SimWorld, shape: WorldShape) {
    this.shape = shape;
    this.network = createSimNetwork(world);
    this.#mayRest = shape.hasRests === true;
    const createRest = ({ clock }: SimProcess): Rest =>
      this.#mayRest ? new MachineRest({ monotonicMs: () => restClockRate * clock.monotonicMs() }, 0) : neverRests;
    const clocks = world.random.fork("clocks");
    const host = <R extends Running>(options: Omit<HostOptions<R>, "machine" | "createRest">): SimulatedHost<R> => {
      const capacityBytes = options.name.startsWith("node-") ? shape.nodeDiskBytes : undefined;
      const machine = world.machine(options.name, {
        perMiBMs: shape.diskMsPerMiB,
        ...(capacityBytes !== undefined && { capacityBytes }),
      });
      machine.clockRate = 1 + clocks.between(-shape.clockDriftMax, shape.clockDriftMax);
      return new SimulatedHost(world, this.network, { ...options, machine, createRest });
    };
    this.masters = numbers(shape.masterCount).map((id) => {
      const name = `master-${id}`;
      const build: HostOptions<Master>["build"] = async (ports) => {
        const [config, masterPorts] = masterOf(id, shape, ports);
        const master = await buildMaster(config, { ...masterPorts, checkRow });
        master.onApplied((batch) => {
          this.#folded.delete(name);
          this.#appliedListeners.forEach((listener) => listener(batch, name));
        });
        // The master's `main.ts` does the same.
        void master.failed.then(ports.exit);
        return master;
      };
      return host<Master>({ name, build });
    });
    this.nodes = numbers(shape.nodeCount + shape.spareNodeCount).map((id) =>
      host<Chunkserver>({ name: `node-${id}`, build: (ports) => this.#buildNode(id, ports) }),
    );
    this.gateways = numbers(shape.gatewayCount).map((id) =>
      host<Gateway>({ name: `gateway-${id}`, build: (ports) => this.#buildGateway(id, ports) }),
    );
    const { delayMsMax, breakProbability, lineBytesPerMs } = shape;
    this.network.setDefaultQuality({ delayMs: [0.05, delayMsMax], breakProbability, bytesPerMs: lineBytesPerMs });
  }

  #buildGateway(id: number, hostPorts: HostPorts): Promise<Gateway> {
    const [config, ports] = gatewayOf(id, this.shape, hostPorts);
    return buildGateway(config, {
      ...ports,
      offsiteWorker: this.createOffsiteWorker?.(config, ports, hostPorts.process),
    });
  }

  #buildNode(id: number, hostPorts: HostPorts): Promise<Chunkserver> {
    const [config, ports] = chunkserverOf(id, this.shape, hostPorts);
    const advertisedAddress = this.#addresses.get(`node-${id}`) ?? config.advertisedAddress;
    return buildChunkserver({ ...config, advertisedAddress }, ports);
  }

  /** Restarts a node with an address on another node's machine, as if its disk had been moved there. */
  moveNode(host: SimulatedHost<Chunkserver>, machine: string): void {
    const address = `${machine}:${7001 + this.#addresses.size}`;
    this.#addresses.set(host.name, address);
    this.network.forward(address, `${host.name}:7000`);
    host.kill();
    host.start();
  }

  /** All machines, masters first. */
  hosts(): readonly SimulatedHost<Running>[] {
    return [...this.masters, ...this.nodes, ...this.gateways];
  }

  targets(): FaultTargets {
    const names = (hosts: readonly SimulatedHost<Running>[]): readonly string[] => hosts.map((one) => one.name);
    return {
      masters: names(this.masters),
      nodes: names(this.nodes.slice(0, this.shape.nodeCount)),
      spareNodes: names(this.nodes.slice(this.shape.nodeCount)),
      gateways: names(this.gateways),
    };
  }

  /** Starts all processes except the spare nodes. */
  start(): void {
    for (const one of this.hosts()) if (!this.targets().spareNodes.includes(one.name)) one.start();
  }

  /** Keeps all machines awake from now on. */
  endRests(): void {
    this.#mayRest = false;
    for (const { process, rest } of this.hosts()) process?.enter(() => rest.keepAwake(Infinity));
  }

  /** Calls back with every batch that a master applies. */
  onApplied(listener: (batch: AppliedBatch, master: string) => void): void {
    this.#appliedListeners.push(listener);
  }

  /** Current state of all running masters. */
  views(): readonly MasterView[] {
    return this.masters.flatMap((one) => {
      const master = one.running;
      if (master === undefined) return [];
      const { role, term, leader, commitIndex, appliedIndex, joinState } = master.raft.status();
      const folded = this.#foldedOf(one.name, master, appliedIndex);
      return [
        {
          name: one.name,
          isLeader: role === "leader",
          term,
          leaderId: leader,
          appliedIndex: folded.index,
          digest: folded.digest,
          commitIndex,
          isMember: joinState === "member",
          startCount: one.startCount,
        },
      ];
    });
  }

  #foldedOf(name: string, master: Master, appliedIndex: number): FoldedView {
    const known = this.#folded.get(name);
    if (known?.master === master && known.raftIndex === appliedIndex) return known;
    const { index, digest } = master.foldedState();
    const folded = { master, raftIndex: appliedIndex, index, digest: toHex(digest) };
    this.#folded.set(name, folded);
    return folded;
  }
}

interface FoldedView {
  readonly master: Master;
  /** Raft's applied index at that time. */
  readonly raftIndex: number;
  readonly index: number;
  readonly digest: string;
}

function numbers(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}
