import { randomBytes } from "node:crypto";
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { OverviewService, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { Cluster } from "./cluster.ts";
import { CommandLine, type CommandResult } from "./command-line.ts";
import { processDriver } from "./drivers/process-driver.ts";
import type { EdgeClient } from "./edge-client.ts";
import { clusterBasePort, freePorts } from "./free-port.ts";
import { LocalMachine } from "./local-machine.ts";
import { destroyAfterTest } from "./test-lifetime.ts";
import { waitFor } from "./wait-for.ts";

/** Each machine gets its own range of ports, because all of them share 127.0.0.1 for their health ports. */
const portsPerMachine = 12;
const machineNumbers = [1, 2, 3, 4, 5];

const hostOf = (number: number): string => `127.0.0.${number + 1}`;

/** Five machines with the same seeds. Machine N is called mN, and has the address 127.0.0.(N + 1). */
export class SeededCluster extends Cluster<LocalMachine> {
  readonly secretFile: string;
  readonly commandLine: CommandLine;
  readonly #seedVariables: Record<string, string>;

  private constructor(folder: string, seeds: readonly string[], port: number, basePort: number) {
    const secretFile = path.join(folder, "secret");
    const seedVariables = { HOLDFAST_SEEDS: seeds.join(), HOLDFAST_JOIN_SECRET_FILE: secretFile };
    const machines = machineNumbers.map((number) => {
      const [name, host] = [`m${number}`, hostOf(number)];
      const environment = {
        ...seedVariables,
        HOLDFAST_NAME: name,
        // The overview does not count a gateway whose URL is on the loopback network.
        HOLDFAST_PUBLIC_URL: `http://${name}.example.org:${port}`,
        HOLDFAST_ADVERTISE_HOST: host,
        HOLDFAST_BASE_PORT: String(basePort + number * portsPerMachine),
      };
      return new LocalMachine({ name, host, port, environment, dataPath: path.join(folder, name) });
    });
    super(folder, processDriver, machines);
    this.secretFile = secretFile;
    this.commandLine = new CommandLine(folder);
    this.#seedVariables = seedVariables;
  }

  /** Creates the machines for the current test, without starting them. The first `seedCount` machines are the seeds. */
  static async prepare(seedCount: number): Promise<SeededCluster> {
    const folder = await mkdtemp(path.join(tmpdir(), "holdfast-seeds-"));
    const [port = 0, seedPort] = await freePorts(2);
    const seeds = machineNumbers.slice(0, seedCount).map((number) => `${hostOf(number)}:${seedPort}`);
    const cluster = destroyAfterTest(new SeededCluster(folder, seeds, port, await clusterBasePort()));
    await writeFile(cluster.secretFile, `${randomBytes(32).toString("hex")}\n`);
    return cluster;
  }

  /** Runs `holdfast init`. */
  init(...words: readonly string[]): Promise<CommandResult> {
    return this.commandLine.run(["init", ...words], { environment: this.#seedVariables });
  }
}

/** Waits until the Admin overview meets a condition. Calls fail while a gateway starts or during an election. */
export async function untilShown(
  { origin, token }: Pick<EdgeClient, "origin" | "token">,
  what: string,
  condition: (overview: GetOverviewResponse) => boolean,
  timeoutMs = 180_000,
): Promise<GetOverviewResponse> {
  const client = createClient(OverviewService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
  const options = { headers: { Authorization: `Bearer ${token}` } };
  let overview: GetOverviewResponse | undefined;
  const isMet = async (): Promise<boolean> => {
    overview = await client.getOverview({ withStatus: true }, options).catch(() => undefined);
    return overview !== undefined && condition(overview);
  };
  await waitFor(what, isMet, timeoutMs).catch((cause: unknown) => {
    const shown = JSON.stringify(overview, (_key, value: unknown) => (typeof value === "bigint" ? `${value}` : value));
    throw new Error(`The overview never showed ${what}. It last showed ${shown}`, { cause });
  });
  return overview as GetOverviewResponse;
}

/** Whether exactly these machines and their nodes are online, with three masters, and no replica is missing. */
export function isHealthy(names: readonly string[], { machines, status }: GetOverviewResponse): boolean {
  const hasNames = (rows: readonly { readonly name: string }[] = []): boolean =>
    rows
      .map(({ name }) => name)
      .sort()
      .join() === names.join();
  const voterCount = machines.filter(({ masterRole }) => ["leader", "master"].includes(masterRole)).length;
  return (
    hasNames(machines) &&
    hasNames(status?.nodes) &&
    machines.every(({ liveness }) => liveness === "live") &&
    voterCount === 3 &&
    status?.masters.length === 3 &&
    status.chunks?.healthy === status.chunks?.total
  );
}

/** Whether the cluster is healthy with exactly these machines, and would survive the loss of any one of them. */
export function isComplete(names: readonly string[], overview: GetOverviewResponse): boolean {
  return isHealthy(names, overview) && overview.tolerance?.canLoseAny === true;
}
