import { randomBytes } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { OverviewService, type GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { onTestFailed, onTestFinished } from "vitest";
import { CommandLine, type CommandResult } from "./command-line.ts";
import type { EdgeClient } from "./edge-client.ts";
import { clusterBasePort, freePorts } from "./free-port.ts";
import { runSupervisor, type StartedSupervisor } from "./local-cluster.ts";
import { waitFor } from "./wait-for.ts";

/** Each machine gets its own range of ports, because all of them share 127.0.0.1 for their health ports. */
const portsPerMachine = 12;

/** Real supervisors with the same seeds. Machine N is called mN, and has the address 127.0.0.(N + 1). */
export interface SeededMachines {
  readonly folder: string;
  readonly secretFile: string;
  readonly commandLine: CommandLine;
  dataPath(number: number): string;
  origin(number: number): string;
  /** Starts a machine without waiting for it. `settings` adds to or overrides its environment variables. */
  start(number: number, settings?: Readonly<Record<string, string>>): StartedSupervisor;
  /** Waits until the machine that was started last with this number prints the text. */
  untilPrinted(number: number, text: string): Promise<void>;
  kill(number: number): Promise<void>;
  init(...words: readonly string[]): Promise<CommandResult>;
}

/** Prepares machines, of which the first `seedCount` are the seeds. They are killed when the test ends. */
export async function prepareSeededMachines(seedCount: number): Promise<SeededMachines> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-seeds-"));
  const secretFile = path.join(folder, "secret");
  await writeFile(secretFile, `${randomBytes(32).toString("hex")}\n`);
  const [port = 0, seedPort] = await freePorts(2);
  const basePort = await clusterBasePort();
  const hostOf = (number: number): string => `127.0.0.${number + 1}`;
  const seeds = Array.from({ length: seedCount }, (_, at) => `${hostOf(at + 1)}:${seedPort}`).join(",");
  const shared = { HOLDFAST_SEEDS: seeds, HOLDFAST_JOIN_SECRET_FILE: secretFile };
  const started: (readonly [number, StartedSupervisor])[] = [];
  const latest = (number: number) => started.findLast(([each]) => each === number)?.[1];
  const commandLine = new CommandLine(folder);
  const dataPath = (number: number): string => path.join(folder, `m${number}`);
  onTestFailed(() => started.forEach(([number, each]) => process.stdout.write(`--- m${number}\n${each.output()}`)));
  onTestFinished(async () => {
    for (const [, { child }] of started) child.kill("SIGKILL");
    await Promise.all(started.map(([, { exited }]) => exited));
    await rm(folder, { recursive: true, force: true });
  });
  return {
    folder,
    secretFile,
    commandLine,
    dataPath,
    origin: (number) => `http://${hostOf(number)}:${port}`,
    start(number, settings = {}) {
      const own = {
        HOLDFAST_NAME: `m${number}`,
        HOLDFAST_HOST: hostOf(number),
        // The overview does not count a gateway whose URL is on the loopback network.
        HOLDFAST_PUBLIC_URL: `http://m${number}.example.org:${port}`,
        HOLDFAST_ADVERTISE_HOST: hostOf(number),
        HOLDFAST_BASE_PORT: String(basePort + number * portsPerMachine),
        HOLDFAST_DATA: dataPath(number),
      };
      const environment = { ...shared, ...own, ...settings };
      const supervisor = runSupervisor({ dataPath: environment.HOLDFAST_DATA, port, environment });
      started.push([number, supervisor]);
      return supervisor;
    },
    untilPrinted: (number, text) =>
      waitFor(
        `"${text}" from m${number}`,
        () => {
          const supervisor = latest(number);
          if (supervisor?.output().includes(text) === true) return true;
          if (supervisor?.child.exitCode === null) return false;
          throw new Error(`m${number} exited before it printed "${text}"`);
        },
        180_000,
      ),
    async kill(number) {
      latest(number)?.child.kill("SIGKILL");
      await latest(number)?.exited;
    },
    init: (...words) => commandLine.run(["init", ...words], { environment: shared }),
  };
}

/** Waits until the Admin overview meets a condition. Calls fail while a gateway starts or during an election. */
export async function untilShown(
  { origin, token }: Pick<EdgeClient, "origin" | "token">,
  what: string,
  condition: (overview: GetOverviewResponse) => boolean,
): Promise<GetOverviewResponse> {
  const client = createClient(OverviewService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
  const options = { headers: { Authorization: `Bearer ${token}` } };
  let overview: GetOverviewResponse | undefined;
  const isMet = async (): Promise<boolean> => {
    overview = await client.getOverview({ withStatus: true }, options).catch(() => undefined);
    return overview !== undefined && condition(overview);
  };
  await waitFor(what, isMet, 180_000).catch((cause: unknown) => {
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
