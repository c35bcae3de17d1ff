import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { DrillKind, type FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import type { MachineCluster } from "../cluster/machine-cluster.ts";
import { statusOf } from "../leader-of.ts";
import { Refused } from "../workload/edge-session.ts";
import type { SeededChance } from "../workload/seeded-chance.ts";
import { damageReplicas } from "./damage-replicas.ts";
import { FaultLog, type FaultSource } from "./nemesis.ts";

const nodeKinds = ["stopNode", "drillStop", "drillPartition", "drillSlow"] as const;
const processKinds = ["killProcess", "killWhileStarting", "pauseProcess", "restartProcess"] as const;
const kinds = [...nodeKinds, ...processKinds, "flipBytes", "deleteReplicas"] as const;
type Kind = (typeof kinds)[number];

const drillKinds = { drillStop: DrillKind.STOP, drillPartition: DrillKind.PARTITION, drillSlow: DrillKind.SLOW };

export interface MachineNemesisOptions {
  readonly cluster: MachineCluster;
  readonly chance: SeededChance;
  /** Bounds for the duration of a fault. */
  readonly holdMsMin: number;
  readonly holdMsMax: number;
  readonly quietMsMax: number;
  readonly report: (line: string) => void;
}

/**
 * Injects faults into a single-process cluster. Each round uses every kind of fault once, in random order. Signals
 * affect the whole process, and failure drills stop single nodes. About every third node fault overlaps with a process
 * fault.
 */
export class MachineNemesis implements FaultSource {
  readonly log: FaultLog;
  readonly #options: MachineNemesisOptions;
  readonly #damaged = new Set<string>();
  #waiting: Kind[] = [];

  constructor(options: MachineNemesisOptions) {
    this.#options = options;
    this.log = new FaultLog(options.report);
  }

  async step(): Promise<void> {
    const { chance, quietMsMax } = this.#options;
    if (this.#waiting.length === 0) this.#waiting = [...chance.shuffle(kinds)];
    await this.#inject(0);
    await delay(chance.between(500, quietMsMax));
  }

  /** Removes the pending fault at this position from the queue, and injects it. */
  async #inject(position: number): Promise<void> {
    for (const kind of this.#waiting.splice(position, 1)) await this.log.record(kind, () => this.#hurt(kind));
  }

  /** Injects a fault and returns its description, or undefined if the fault could not be injected. */
  async #hurt(kind: Kind): Promise<string | undefined> {
    const { cluster, chance, holdMsMin, holdMsMax } = this.#options;
    const [node, holdMs] = [chance.pick(cluster.ofRole("node")), chance.between(holdMsMin, holdMsMax)];
    const isCombined = chance.draw() < 0.35;
    const hold = (): Promise<void> => {
      const position = this.#waiting.findIndex((other) => processKinds.some((one) => one === other));
      return isCombined && position >= 0 ? this.#inject(position) : delay(holdMs);
    };
    switch (kind) {
      case "killProcess":
      case "killWhileStarting":
        await cluster.kill();
        if (kind === "killWhileStarting") await delay(holdMs % 1_500).then(() => cluster.kill());
        await cluster.waitUntilReady();
        return "all roles";
      case "pauseProcess":
        await cluster.pause(() => delay(holdMs));
        return "all roles";
      case "restartProcess":
        await cluster.restart();
        return "all roles";
      case "stopNode":
        await cluster.session.ask(({ gateway, signal }) => gateway.admin.stopLocalNode({ name: node }, { signal }));
        await hold();
        await cluster.session.ask(({ gateway, signal }) => gateway.admin.startLocalNode({ name: node }, { signal }));
        return node;
      case "drillStop":
      case "drillPartition":
      case "drillSlow":
        return this.#drill(node, drillKinds[kind], hold);
      case "flipBytes":
      case "deleteReplicas":
        return damageReplicas(cluster, { kind, node }, chance, this.#damaged);
    }
  }

  async #drill(node: string, kind: DrillKind, hold: () => Promise<void>): Promise<string | undefined> {
    const nodeId =
      (await statusOf(this.#options.cluster.session))?.nodes.find(({ name }) => name === node)?.nodeId ?? 0;
    try {
      await this.#send({ case: "startDrill", value: { nodeId, kind, durationMs: 60_000n, delayMs: 200 } });
    } catch (error) {
      // The cluster refuses a drill that would make a chunk's last replica unavailable.
      if (error instanceof Refused && error.reason === "precondition") return undefined;
      throw error;
    }
    await hold();
    await this.#send({ case: "stopDrill", value: { nodeId } });
    return node;
  }

  async #send(command: NonNullable<MessageInitShape<typeof FleetCommandSchema>["command"]>): Promise<void> {
    const request = { requestId: randomUUID(), command: { command } };
    await this.#options.cluster.session.ask(({ gateway, signal }) => gateway.admin.changeFleet(request, { signal }));
  }
}
