import { type Client, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { AdminService, DriveService } from "@holdfast/proto/drive/v1/drive";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import { freePort, LocalMachine, readMetric, readyLine } from "@holdfast/tests-harness";
import type { Shape } from "./cases.ts";

/** The flags that make Holdfast serve HTTPS with a certificate from its own certificate authority. */
export const httpsFlags = ["--https", "private", "--public-url", "https://files.lan"];

const requestTimeoutMs = 20_000;

/**
 * A cluster that was started in the same way as `npm start` does it. The cluster may be ready, may still be starting,
 * or may have refused to start.
 */
export class RunningCluster extends LocalMachine {
  readonly shape: Shape;
  readonly drive: Client<typeof DriveService>;
  readonly admin: Client<typeof AdminService>;
  readonly overview: Client<typeof OverviewService>;
  /** The administrator's session token. */
  token = "";

  private constructor(dataPath: string, shape: Shape, port: number, flags: readonly string[]) {
    const count = String(shape.masterCount);
    super({ dataPath, port, flags: ["--masters", count, "--chunkservers", count, ...flags] });
    this.shape = shape;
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
    return new RunningCluster(dataPath, shape, await freePort(), flags).start();
  }

  get isReady(): boolean {
    return this.output().includes(readyLine);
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
      const answer = await fetch(`${await this.healthOrigin(name)}/readyz`, { signal }).catch(() => undefined);
      if (answer?.ok !== true) unready.push(name);
    }
    return unready;
  }

  /** Reads a Raft gauge, such as "is_leader", from a master. Returns 0 if the master does not answer. */
  async raftGauge(master: string, gauge: string): Promise<number> {
    return readMetric(`${await this.healthOrigin(master)}/metrics`, `holdfast_raft_${gauge}`);
  }

  /** Returns the first master that claims to be the leader, skipping the master named `ignored`. */
  async leader(ignored = ""): Promise<string | undefined> {
    for (const name of this.#namesOf("master"))
      if (name !== ignored && (await this.raftGauge(name, "is_leader")) === 1) return name;
    return undefined;
  }

  #namesOf(role: "master" | "node"): readonly string[] {
    return Array.from({ length: this.shape.masterCount }, (_, position) => `${role}-${position + 1}`);
  }
}
