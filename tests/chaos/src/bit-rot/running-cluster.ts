import { type Client, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { AdminService, DriveService } from "@holdfast/proto/drive/v1/drive";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import {
  freePort,
  readHealthOrigin,
  readMetric,
  readPid,
  runSupervisor,
  type StartedSupervisor,
} from "@holdfast/tests-conformance";
import type { Shape } from "./cases.ts";

/** The flags that make Holdfast serve HTTPS with a certificate from its own certificate authority. */
export const httpsFlags = ["--https", "private", "--public-url", "https://files.lan"];

const requestTimeoutMs = 20_000;

/**
 * A cluster that was started in the same way as `npm start` does it. The cluster may be ready, may still be starting,
 * or may have refused to start.
 */
export class RunningCluster {
  readonly dataPath: string;
  readonly shape: Shape;
  readonly origin: string;
  readonly drive: Client<typeof DriveService>;
  readonly admin: Client<typeof AdminService>;
  readonly overview: Client<typeof OverviewService>;
  /** The administrator's session token. */
  token = "";
  readonly #supervisor: StartedSupervisor;
  readonly #askToStop = (): void => void this.#supervisor.child.kill("SIGTERM");

  private constructor(dataPath: string, shape: Shape, port: number, flags: readonly string[]) {
    this.dataPath = dataPath;
    this.shape = shape;
    this.origin = `http://127.0.0.1:${port}`;
    const count = String(shape.masterCount);
    this.#supervisor = runSupervisor({
      dataPath,
      port,
      flags: ["--masters", count, "--chunkservers", count, ...flags],
    });
    process.on("exit", this.#askToStop);
    const transport = createConnectTransport({
      baseUrl: this.origin,
      httpVersion: "1.1",
      defaultTimeoutMs: requestTimeoutMs,
      interceptors: [
        (next) => (request) => {
          request.header.set("Authorization", `Bearer ${this.token}`);
          return next(request);
        },
      ],
    });
    this.drive = createClient(DriveService, transport);
    this.admin = createClient(AdminService, transport);
    this.overview = createClient(OverviewService, transport);
  }

  static async start(dataPath: string, shape: Shape, flags: readonly string[]): Promise<RunningCluster> {
    return new RunningCluster(dataPath, shape, await freePort(), flags);
  }

  /** What the supervisor has printed. */
  get output(): string {
    return this.#supervisor.output();
  }

  get isReady(): boolean {
    return /^Holdfast is ready: /m.test(this.output);
  }

  /** Whether the supervisor has exited and all of its output has been received. */
  get hasEnded(): boolean {
    const { exitCode, signalCode, stderr } = this.#supervisor.child;
    return (exitCode !== null || signalCode !== null) && stderr?.readableEnded === true;
  }

  /** A plain HTTP request to the gateway, as the administrator. */
  fetch(address: string, request: RequestInit = {}): Promise<Response> {
    return fetch(`${this.origin}${address}`, {
      ...request,
      headers: { Authorization: `Bearer ${this.token}` },
      signal: AbortSignal.timeout(requestTimeoutMs),
    });
  }

  /** Returns the names of the masters and nodes whose health check does not report them as ready. */
  async unreadyNames(): Promise<readonly string[]> {
    const unready: string[] = [];
    for (const name of [...this.#namesOf("master"), ...this.#namesOf("node")]) {
      const signal = AbortSignal.timeout(requestTimeoutMs);
      const answer = await fetch(`${await readHealthOrigin(this.dataPath, name)}/readyz`, { signal }).catch(
        () => undefined,
      );
      if (answer?.ok !== true) unready.push(name);
    }
    return unready;
  }

  /** Reads a Raft gauge, such as "is_leader", from a master. Returns 0 if the master does not answer. */
  async raftGauge(master: string, gauge: string): Promise<number> {
    return readMetric(`${await readHealthOrigin(this.dataPath, master)}/metrics`, `holdfast_raft_${gauge}`);
  }

  /** Returns the first master that claims to be the leader, skipping the master named `ignored`. */
  async leader(ignored = ""): Promise<string | undefined> {
    for (const name of this.#namesOf("master"))
      if (name !== ignored && (await this.raftGauge(name, "is_leader")) === 1) return name;
    return undefined;
  }

  /**
   * Returns a role's process id. Requires a separate process for each role, and throws if the process is not running.
   */
  async pidOf(name: string): Promise<number> {
    const pid = await readPid(this.dataPath, name);
    if (pid !== undefined) return pid;
    throw new Error(`${name} has no process id yet`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    process.off("exit", this.#askToStop);
    this.#askToStop();
    await this.#supervisor.exited;
  }

  #namesOf(role: "master" | "node"): readonly string[] {
    return Array.from({ length: this.shape.masterCount }, (_, position) => `${role}-${position + 1}`);
  }
}
