import { randomBytes } from "node:crypto";
import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { readMetric, waitFor } from "@holdfast/tests-conformance";
import { internalErrorsInLog } from "../verify/internal-errors.ts";
import type { CheckedCluster, UnexpectedExit } from "./checked-cluster.ts";
import type { ClusterDriver } from "./cluster-driver.ts";
import {
  addressesFileOf,
  clockFileOf,
  type ClusterShape,
  joinSecretFileOf,
  planProcess,
  processNames,
  roleOf,
} from "./cluster-plan.ts";
import { ContainerDriver } from "./container-driver.ts";
import { clearLeftovers, clusterFolderPrefix } from "./leftovers.ts";
import { ProcessDriver } from "./process-driver.ts";
import { SmallDisk } from "./small-disk.ts";

/** Defaults: 3 masters, 4 chunkservers, 2 gateways and 3 replicas. */
export interface ChaosClusterOptions extends Partial<Omit<ClusterShape, "clusterId" | "basePath">> {
  readonly driver?: "process" | "container";
  /** Processes whose disks can be filled (needs root). */
  readonly smallDisks?: readonly string[];
  readonly smallDiskBytes?: number;
}

type ProcessState = "down" | "up" | "paused";

const restartDelayMs = 1_000;
/** The test stops waiting for a process after it has exited this many times. */
const hopelessExits = 8;

/** A cluster of real processes into which a test can inject faults. */
export class ChaosCluster implements CheckedCluster {
  readonly shape: ClusterShape;
  readonly names: readonly string[];
  /** The reasons why this machine cannot simulate network faults or full disks, or undefined if it can. */
  readonly missing: { readonly cut: string | undefined; readonly fullDisk: string | undefined };
  readonly unexpectedExits: UnexpectedExit[] = [];
  readonly #driver: ClusterDriver;
  readonly #states = new Map<string, ProcessState>();
  /** The processes that should be running. Any other process was stopped on purpose. */
  readonly #wanted = new Set<string>();
  readonly #disks: ReadonlyMap<string, SmallDisk>;
  readonly #fullDisks = new Set<string>();
  readonly #cuts = new Set<string>();
  #isClosing = false;

