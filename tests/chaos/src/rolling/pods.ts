/**
 * Machines that behave like the pods of a StatefulSet. Each has its own network namespace and a DNS name, and gets a new
 * IP address at every start. Its name does not resolve while it is stopped, and its former address drops all packets.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { testUser } from "@holdfast/tests-conformance";
import { Lan } from "../cluster/lan.ts";
import { runCommand } from "../cluster/run-command.ts";

const repository = path.resolve(import.meta.dirname, "../../../..");
export const gatewayPort = 8080;
const healthPort = 7390;

export class Pods {
  readonly names: readonly string[];
  /** Everything that the machines have printed. */
  output = "";
  readonly #lan: Lan;
  readonly #folder: string;
  readonly #addresses: Map<string, string>;
  /** The addresses that each name has for the other machines. */
  readonly #records: Map<string, string>;
  readonly #running = new Map<string, { readonly child: ChildProcess; readonly exited: Promise<unknown> }>();

  private constructor(names: readonly string[], lan: Lan, folder: string) {
    this.names = names;
    this.#lan = lan;
    this.#folder = folder;
    this.#addresses = new Map(names.map((name) => [name, lan.addressOf(name)]));
    this.#records = new Map(this.#addresses);
  }

  /** Creates the machines without starting them. All of them are seeds. */
  static async create(names: readonly string[]): Promise<Pods> {
    const pods = new Pods(names, await Lan.create(names), await mkdtemp(path.join(tmpdir(), "holdfast-pods-")));
    await writeFile(pods.#path("secret"), randomBytes(32).toString("hex"));
    await pods.#writeHostsFiles();
    return pods;
  }

  addressOf(name: string): string {
    return this.#addresses.get(name) ?? "";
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

  start(name: string): void {
    const flags = ["--name", name, "--advertise-host", name, "--host", "0.0.0.0", "--data", this.#path(name)];
    const ports = ["--port", String(gatewayPort), "--s3-port", "0", "--health-port", String(healthPort)];
    const stopping = ["--stop-delay-seconds", "3", "--stop-grace-seconds", "30"];
    const child = this.#spawn(name, ["packages/supervisor/src/main.ts", ...flags, ...ports, ...stopping]);
    this.#running.set(name, { child, exited: once(child, "exit") });
  }

  /** Runs `holdfast init`, and returns its exit code. */
  async init(): Promise<unknown> {
    const [code] = (await once(
      this.#spawn(this.names[0] ?? "", ["packages/cli/src/main.ts", "init"]),
      "exit",
    )) as unknown[];
    return code;
  }

  /** Sends SIGTERM, waits for the exit, and gives the machine a new address that the others do not know yet. */
  async stop(name: string): Promise<void> {
    this.#running.get(name)?.child.kill("SIGTERM");
    await this.#running.get(name)?.exited;
    const former = this.addressOf(name);
    const address = former.replace(/\d+$/, (last) => String(Number(last) + 10));
    await this.#ip(name, "addr", "flush", "dev", "eth0");
    await this.#ip(name, "addr", "add", `${address}/24`, "dev", "eth0");
    // Without this entry, the kernel would soon report that nobody has the former address.
    for (const other of this.names.filter((each) => each !== name))
      await this.#ip(other, "neigh", "replace", former, "lladdr", "02:00:00:00:00:01", "dev", "eth0");
    this.#addresses.set(name, address);
    await this.#writeHostsFiles();
  }

  /** Changes how the other machines resolve a name. A machine always resolves its own name correctly. */
  async setRecord(name: string, record: "current" | "none"): Promise<void> {
    if (record === "none") this.#records.delete(name);
    else this.#records.set(name, this.addressOf(name));
    await this.#writeHostsFiles();
  }

  emptyVolume(name: string): Promise<void> {
    return rm(this.#path(name), { recursive: true });
  }

  async destroy(): Promise<void> {
    for (const { child } of this.#running.values()) child.kill("SIGKILL");
    await Promise.all([...this.#running.values()].map(({ exited }) => exited));
    await this.#lan.destroy();
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }

  #path(name: string): string {
    return path.join(this.#folder, name);
  }

  #ip(name: string, ...words: readonly string[]): Promise<string> {
    return runCommand(this.#lan.inside(name, ["ip", ...words]));
  }

  /** Overwrites the files in place and at a fixed length, because they are mounted and may be read at any time. */
  async #writeHostsFiles(): Promise<void> {
    for (const name of this.names) {
      const records = new Map(this.#records).set(name, this.addressOf(name));
      const lines = [...records].map(([host, address]) => `${address} ${host}\n`).join("");
      const flag = this.#running.size === 0 ? "w" : "r+";
      await writeFile(this.#path(`${name}.hosts`), `127.0.0.1 localhost\n${lines}`.padEnd(1000, "\n"), { flag });
    }
  }

  #spawn(name: string, words: readonly string[]): ChildProcess {
    // `ip netns exec` creates a mount namespace, so only this process sees the file.
    const withHosts = ["sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', this.#path(`${name}.hosts`)];
    const [program = "", ...parameters] = this.#lan.inside(name, [...withHosts, process.execPath, ...words]);
    const env = {
      ...process.env,
      XDG_CONFIG_HOME: this.#folder,
      XDG_STATE_HOME: this.#path(`${name}.state`),
      HOLDFAST_PARENT_PID: String(process.pid),
      HOLDFAST_SEEDS: this.names.join(","),
      HOLDFAST_JOIN_SECRET_FILE: this.#path("secret"),
      DFS_DEFAULT_USER_EMAIL: testUser.email,
      DFS_DEFAULT_USER_PASSWORD: testUser.password,
    };
    const child = spawn(program, parameters, { cwd: repository, env, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (part: Buffer) => (this.output += `${new Date().toISOString()} ${name}: ${part.toString()}`));
    return child;
  }
}
