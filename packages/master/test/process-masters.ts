import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import {
  GetMasterStatusRequestSchema,
  GetStateHashesRequestSchema,
  type GetMasterStatusResponse,
} from "@holdfast/proto/master/v1/status";
import { createLeaderCaller, type LeaderCaller, type Network } from "@holdfast/rpc";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { freePorts } from "../../../tests/harness/src/free-port.ts";
import { Machine } from "../../../tests/harness/src/machine.ts";

const mainPath = new URL("../src/main.ts", import.meta.url).pathname;
const pollMs = 25;

export const testClusterId = "0123456789abcdef0123456789abcdef";

/** Real master processes on loopback, with data in a temporary folder. */
export class ProcessMasters {
  readonly network: Network;
  readonly caller: LeaderCaller;
  readonly addresses: readonly string[];
  /** The folder that contains the data of all masters. `destroy` deletes it. */
  readonly folder: string;
  /** Every process that was started, oldest first. A test may start a second one for a master that is running. */
  readonly #machines: Machine[] = [];

  private constructor(folder: string, addresses: readonly string[]) {
    this.folder = folder;
    this.addresses = addresses;
    const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
    this.network = createGrpcNetwork({
      ...ports,
      logger: silentLogger,
      metrics: createMetrics(),
      isTrustedNetwork: true,
    });
    this.caller = createLeaderCaller({ ...ports, network: this.network, addresses });
  }

  static async create(count: number): Promise<ProcessMasters> {
    const folder = await mkdtemp(join(tmpdir(), "holdfast-masters-"));
    const ports = await freePorts(count);
    return new ProcessMasters(
      folder,
      ports.map((port) => `127.0.0.1:${port}`),
    );
  }

  get ids(): readonly number[] {
    return this.addresses.map((_, index) => index + 1);
  }

  startAll(): void {
    for (const id of this.ids) if (this.#latest(id)?.state !== "up") this.start(id);
  }

  start(
    id: number,
    changes: Readonly<Record<string, string>> = {},
    environment: Readonly<Record<string, string>> = {},
  ): Machine {
    const flags = {
      "--id": `${id}`,
      "--name": `master-${id}`,
      "--listen": must(this.addresses[id - 1], "ids have addresses"),
      "--peers": this.addresses.map((address, index) => `${index + 1}=${address}`).join(","),
      "--data": this.dataOf(id),
      "--cluster-id": testClusterId,
      "--preset": "demo",
      ...changes,
    };
    const command = [process.execPath, mainPath, "--trusted-network", ...Object.entries(flags).flat()];
    const machine = new Machine({
      name: `master-${id}`,
      dataPath: this.dataOf(id),
      plan: () => ({ command, environment }),
    });
    this.#machines.push(machine);
    return machine.start();
  }

  /** A master's data folder. */
  dataOf(id: number): string {
    return join(this.folder, `master-${id}`);
  }

  /** The process that was started last for a master. */
  machineOf(id: number): Machine {
    return must(this.#latest(id), "the master has been started");
  }

  /** The status of a master; undefined when it does not answer. */
  async status(id: number): Promise<GetMasterStatusResponse | undefined> {
    try {
      const client = this.network.client(QueryService, must(this.addresses[id - 1], "ids have addresses"));
      return await client.getMasterStatus(create(GetMasterStatusRequestSchema), { timeoutMs: 1000 });
    } catch (error) {
      if (isHoldfastError(error)) return undefined;
      throw error;
    }
  }

  /** Waits for a leader that is ready. */
  async leader(): Promise<number> {
    for (; ; await delay(pollMs)) {
      for (const id of this.ids) if ((await this.status(id))?.isReadyLeader === true) return id;
    }
  }

  /** Waits until all masters have applied the same entries. Returns the digests of their rows. */
  async agreed(): Promise<ReadonlySet<string>> {
    for (; ; await delay(pollMs)) {
      const all = await Promise.all(this.ids.map((id) => this.status(id)));
      if (new Set(all.map((status) => status?.master?.appliedIndex)).size !== 1 || all.includes(undefined)) continue;
      const answers = await Promise.all(
        this.addresses.map((address) =>
          this.network
            .client(QueryService, address)
            .getStateHashes(create(GetStateHashesRequestSchema), { timeoutMs: 30_000 }),
        ),
      );
      const latest = answers.map(({ digests }) => digests.at(-1));
      if (new Set(latest.map((one) => one?.index)).size !== 1 || latest.includes(undefined)) continue;
      return new Set(latest.map((one) => Buffer.from(one?.stateHash ?? []).toString("hex")));
    }
  }

  async destroy(): Promise<void> {
    for (const machine of this.#machines) {
      await machine.kill();
      await machine.destroy();
    }
    await this.network.close();
    await rm(this.folder, { recursive: true });
  }

  #latest(id: number): Machine | undefined {
    return this.#machines.findLast(({ name }) => name === `master-${id}`);
  }
}
