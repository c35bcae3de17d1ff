/**
 * Machines that behave like the pods of a StatefulSet. Each has its own network namespace and a DNS name, and gets a new
 * IP address at every start. Its name does not resolve while it is stopped, and its former address drops all packets.
 */
import { randomBytes } from "node:crypto";
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { Cluster, CommandLine, Lan, Machine, type Program, testUserVariables } from "@holdfast/tests-harness";

export const gatewayPort = 8080;
const healthPort = 7390;

export class Pods extends Cluster {
  readonly #lan: Lan;
  /** The addresses that each name has for the other machines. */
  readonly #records: Map<string, string>;

  private constructor(names: readonly string[], lan: Lan, folder: string) {
    const create = (name: string): Machine =>
      new Machine({ name, driver: lan, dataPath: path.join(folder, name), plan: () => this.#plan(name) });
    super(folder, lan, names.map(create));
    this.#lan = lan;
    this.#records = new Map(names.map((name) => [name, lan.addressOf(name)]));
  }

  /** Creates the machines without starting them. All of them are seeds. */
  static async create(names: readonly string[]): Promise<Pods> {
    const pods = new Pods(names, await Lan.create(names), await mkdtemp(path.join(tmpdir(), "holdfast-pods-")));
    await writeFile(pods.#path("secret"), randomBytes(32).toString("hex"));
    await pods.#writeHostsFiles("w");
    return pods;
  }

  addressOf(name: string): string {
    return this.#lan.addressOf(name);
  }

  /** Returns the body of a machine's `/readyz`, which is "ready" or a reason. */
  async readiness(name: string): Promise<string> {
    try {
      const url = `http://${this.addressOf(name)}:${healthPort}/readyz`;
      return (await (await fetch(url, { signal: AbortSignal.timeout(5000) })).text()).trim();
    } catch {
      return "no answer";
    }
  }

  /** Runs `holdfast init`, and throws if it fails. */
  async init(): Promise<void> {
    const { name } = this.machine(1);
    const wrapper = this.#lan.inside(name, this.#withHostsFile(name));
    await new CommandLine(this.folder).ok(["init"], { wrapper, environment: this.#variables(name) });
  }

  /** Sends SIGTERM, waits for the exit, and gives the machine a new address that the others do not know yet. */
  async stop(name: string): Promise<void> {
    await this.machine(name).stop();
    const former = this.addressOf(name);
    await this.#lan.changeAddress(name);
    // Without this entry, the kernel would soon report that nobody has the former address.
    for (const other of this.names.filter((each) => each !== name))
      await this.#lan.runInNetworkOf(other, [
        "ip",
        "neigh",
        "replace",
        former,
        "lladdr",
        "02:00:00:00:00:01",
        "dev",
        "eth0",
      ]);
    await this.#writeHostsFiles();
  }

  /** Changes how the other machines resolve a name. A machine always resolves its own name correctly. */
  async setRecord(name: string, record: "current" | "none"): Promise<void> {
    if (record === "none") this.#records.delete(name);
    else this.#records.set(name, this.addressOf(name));
    await this.#writeHostsFiles();
  }

  #path(name: string): string {
    return path.join(this.folder, name);
  }

  /** Overwrites the files in place and at a fixed length, because they are mounted and may be read at any time. */
  async #writeHostsFiles(flag = "r+"): Promise<void> {
    for (const name of this.names) {
      const records = new Map(this.#records).set(name, this.addressOf(name));
      const lines = [...records].map(([host, address]) => `${address} ${host}\n`).join("");
      await writeFile(this.#path(`${name}.hosts`), `127.0.0.1 localhost\n${lines}`.padEnd(1000, "\n"), { flag });
    }
  }

  /** `ip netns exec` creates a mount namespace, so only the command that follows these words sees the file. */
  #withHostsFile(name: string): readonly string[] {
    return ["sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', this.#path(`${name}.hosts`)];
  }

  #variables(name: string): Record<string, string> {
    return {
      XDG_CONFIG_HOME: this.folder,
      XDG_STATE_HOME: this.#path(`${name}.state`),
      HOLDFAST_SEEDS: this.names.join(","),
      HOLDFAST_JOIN_SECRET_FILE: this.#path("secret"),
      ...testUserVariables,
    };
  }

  #plan(name: string): Program {
    const command = [
      ...[...this.#withHostsFile(name), process.execPath, "packages/supervisor/src/main.ts"],
      ...["--name", name, "--advertise-host", name, "--host", "0.0.0.0", "--data", this.#path(name)],
      ...["--port", String(gatewayPort), "--s3-port", "0", "--health-port", String(healthPort)],
      ...["--stop-delay-seconds", "3", "--stop-grace-seconds", "30"],
    ];
    return { command, environment: this.#variables(name) };
  }
}
