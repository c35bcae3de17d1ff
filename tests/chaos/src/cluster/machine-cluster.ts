import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { Liveness } from "@holdfast/proto/model/v1/model";
import { clusterBasePort, freePort, readHealthOrigin, readMetric, readPid, waitFor } from "@holdfast/tests-conformance";
import { statusOf } from "../leader-of.ts";
import { internalErrorsInDataFolder } from "../verify/internal-errors.ts";
import { EdgeSession } from "../workload/edge-session.ts";
import type { CheckedCluster, UnexpectedExit } from "./checked-cluster.ts";
import { chaosUser, processNames, roleOf } from "./cluster-plan.ts";
import { clusterFolderPrefix } from "./leftovers.ts";

const launcherScript = path.resolve(import.meta.dirname, "../../../../tools/launch.mjs");
const roleNames = processNames({ masters: 3, nodes: 4, gateways: 1 });
const readyTimeoutMs = 120_000;

/** The default cluster of `npm start`: all roles run in one process, which the launcher restarts. */
export class MachineCluster implements CheckedCluster {
  readonly driver = "machine";
  readonly missing = {};
  readonly shape: { -readonly [Key in keyof CheckedCluster["shape"]]: CheckedCluster["shape"][Key] };
  readonly origins: readonly string[];
  /** An administrator's session. */
  readonly session: EdgeSession;
  readonly #port: number;
  readonly #closing = new AbortController();
  #launcher: ChildProcess | undefined;
  /** The combined output of all starts. */
  #output = "";
  #killCount = 0;

  private constructor(basePath: string, port: number) {
    this.shape = { basePath, clusterId: "", replication: 3, chunkSizeBytes: 1 << 20 };
    this.#port = port;
    this.origins = [`http://127.0.0.1:${port}`];
    const { signal } = this.#closing;
    this.session = new EdgeSession({ origins: this.origins, user: chaosUser, firstGateway: 0, signal });
  }

  /** Waits until files can be uploaded. */
  static async start(): Promise<MachineCluster> {
    const cluster = new MachineCluster(await mkdtemp(clusterFolderPrefix()), await freePort());
    try {
      await cluster.#launch();
      cluster.shape.clusterId = JSON.parse(await readFile(cluster.dataPath("holdfast.json"), "utf8")).clusterId;
      return cluster;
    } catch (error) {
      await cluster.destroy();
      throw error;
    }
  }

