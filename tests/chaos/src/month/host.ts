import { spawn, type ChildProcess } from "node:child_process";
import { readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { testUser, waitFor } from "@holdfast/tests-conformance";
import type { Lan } from "../cluster/lan.ts";
import { hasCommand, runCommand } from "../cluster/run-command.ts";
import type { SmallDisk } from "../cluster/small-disk.ts";

export const repository = path.resolve(import.meta.dirname, "../../../..");

/**
 * The time limit for a command. It catches commands that wrongly keep running, such as a start that should have been
 * refused.
 */
const lineMsMax = 300_000;

interface Started {
  readonly child: ChildProcess;
  readonly exited: Promise<number>;
  stdout: string;
  output: string;
}

/** A simulated computer with its own network and disk, on which the test runs commands. */
export class Host {
  readonly name: string;
  readonly disk: SmallDisk;
  address: string;
  /** The version of Holdfast that is installed. */
  checkout = repository;
  environment: Readonly<Record<string, string>> = {};
  readonly #lan: Lan;
  #server: Started | undefined;

  constructor(name: string, lan: Lan, disk: SmallDisk) {
    this.name = name;
    this.disk = disk;
    this.address = lan.addressOf(name);
    this.#lan = lan;
  }

  /** What Holdfast has printed since its last start. */
  get output(): string {
    return this.#server?.output ?? "";
  }

  path(name: string): string {
    return path.join(this.disk.path, name);
  }

  /** Runs a command and waits for it to exit. Throws unless its exit code is `code`. */
  async run(line: string, code = 0): Promise<Pick<Started, "stdout" | "output">> {
    const started = this.#type(line);
    const limit = setTimeout(() => started.child.kill("SIGTERM"), lineMsMax);
    const ended = await started.exited.finally(() => clearTimeout(limit));
    if (ended !== code) throw new Error(`${this.name}: ${line} ended with ${ended}:\n${started.output}`);
    return started;
  }

  /** Switches the host on, runs a command that starts Holdfast, and waits until the output contains `words`. */
  async start(line: string, words = "Holdfast is ready"): Promise<void> {
    await this.#ip("link", "set", "eth0", "up");
    const server = (this.#server = this.#type(line));
    await waitFor(
      `${this.name} to say "${words}"`,
      () => {
        if (server.child.exitCode !== null) throw new Error(`${this.name}: ${line} ended:\n${server.output}`);
        return server.output.includes(words);
      },
      120_000,
    );
  }

  async stop(): Promise<void> {
    this.#server?.child.kill("SIGTERM");
    await this.#server?.exited;
  }

  /** Simulates a power cut. The network is disconnected first, so that other hosts do not see connections close. */
  async cutPower(): Promise<void> {
    await this.#ip("link", "set", "eth0", "down");
    for (let pids = await this.#lan.pidsOn(this.name); pids.length > 0; pids = await this.#lan.pidsOn(this.name))
      await hasCommand(["sh", "-c", `kill -9 ${pids.join(" ")}`]);
    await this.#server?.exited;
  }

  /** Deletes the files and folders in the data folder that match `pattern`. */
  async lose(pattern: RegExp): Promise<void> {
    for (const name of await readdir(this.path("data")))
      if (pattern.test(name)) await rm(this.path(`data/${name}`), { recursive: true });
  }

  /** Returns the metrics that the host's masters and nodes serve on loopback. */
  async readInnerMetrics(): Promise<readonly string[]> {
    const ports = JSON.parse(await readFile(this.path("data/run/ports.json"), "utf8")) as Record<string, number>;
    const names = (await readdir(this.path("data"))).filter((name) => /^(master|node)-\d+$/.test(name));
    const read = (name: string) =>
      runCommand(
        this.#lan.inside(this.name, ["curl", "-fsS", "--noproxy", "*", `127.0.0.1:${ports[`${name}-health`]}/metrics`]),
      );
    return Promise.all(names.map(read));
  }

  async takeNewAddress(): Promise<void> {
    this.address = this.address.replace(/\d+$/, (last) => String(Number(last) + 10));
    await this.#ip("addr", "flush", "dev", "eth0");
    await this.#ip("addr", "add", `${this.address}/24`, "dev", "eth0");
  }

  #ip(...words: readonly string[]): Promise<string> {
    return runCommand(this.#lan.inside(this.name, ["ip", ...words]));
  }

  /** Starts a command without the launcher, because all hosts share one checkout. */
  #type(line: string): Started {
    const script = path.join(this.checkout, "packages/cli/src/main.ts");
    const typed = line.replace(/^holdfast /, "").replace(/ +# .*/, "");
    const words = Array.from(typed.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word);
    const [program = "", ...parameters] = this.#lan.inside(this.name, [process.execPath, script, ...words]);
    const cwd = this.disk.path;
    const own = { XDG_CONFIG_HOME: cwd, HOLDFAST_CALLER_DIRECTORY: cwd, HOLDFAST_PARENT_PID: String(process.pid) };
    const child = spawn(program, parameters, { cwd, env: { ...process.env, ...own, ...this.environment } });
    const exited = new Promise<number>((resolve) => child.once("close", (code) => resolve(code ?? -1)));
    const started = { child, exited, stdout: "", output: "" };
    child.stdout.on("data", (part: Buffer) => (started.stdout += part.toString()));
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (part: Buffer) => (started.output += part.toString()));
    child.stdin.on("error", () => undefined).end(testUser.password);
    return started;
  }
}
