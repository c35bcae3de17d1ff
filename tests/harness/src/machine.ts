import { randomUUID } from "node:crypto";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Driver, Launch, Program } from "./drivers/driver.ts";
import { processDriver } from "./drivers/process-driver.ts";
import { waitFor } from "./wait-for.ts";

/** The beginning of the line that Holdfast prints once users can sign in and upload files. */
export const readyLine = "Holdfast is ready";

/** `Options` are the arguments of `Machine.start`. */
export interface MachineSettings<Options extends readonly unknown[]> {
  readonly name: string;
  /** The folder that `wipe` deletes. */
  readonly dataPath: string;
  /** Returns the program to run. It is called for every start. */
  readonly plan: (...options: Options) => Program;
  /** The default is `processDriver`. */
  readonly driver?: Driver;
  /** The file that receives the program's output. The default is a temporary file, which `destroy` deletes. */
  readonly logPath?: string;
  /** How long `untilPrinted` waits. The default is three minutes. */
  readonly timeoutMs?: number;
}

/** A machine that runs one program, which a test can start, stop, kill and pause any number of times. */
export class Machine<Options extends readonly unknown[] = []> implements AsyncDisposable {
  readonly name: string;
  readonly dataPath: string;
  readonly #settings: MachineSettings<Options>;
  readonly #logPath: string;
  #state: "down" | "up" | "paused" = "down";
  #launch: Launch | undefined;
  /** The position in the log at which the latest start began. */
  #logOffsetBytes = 0;
  /** The content of the log while it has no file, which is before the first start and after `destroy`. */
  #savedLog: Buffer | undefined = Buffer.alloc(0);

  constructor(settings: MachineSettings<Options>) {
    this.name = settings.name;
    this.dataPath = settings.dataPath;
    this.#settings = settings;
    this.#logPath = settings.logPath ?? path.join(tmpdir(), `holdfast-machine-${randomUUID()}.log`);
  }

  get state(): "down" | "up" | "paused" {
    return this.#state;
  }

  /** The process id of the latest start. Throws for a container. */
  get pid(): number {
    const { pid } = this.#latest;
    if (pid === undefined) throw new Error(`${this.name} has no process id.`);
    return pid;
  }

  /** See `Launch.started`. */
  get started(): Promise<unknown> {
    return this.#latest.started;
  }

  /** The exit code of the latest start. See `Launch.exited`. */
  get exited(): Promise<number> {
    return this.#latest.exited;
  }

  /** Starts the program without waiting for it. Throws if it is already running. */
  start(...options: Options): this {
    if (this.#state !== "down") throw new Error(`${this.name} is already running.`);
    const { driver = processDriver, plan } = this.#settings;
    // The output can contain setup links, so other users must not be able to read it.
    if (this.#savedLog !== undefined) writeFileSync(this.#logPath, this.#savedLog, { mode: 0o600 });
    this.#savedLog = undefined;
    this.#logOffsetBytes = statSync(this.#logPath).size;
    const launch = driver.launch(this.name, plan(...options), this.#logPath);
    this.#state = "up";
    this.#launch = { ...launch, exited: launch.exited.finally(() => (this.#state = "down")) };
    return this;
  }

  /** Returns what the program has printed since its latest start. */
  output(): string {
    return this.#readLog().toString("utf8", this.#logOffsetBytes);
  }

  /** Returns the output of all starts. */
  log(): string {
    return this.#readLog().toString();
  }

  /** Waits until the latest start has printed all these texts. Throws with its output if it exits or takes too long. */
  async untilPrinted(...texts: readonly string[]): Promise<void> {
    const wanted = texts.map((text) => `"${text}"`).join(" and ");
    const hasPrinted = (): boolean => {
      const output = this.output();
      if (texts.every((text) => output.includes(text))) return true;
      if (this.#state === "down") throw new Error(`${this.name} exited before it printed ${wanted}`);
      return false;
    };
    await waitFor(`${wanted} from ${this.name}`, hasPrinted, this.#settings.timeoutMs ?? 180_000).catch(
      (cause: Error) => Promise.reject(new Error(`${cause.message}. Its output was:\n${this.output()}`, { cause })),
    );
  }

  /** Waits until the latest start has printed the ready line. */
  untilReady(): Promise<void> {
    return this.untilPrinted(readyLine);
  }

  /** Sends a signal to the program if it is running. */
  async signal(signal: NodeJS.Signals): Promise<void> {
    if (this.#state !== "down") await this.#latest.signal(signal);
  }

  /** Stops the program with SIGTERM. Returns its exit code, or undefined if it has never been started. */
  async stop(): Promise<number | undefined> {
    await this.resume();
    await this.signal("SIGTERM");
    return this.#launch?.exited;
  }

  /** Kills the program with SIGKILL, and waits until it has exited. */
  async kill(): Promise<void> {
    await this.signal("SIGKILL");
    await this.#launch?.exited;
  }

  /** Freezes the program until `resume`. */
  async pause(): Promise<void> {
    if (this.#state === "up") await this.signal("SIGSTOP");
    // The program may have exited in the meantime.
    if (this.#state === "up") this.#state = "paused";
  }

  async resume(): Promise<void> {
    if (this.#state === "paused") await this.signal("SIGCONT");
    if (this.#state === "paused") this.#state = "up";
  }

  /** Kills the program and deletes its data, as if the machine had lost its disk. */
  async wipe(): Promise<void> {
    await this.kill();
    await rm(this.dataPath, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Stops the program and deletes its temporary files. Its output can still be read afterwards. */
  async destroy(): Promise<void> {
    await this.stop();
    this.#savedLog = this.#readLog();
    if (this.#settings.logPath === undefined) await rm(this.#logPath, { force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.destroy();
  }

  get #latest(): Launch {
    if (this.#launch === undefined) throw new Error(`${this.name} has not been started.`);
    return this.#launch;
  }

  #readLog(): Buffer {
    return this.#savedLog ?? readFileSync(this.#logPath);
  }
}
