import { randomBytes } from "node:crypto";
import { appendFile, mkdir, mkdtemp, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  clearLeftovers,
  Cluster,
  clusterFolderPrefix,
  type Driver,
  freePorts,
  Lan,
  Machine,
  processDriver,
  readMetric,
  SmallDisk,
  waitFor,
} from "@holdfast/tests-harness";
import { internalErrorsInLog } from "../verify/internal-errors.ts";
import type { CheckedCluster, UnexpectedExit } from "./checked-cluster.ts";
import {
  addressesFileOf,
  clockFileOf,
  type ClusterShape,
  type Endpoint,
  joinSecretFileOf,
  planProcess,
  processNames,
  roleOf,
} from "./cluster-plan.ts";

/** Defaults: 3 masters, 4 chunkservers, 2 gateways and 3 replicas. */
export interface ChaosClusterOptions extends Partial<Omit<ClusterShape, "clusterId" | "basePath">> {
  readonly driver?: "process" | "container";
  /** Processes whose disks can be filled (needs root). */
  readonly smallDisks?: readonly string[];
  readonly smallDiskBytes?: number;
}

const restartDelayMs = 1_000;
/** The test stops waiting for a process after it has exited this many times. */
const hopelessExits = 8;

/** A cluster with one machine for each role, into which a test can inject faults. It restarts roles that crash. */
export class ChaosCluster extends Cluster implements CheckedCluster {
  readonly shape: ClusterShape;
  readonly driver: "process" | "container";
  /** The reasons why this machine cannot simulate network faults or full disks, or undefined if it can. */
  readonly missing: { readonly cut: string | undefined; readonly fullDisk: string | undefined };
  readonly unexpectedExits: UnexpectedExit[] = [];
  readonly #endpointOf: (name: string) => Endpoint;
  /** The processes that should be running. Any other process was stopped on purpose. */
  readonly #wanted = new Set<string>();
  readonly #disks: ReadonlyMap<string, SmallDisk>;
  readonly #fullDisks = new Set<string>();
  #isClosing = false;

  private constructor(
    shape: ClusterShape,
    { kind, driver, endpointOf }: Network,
    disks: ReadonlyMap<string, SmallDisk>,
  ) {
    const machines = processNames(shape).map((name) => {
      const paths = {
        dataPath: path.join(shape.basePath, name),
        logPath: path.join(shape.basePath, "run", `${name}.log`),
      };
      return new Machine({ name, driver, ...paths, plan: () => planProcess(shape, name, endpointOf) });
    });
    super(shape.basePath, driver, machines);
    this.shape = shape;
    this.driver = kind;
    this.#endpointOf = endpointOf;
    this.#disks = disks;
    const fullDisk = disks.size > 0 ? undefined : "needs root to mount small disks";
    this.missing = { cut: driver.cutMissing, fullDisk };
  }

  /** Starts all processes and waits until files can be uploaded. */
  static async start(options: ChaosClusterOptions = {}): Promise<ChaosCluster> {
    await clearLeftovers();
    const basePath = await mkdtemp(clusterFolderPrefix());
    const shape: ClusterShape = {
      masters: 3,
      nodes: 4,
      gateways: 2,
      replication: 3,
      chunkSizeBytes: 1 << 20,
      planted: [],
      ...options,
      clusterId: randomBytes(16).toString("hex"),
      basePath,
    };
    const names = processNames(shape);
    await mkdir(path.join(basePath, "run"));
    await writeFile(joinSecretFileOf(shape), randomBytes(32).toString("hex"), { mode: 0o600 });
    for (const name of names) {
      await writeFile(clockFileOf(shape, name), "0");
      if (roleOf(name) !== "gateway") await mkdir(path.join(basePath, name));
    }
    const disks = new Map<string, SmallDisk>();
    if (process.getuid?.() === 0) {
      for (const name of options.smallDisks ?? [])
        disks.set(name, await SmallDisk.mount(path.join(basePath, name), options.smallDiskBytes ?? 1 << 30));
    }
    const network = await createNetwork(names, options.driver);
    const cluster = new ChaosCluster(shape, network, disks);
    try {
      for (const gateway of cluster.ofRole("gateway")) {
        // The file has its own folder, because the gateway watches that folder for changes.
        const { file, text } = addressesFileOf(shape, gateway, network.endpointOf);
        await mkdir(path.dirname(file));
        await writeFile(file, text);
      }
      await Promise.all(names.map((name) => cluster.startProcess(name)));
      await cluster.waitUntilReady();
    } catch (error) {
      const logs = await Promise.all(
        names.map(async (name) => `${name}: ${(await cluster.logEnd(name, 3)).join("\n")}`),
      );
      await cluster.destroy();
      throw new Error(`the cluster did not start: ${String(error)}\n${logs.join("\n")}`, { cause: error });
    }
    return cluster;
  }

  ofRole(role: "master" | "node" | "gateway"): readonly string[] {
    return this.names.filter((name) => roleOf(name) === role);
  }

  get origins(): readonly string[] {
    return this.ofRole("gateway").map((name) => this.originOf(name));
  }

  originOf(gateway: string): string {
    const { host, port } = this.#endpointOf(gateway);
    return `http://${host}:${port}`;
  }

  /** Returns the local path of a process's data, even if the process runs in a container. */
  dataPath(name: string): string {
    return path.join(this.shape.basePath, name);
  }