  /** The unexpected exits, as printed by the launcher and the supervisor. */
  get unexpectedExits(): readonly UnexpectedExit[] {
    const ends = [...this.#output.matchAll(/^(\S+) (exited \(.*|cannot start.*|did not stop.*)$/gm)];
    const kills = ends
      .filter(([line]) => line.startsWith("Holdfast exited (signal SIGKILL)"))
      .slice(0, this.#killCount);
    return ends
      .filter((end) => !kills.includes(end))
      .map(({ 1: name = "", 2: how = "", index }) => {
        const lastLines = this.#output.slice(0, index).split("\n").slice(-20);
        return { name, how, wasDiskFull: false, lastLines };
      });
  }

  ofRole(role: "master" | "node"): readonly string[] {
    return roleNames.filter((name) => roleOf(name) === role);
  }

  dataPath(name: string): string {
    return path.join(this.shape.basePath, name);
  }

  async metricOf(name: string, metric: string): Promise<number> {
    return readMetric(`${await readHealthOrigin(this.shape.basePath, name)}/metrics`, metric);
  }

  async logEnd(name: string, lines: number): Promise<readonly string[]> {
    return (await readFile(this.dataPath(`run/${name}.log`), "utf8")).trimEnd().split("\n").slice(-lines);
  }

  internalErrors(): Promise<readonly string[]> {
    return internalErrorsInDataFolder(this.shape.basePath);
  }

  /** Sends SIGKILL, and waits until the launcher has started another process, which is not ready yet. */
  async kill(): Promise<void> {
    const killed = await this.#pid();
    this.#killCount++;
    process.kill(killed, "SIGKILL");
    const isReplaced = async () => ![undefined, killed].includes(await readPid(this.shape.basePath, "supervisor"));
    await waitFor("another process", () => this.#isAlive() && isReplaced(), readyTimeoutMs);
  }

  /** Stops the process with SIGSTOP until `until` settles. */
  async pause(until: () => Promise<void>): Promise<void> {
    const pid = await this.#pid();
    process.kill(pid, "SIGSTOP");
    await until().finally(() => process.kill(pid, "SIGCONT"));
  }

  /** Stops everything with SIGTERM, and starts it again. */
  async restart(): Promise<void> {
    const code = await this.#stop();
    if (code !== 0) throw new Error(`a stop ended with ${code}:\n${this.#output}`);
    await this.#launch();
  }

  /** Starts a scrub to find damaged replicas that nobody reads. All other faults have already ended. */
  async healEverything(): Promise<void> {
    const isScrubbing = async (): Promise<boolean> => {
      const { nodes = [] } = (await statusOf(this.session)) ?? {};
      if (nodes.some(({ liveness }) => liveness !== Liveness.LIVE)) return false;
      const answer = await this.session.ask(({ gateway, signal }) => gateway.control.startScrub({}, { signal }));
      return answer.startedCount === this.ofRole("node").length;
    };
    await this.waitUntilReady();
    await waitFor("a scrub on every node", isScrubbing, readyTimeoutMs);
  }

  async waitUntilReady(): Promise<void> {
    const isReady = async () => (await fetch(`${this.origins[0]}/readyz`).catch(() => undefined))?.ok === true;
    await waitFor("the gateway to be ready", () => this.#isAlive() && isReady(), readyTimeoutMs);
  }

  async destroy({ keepData = false } = {}): Promise<void> {
    this.#closing.abort();
    await this.#stop();
    if (keepData) await writeFile(this.dataPath("run/output.log"), this.#output);
    else await rm(this.shape.basePath, { recursive: true, force: true });
  }

  async #launch(): Promise<void> {
    const { basePath, chunkSizeBytes } = this.shape;
    const flags = { data: basePath, port: this.#port, "base-port": await clusterBasePort() };
    const words = Object.entries({ ...flags, "chunk-size-bytes": chunkSizeBytes }).map(
      ([flag, value]) => `--${flag}=${value}`,
    );
    const account = { DFS_DEFAULT_USER_EMAIL: chaosUser.email, DFS_DEFAULT_USER_PASSWORD: chaosUser.password };
    const launcher = spawn(process.execPath, [launcherScript, "start", ...words], {
      stdio: ["ignore", "pipe", "pipe"],
      // Setting `npm_lifecycle_event` makes the launcher behave as it does under npm, so it exits when this process
      // exits.
      env: { ...process.env, ...account, HOLDFAST_S3_PORT: "0", npm_lifecycle_event: "start" },
    });
    this.#launcher = launcher;
    const startsAt = this.#output.length;
    for (const stream of [launcher.stdout, launcher.stderr])
      stream.on("data", (part: Buffer) => (this.#output += part.toString()));
    const isReady = () => this.#isAlive() && this.#output.includes("Holdfast is ready", startsAt);
    await waitFor("the ready line", isReady, readyTimeoutMs);
  }

  /** Returns the launcher's exit code. */
  async #stop(): Promise<number | null | undefined> {
    if (this.#launcher?.kill("SIGTERM") === true) await once(this.#launcher, "exit");
    return this.#launcher?.exitCode;
  }

  /** Throws if the launcher has ended. */
  #isAlive(): true {
    if (this.#launcher?.exitCode === null && this.#launcher.signalCode === null) return true;
    throw new Error(`the launcher has ended:\n${this.#output}`);
  }

  async #pid(): Promise<number> {
    const pid = await readPid(this.shape.basePath, "supervisor");
    if (pid === undefined) throw new Error(`Holdfast does not run:\n${this.#output}`);
    return pid;
  }
}