  private constructor(shape: ClusterShape, driver: ClusterDriver, disks: ReadonlyMap<string, SmallDisk>) {
    this.shape = shape;
    this.names = processNames(shape);
    this.#driver = driver;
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
    const driver = await (options.driver === "container" ? ContainerDriver.create(names) : ProcessDriver.create(names));
    const cluster = new ChaosCluster(shape, driver, disks);
    try {
      for (const gateway of cluster.ofRole("gateway")) {
        // The file has its own folder, because the gateway watches that folder for changes.
        const { file, text } = addressesFileOf(shape, gateway, (name) => driver.endpoint(name));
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

  get driver(): "process" | "container" {
    return this.#driver.kind;
  }

  ofRole(role: "master" | "node" | "gateway"): readonly string[] {
    return this.names.filter((name) => roleOf(name) === role);
  }

  get origins(): readonly string[] {
    return this.ofRole("gateway").map((name) => this.originOf(name));
  }

  originOf(gateway: string): string {
    const { host, port } = this.#driver.endpoint(gateway);
    return `http://${host}:${port}`;
  }

  /** Returns the local path of a process's data, even if the process runs in a container. */
  dataPath(name: string): string {
    return path.join(this.shape.basePath, name);
  }

  stateOf(name: string): ProcessState {
    return this.#states.get(name) ?? "down";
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
    const { host, port, healthPort } = this.#driver.endpoint(name);
    return `http://${host}:${roleOf(name) === "gateway" ? port : healthPort}${path}`;
  }

  /** Starts a stopped process. From now on it is restarted if it dies. */
  async startProcess(name: string): Promise<void> {
    this.#wanted.add(name);
    if (this.stateOf(name) !== "down" || this.#isClosing) return;
    this.#states.set(name, "up");
    const plan = planProcess(this.shape, name, (other) => this.#driver.endpoint(other));
    await this.#driver.launch(plan, (how) => this.#ended(name, how));
    await this.#applyCuts(name);
  }

  /** Sends SIGKILL and waits until the process has ended. It is not restarted. */
  async kill(name: string): Promise<void> {
    await this.#end(name, "SIGKILL");
  }

  /** Sends SIGTERM and waits until the process has ended. It is not restarted. */
  async stop(name: string): Promise<void> {
    await this.#end(name, "SIGTERM");
  }

  /** Sends SIGKILL to all processes at once. */
  async killEverything(): Promise<void> {
    await Promise.all(this.names.map((name) => this.kill(name)));
  }

  async pause(name: string): Promise<void> {
    if (this.stateOf(name) !== "up") return;
    await this.#driver.signal(name, "SIGSTOP");
    this.#states.set(name, "paused");
  }

  async resume(name: string): Promise<void> {
    if (this.stateOf(name) !== "paused") return;
    await this.#driver.signal(name, "SIGCONT");
    this.#states.set(name, "up");
  }

  /** Drops all packets from one host to another until `healNetwork`. */
  async cut(from: string, to: string): Promise<void> {
    const key = `${from} ${to}`;
    if (this.#cuts.has(key)) return;
    this.#cuts.add(key);
    if (this.stateOf(to) !== "down" || this.driver === "process") await this.#drop(from, to);
  }

  async healNetwork(): Promise<void> {
    const receivers = new Set([...this.#cuts].map((key) => key.split(" ")[1] ?? ""));
    this.#cuts.clear();
    for (const name of receivers) {
      // A stopped container has no network and therefore no rules.
      if (this.stateOf(name) !== "down" || this.driver === "process")
        await this.#driver.inNetworkOf(name, ["iptables", "-w", "-F", "INPUT"]);
    }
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
    if (this.stateOf(name) === "up") await this.#driver.signal(name, "SIGUSR2");
  }

  /** Ends all faults: all processes run, and network, disks and clocks are normal. */
  async healEverything(): Promise<void> {
    for (const name of this.names) await this.resume(name);
    await this.healNetwork();
    for (const name of this.#fullDisks) await this.freeDisk(name);
    for (const name of this.names) {
      if ((await readFile(clockFileOf(this.shape, name), "utf8")) !== "0") await this.setClockOffset(name, 0);
      await this.startProcess(name);
    }
  }

  async logEnd(name: string, lines: number): Promise<readonly string[]> {
    const text = await this.#driver.logOf(name).catch((error: unknown) => String(error));
    return text.trimEnd().split("\n").slice(-lines);
  }

  async internalErrors(names = this.names): Promise<readonly string[]> {
    const found: string[] = [];
    for (const name of names) found.push(...internalErrorsInLog(name, await this.#driver.logOf(name)));
    return found;
  }

  async destroy(options: { readonly keepData?: boolean } = {}): Promise<void> {
    this.#isClosing = true;
    if (options.keepData === true && this.driver === "container") await this.#saveLogs();
    await this.#driver.close();
    for (const disk of this.#disks.values()) {
      if (options.keepData === true) await disk.keepCopy();
      await disk.unmount();
    }
    if (options.keepData !== true) await rm(this.shape.basePath, { recursive: true, force: true });
  }

  async #saveLogs(): Promise<void> {
    for (const name of this.names)
      await writeFile(path.join(this.shape.basePath, "run", `${name}.log`), await this.#driver.logOf(name));
  }

  async #end(name: string, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    this.#wanted.delete(name);
    if (this.stateOf(name) === "down") return;
    if (signal === "SIGTERM") await this.resume(name);
    await this.#driver.signal(name, signal);
    await waitFor(`${name} to be gone after ${signal}`, () => this.stateOf(name) === "down", 30_000);
  }

  #ended(name: string, how: string): void {
    this.#states.set(name, "down");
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

  /**
   * Applies the current network cuts to a process again, because a restarted container has a new network without any
   * firewall rules.
   */
  async #applyCuts(name: string): Promise<void> {
    if (this.driver === "process") return;
    for (const key of this.#cuts) {
      const [from = "", to = ""] = key.split(" ");
      if (to === name) await this.#drop(from, to);
    }
  }

  async #drop(from: string, to: string): Promise<void> {
    const { host } = this.#driver.endpoint(from);
    await this.#driver.inNetworkOf(to, ["iptables", "-w", "-A", "INPUT", "-s", host, "-j", "DROP"]);
  }
}

async function isOk(url: string): Promise<boolean> {
  return fetch(url, { signal: AbortSignal.timeout(2_000) }).then(
    (response) => response.ok,
    () => false,
  );
}