  /** Processes whose disk can be filled. */
  get smallDisks(): readonly string[] {
    return [...this.#disks.keys()];
  }

  async waitUntilReady(timeoutMs = 90_000): Promise<void> {
    for (const name of this.ofRole("gateway")) await this.waitForProcess(name, timeoutMs);
  }

  /** Waits until a process reports that it is ready. */
  async waitForProcess(name: string, timeoutMs = 60_000): Promise<void> {
    const url = this.#healthUrl(name, "/readyz");
    const exitsBefore = this.unexpectedExits.length;
    const isReady = (): Promise<boolean> => {
      if (this.unexpectedExits.length - exitsBefore > hopelessExits) throw new Error("processes end again and again");
      return isOk(url);
    };
    await waitFor(`${name} to be ready`, isReady, timeoutMs);
  }

  metricOf(name: string, metric: string): Promise<number> {
    return readMetric(this.#healthUrl(name, "/metrics"), metric);
  }

  #healthUrl(name: string, path: string): string {
    const { host, port, healthPort } = this.#endpointOf(name);
    return `http://${host}:${roleOf(name) === "gateway" ? port : healthPort}${path}`;
  }

  /** Starts a stopped process. From now on it is restarted if it dies. */
  async startProcess(name: string): Promise<void> {
    this.#wanted.add(name);
    const machine = this.machine(name);
    if (machine.state !== "down" || this.#isClosing) return;
    void machine.start().exited.then((code) => this.#ended(name, `exit code ${code}`));
    await machine.started;
    await this.restoreCuts(name);
  }

  /** Sends SIGKILL and waits until the process has ended. It is not restarted. */
  async kill(name: string): Promise<void> {
    this.#wanted.delete(name);
    await this.machine(name).kill();
  }

  /** Sends SIGTERM, and throws unless the process ends within 30 seconds. It is not restarted. */
  async stop(name: string): Promise<void> {
    this.#wanted.delete(name);
    const machine = this.machine(name);
    await Promise.all([machine.stop(), waitFor(`${name} to stop`, () => machine.state === "down", 30_000)]);
  }

  override async killEverything(): Promise<void> {
    this.#wanted.clear();
    await super.killEverything();
  }

  /** Fills the disk of a process until `freeDisk`. */
  async fillDisk(name: string): Promise<void> {
    this.#fullDisks.add(name);
    await this.#disks.get(name)?.fill();
  }

  async freeDisk(name: string): Promise<void> {
    await this.#disks.get(name)?.free();
    this.#fullDisks.delete(name);
  }

  /**
   * Shifts a process's wall clock by `offsetMs`. The offset also applies after restarts, and 0 restores the correct
   * time.
   */
  async setClockOffset(name: string, offsetMs: number): Promise<void> {
    await writeFile(clockFileOf(this.shape, name), String(offsetMs));
    if (this.machine(name).state === "up") await this.machine(name).signal("SIGUSR2");
  }

  /** Ends all faults: all processes run, and network, disks and clocks are normal. */
  async healEverything(): Promise<void> {
    for (const machine of this.machines) await machine.resume();
    await this.healNetwork();
    for (const name of this.#fullDisks) await this.freeDisk(name);
    for (const name of this.names) {
      if ((await readFile(clockFileOf(this.shape, name), "utf8")) !== "0") await this.setClockOffset(name, 0);
      await this.startProcess(name);
    }
  }

  async logEnd(name: string, lines: number): Promise<readonly string[]> {
    return this.machine(name).log().trimEnd().split("\n").slice(-lines);
  }

  async internalErrors(names = this.names): Promise<readonly string[]> {
    return names.flatMap((name) => internalErrorsInLog(name, this.machine(name).log()));
  }

  override async destroy(options: { readonly keepData?: boolean } = {}): Promise<void> {
    this.#isClosing = true;
    await this.killEverything();
    for (const disk of this.#disks.values()) {
      if (options.keepData === true) await disk.keepCopy();
      await disk.unmount();
    }
    await super.destroy(options);
  }

  #ended(name: string, how: string): void {
    if (this.#isClosing || !this.#wanted.has(name)) return;
    this.#restartAfterAccident(name, how).catch((error: unknown) => {
      // The test continues; its final checks notice a missing process.
      process.stderr.write(`${name} could not be started again: ${String(error)}\n`);
    });
  }

  async #restartAfterAccident(name: string, how: string): Promise<void> {
    const wasDiskFull = this.#fullDisks.has(name);
    const lastLines = await this.logEnd(name, 8);
    this.unexpectedExits.push({ name, how, wasDiskFull, lastLines });
    await appendFile(path.join(this.shape.basePath, "run", "exits.log"), `${name} ${how}\n${lastLines.join("\n")}\n`);
    await delay(restartDelayMs);
    if (this.#wanted.has(name)) await this.startProcess(name);
  }
}

interface Network {
  readonly kind: "process" | "container";
  readonly driver: Driver;
  readonly endpointOf: (name: string) => Endpoint;
}

/** Gives each process a container or a network namespace. Without namespaces, the processes share the loopback network. */
async function createNetwork(names: readonly string[], kind: Network["kind"] = "process"): Promise<Network> {
  if (kind === "container" || (await Lan.missing()) === undefined) {
    // The container library takes a second to load.
    const drivers = kind === "container" ? (await import("@holdfast/tests-harness/containers")).ContainerDriver : Lan;
    const driver = await drivers.create(names);
    return { kind, driver, endpointOf: (name) => ({ host: driver.addressOf(name), port: 7000, healthPort: 7001 }) };
  }
  const ports = await freePorts(2 * names.length);
  const endpointOf = (name: string): Endpoint => {
    const [port = 0, healthPort = 0] = ports.slice(2 * names.indexOf(name));
    return { host: processDriver.addressOf(name), port, healthPort };
  };
  return { kind, driver: processDriver, endpointOf };
}

async function isOk(url: string): Promise<boolean> {
  return fetch(url, { signal: AbortSignal.timeout(2_000) }).then(
    (response) => response.ok,
    () => false,
  );
}
