import { existsSync } from "node:fs";
import { mkdir, rename } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError, joinAddress, must } from "@holdfast/base";
import type { ClusterAddresses } from "@holdfast/runtime/node";
import { planGateway, planMaster, portNamesOf, type ClusterShape } from "../plan.ts";
import type { PortRegistry } from "../port-registry.ts";
import type { ProcessMaker } from "../processes/process-maker.ts";
import type { Supervised } from "../processes/supervised-process.ts";
import { addressesFileOf, writeAddresses, writeMachineState, type MachineState } from "./machine-file.ts";

/** How long a process may take to stop before it is killed. */
export const stopGraceMs = 10_000;

/** The fields of `ClusterShape` that do not change while the machine is running. */
export type FixedShape = Omit<
  ClusterShape,
  "masters" | "isFounded" | "addressesFile" | "joinSecretFile" | "encryptionKeysFile"
> & {
  /** How long the gateway may continue to serve requests after it was asked to stop. */
  readonly gatewayDrainMs: number;
};

export interface RolesOptions {
  readonly fixed: FixedShape;
  readonly make: ProcessMaker;
  readonly portRegistry: PortRegistry;
  readonly report: (line: string) => void;
}

/** The masters and the gateway on this machine, which are started and stopped as the leader assigns them. */
export class Roles {
  readonly masters = new Map<number, Supervised>();
  gateway: Supervised | undefined;
  readonly #options: RolesOptions;
  #state: MachineState;
  #addresses: ClusterAddresses["masters"] = [];
  #ports: Readonly<Record<string, number>> = {};

  constructor(options: RolesOptions, state: MachineState) {
    this.#options = options;
    this.#state = state;
  }

  get state(): MachineState {
    return this.#state;
  }

  /** Whether all masters of the cluster run here. */
  get isAlone(): boolean {
    return this.#addresses.every(({ id }) => this.#state.masterIds.includes(id));
  }

  /** The addresses of all masters in the cluster. */
  get masterAddresses(): readonly string[] {
    return this.#addresses.map(({ address }) => address);
  }

  /** The address of a master that runs on this machine, or undefined. */
  get localMasterAddress(): string | undefined {
    return this.#addresses.find(({ id }) => this.#state.masterIds.includes(id))?.address;
  }

  /**
   * The current settings and addresses from which the flags of a process are built. Each access checks which key files
   * exist on disk.
   */
  get shape(): ClusterShape {
    const { fixed } = this.#options;
    const pathIfExists = (name: string): string => [path.join(fixed.dataPath, name)].find(existsSync) ?? "";
    return {
      ...fixed,
      masters: this.#addresses,
      // A cluster is always founded with an odd number of masters, so an even number means that an existing cluster is
      // changing its members.
      isFounded: !this.isAlone || this.#addresses.length % 2 === 0,
      addressesFile: addressesFileOf(fixed.dataPath),
      joinSecretFile: pathIfExists(dataFolderNames.joinSecret),
      encryptionKeysFile: pathIfExists(dataFolderNames.encryptionKeys),
    };
  }

  /**
   * Stores the roles and addresses, and starts and stops processes to match. Calls must not overlap. If a call fails,
   * repeat it.
   */
  async apply(state: MachineState, known: ClusterAddresses): Promise<void> {
    const { fixed, make, portRegistry } = this.#options;
    for (const id of this.masters.keys()) if (!state.masterIds.includes(id)) await this.#retire(id);
    const newIds = state.masterIds.filter((id) => !this.masters.has(id));
    const portNames = newIds.flatMap((id) => portNamesOf(`master-${id}`));
    if (portNames.length > 0) this.#ports = { ...this.#ports, ...(await portRegistry.take(portNames)) };
    this.#addresses = [
      ...state.masterIds.map((id) => ({ id, address: joinAddress(fixed.innerHost, this.#ports[`master-${id}`] ?? 0) })),
      ...known.masters.filter(({ id }) => !state.masterIds.includes(id)),
    ];
    const addresses = { masters: this.#addresses, gateways: known.gateways, machine: state.name };
    await writeAddresses(fixed.dataPath, addresses, state.masterIds);
    await writeMachineState(fixed.dataPath, state);
    this.#state = state;
    for (const id of newIds) {
      const master = make(() => planMaster(this.shape, id, this.#ports));
      this.masters.set(id, master);
      master.start();
    }
    if (!state.hasGateway) await this.stopGateway();
    else if (this.gateway === undefined) {
      this.gateway = make(() => planGateway(this.shape));
      this.gateway.start();
    }
  }

  /** The error that permanently prevents this machine from becoming ready, or undefined if there is none. */
  get refusal(): string | undefined {
    const refusals = [...this.masters.values()].flatMap(({ refusal }) => refusal ?? []);
    // Masters that cannot start block the machine only if they form a majority of the cluster's masters.
    const isMajorityLost = 2 * refusals.length > this.#addresses.length;
    return this.gateway?.refusal ?? (isMajorityLost ? refusals[0] : undefined);
  }

  async stopGateway(): Promise<void> {
    await this.gateway?.stop(this.#options.fixed.gatewayDrainMs + stopGraceMs);
    this.gateway = undefined;
  }

  async stopMasters(): Promise<void> {
    await Promise.all([...this.masters.values()].map((master) => master.stop(stopGraceMs)));
  }

  /**
   * Stops a master and moves its folder aside. The folder is kept because, after a restore from an old backup, it may
   * have newer data than the leader.
   */
  async #retire(id: number): Promise<void> {
    const { fixed, report } = this.#options;
    const master = must(this.masters.get(id), "only a master of this machine is retired");
    await master.stop(stopGraceMs);
    if (master.state !== "stopped")
      throw new HoldfastError("unavailable", `master-${id} is still running, so its folder will be moved aside later.`);
    const folder = path.join(fixed.dataPath, `master-${id}`);
    const retired = path.join(fixed.dataPath, "retired");
    await mkdir(retired, { recursive: true });
    if (existsSync(folder)) await rename(folder, path.join(retired, `master-${id}-${Date.now()}`));
    this.masters.delete(id);
    report(
      `master-${id} is no longer needed on this machine. Its folder was moved to ${retired}, and you can delete it.`,
    );
  }
}
