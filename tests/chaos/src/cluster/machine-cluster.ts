import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { Liveness } from "@holdfast/proto/model/v1/model";
import {
  clusterFolderPrefix,
  type LocalMachine,
  readMetric,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { statusOf } from "../leader-of.ts";
import { internalErrorsInDataFolder } from "../verify/internal-errors.ts";
import { EdgeSession } from "../workload/edge-session.ts";
import type { CheckedCluster, UnexpectedExit } from "./checked-cluster.ts";
import { chaosUser, processNames, roleOf } from "./cluster-plan.ts";

const chunkSizeBytes = 1 << 20;
const roleNames = processNames({ masters: 3, nodes: 4, gateways: 1 });
const readyTimeoutMs = 120_000;

/** The default cluster of `npm start`: all roles run in one process, which the launcher restarts. */
export class MachineCluster implements CheckedCluster {
  readonly driver = "machine";
  readonly missing = {};
  readonly shape: CheckedCluster["shape"];
  readonly origins: readonly string[];
  /** An administrator's session. */
  readonly session: EdgeSession;
  readonly #machine: LocalMachine;
  readonly #closing = new AbortController();
  #killCount = 0;

  private constructor(machine: LocalMachine, clusterId: string) {
    this.shape = { basePath: machine.dataPath, clusterId, replication: 3, chunkSizeBytes };
    this.#machine = machine;
    this.origins = [machine.origin];
    const { signal } = this.#closing;
    this.session = new EdgeSession({ origins: this.origins, user: chaosUser, firstGateway: 0, signal });
  }

  /** Waits until files can be uploaded. */
  static async start(): Promise<MachineCluster> {
    const machine = await startLocalCluster({
      dataPath: await mkdtemp(clusterFolderPrefix()),
      s3Port: 0,
      flags: ["--chunk-size-bytes", String(chunkSizeBytes)],
      environment: { DFS_DEFAULT_USER_EMAIL: chaosUser.email, DFS_DEFAULT_USER_PASSWORD: chaosUser.password },
      program: (flags) => ({
        command: [process.execPath, "tools/launch.mjs", "start", ...flags],
        // This makes the launcher behave as it does under npm, so it exits when this process exits.
        environment: { npm_lifecycle_event: "start" },
      }),
    });
    const { clusterId } = JSON.parse(await readFile(path.join(machine.dataPath, "holdfast.json"), "utf8"));
    return new MachineCluster(machine, clusterId);
  }

  /** The unexpected exits, as printed by the launcher and the supervisor. */
  get unexpectedExits(): readonly UnexpectedExit[] {
    const log = this.#machine.log();
    const ends = [...log.matchAll(/^(\S+) (exited \(.*|cannot start.*|did not stop.*)$/gm)];
    const kills = ends
      .filter(([line]) => line.startsWith("Holdfast exited (signal SIGKILL)"))
      .slice(0, this.#killCount);
    return ends
      .filter((end) => !kills.includes(end))
      .map(({ 1: name = "", 2: how = "", index }) => {
        const lastLines = log.slice(0, index).split("\n").slice(-20);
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
    return readMetric(`${await this.#machine.healthOrigin(name)}/metrics`, metric);
  }

  async logEnd(name: string, lines: number): Promise<readonly string[]> {
    return (await readFile(this.dataPath(`run/${name}.log`), "utf8")).trimEnd().split("\n").slice(-lines);
  }

  internalErrors(): Promise<readonly string[]> {
    return internalErrorsInDataFolder(this.shape.basePath);
  }

  /** Sends SIGKILL, and waits until the launcher has started another process, which is not ready yet. */
  async kill(): Promise<void> {
    this.#killCount++;
    const killed = await this.#machine.killRole("supervisor");
    const isReplaced = async () => ![undefined, killed].includes(await this.#machine.pidOf("supervisor"));
    await waitFor("another process", isReplaced, readyTimeoutMs);
  }

  /** Stops the process with SIGSTOP until `until` settles. */
  async pause(until: () => Promise<void>): Promise<void> {
    const pid = await this.#machine.requirePid("supervisor");
    process.kill(pid, "SIGSTOP");
    await until().finally(() => process.kill(pid, "SIGCONT"));
  }

  /** Stops everything with SIGTERM, and starts it again. */
  async restart(): Promise<void> {
    const code = await this.#machine.stop();
    if (code !== 0) throw new Error(`a stop ended with ${code}:\n${this.#machine.output()}`);
    await this.#machine.start().untilReady();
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

  waitUntilReady(): Promise<void> {
    return this.#machine.untilServing();
  }

  async destroy({ keepData = false } = {}): Promise<void> {
    this.#closing.abort();
    await this.#machine.destroy();
    if (keepData) await writeFile(this.dataPath("run/output.log"), this.#machine.log());
    else await this.#machine.wipe();
  }
}
