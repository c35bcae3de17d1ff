import path from "node:path";
import { onTestFailed, onTestFinished } from "vitest";
import { CommandLine, type CommandResult, type RunOptions } from "../command-line.ts";
import { clusterBasePort, freePort } from "../free-port.ts";
import { runSupervisor, smallestCluster, type LocalClusterOptions, type StartedSupervisor } from "../local-cluster.ts";
import { LoopDisk, loopDiskMissing, testBackupKey } from "../loop-disk.ts";
import { waitFor } from "../wait-for.ts";

/** Two backup keys that protect nothing but test data. */
export const backupKey = testBackupKey;
export const otherKey = "AGE-SECRET-KEY-1PSRTNLUQJC7NYCZLEHAJML9E0LYK4NZ8GJNYNDCAKQ7DR2R565YSCZLQEL";

export const ready = "Holdfast is ready";
export const locked = "Locked: waiting for another machine or";

const missing = loopDiskMissing();
if (missing !== undefined) process.stdout.write(`skipped: encryption at rest ${missing}\n`);

/** The options of every test that needs a `LoopDisk`. */
export const onLoopDisks = { skip: missing !== undefined, timeout: 900_000 };

/** Creates a disk that is deleted when the test ends. Create it before the processes that use it. */
export async function createDisk(options?: Parameters<typeof LoopDisk.create>[0]): Promise<LoopDisk> {
  const disk = await LoopDisk.create(options);
  onTestFinished(() => disk[Symbol.asyncDispose]());
  return disk;
}

/** Waits until a supervisor has printed a text. Throws if it exits first. */
export function untilPrinted(supervisor: StartedSupervisor, text: string): Promise<void> {
  return waitFor(`"${text}"`, () => {
    if (supervisor.output().includes(text)) return true;
    if (supervisor.child.exitCode === null) return false;
    throw new Error(`The machine exited before it printed "${text}":\n${supervisor.output()}`);
  });
}

/** A cluster of one machine whose data folder is on its own disk. It is killed when the test ends. */
export class SingleMachine {
  readonly disk: LoopDisk;
  readonly dataPath: string;
  readonly origin: string;
  readonly #ports: Readonly<Record<"port" | "basePort", number>>;
  readonly #started: StartedSupervisor[] = [];

  private constructor(disk: LoopDisk, port: number, basePort: number) {
    this.disk = disk;
    this.dataPath = path.join(disk.path, "data");
    this.origin = `http://127.0.0.1:${port}`;
    this.#ports = { port, basePort };
    onTestFailed(() => void process.stdout.write(this.output()));
    onTestFinished(() => this.kill());
  }

  static async create(disk?: LoopDisk): Promise<SingleMachine> {
    return new SingleMachine(disk ?? (await createDisk()), await freePort(), await clusterBasePort());
  }

  /** Starts the machine without waiting for it. */
  start(flags: readonly string[] = [], options: LocalClusterOptions = {}): StartedSupervisor {
    const all = [...smallestCluster, "--base-port", String(this.#ports.basePort), ...flags];
    const supervisor = runSupervisor({ dataPath: this.dataPath, ...options, port: this.#ports.port, flags: all });
    this.#started.push(supervisor);
    return supervisor;
  }

  /** Starts a new, encrypted cluster. Later starts do not have the backup key. */
  async found(flags: readonly string[] = [], options: LocalClusterOptions = {}): Promise<void> {
    await untilPrinted(this.start(["--encrypt", "--unlock-command", `echo ${backupKey}`, ...flags], options), ready);
  }

  /** Returns the output of a start that must fail. */
  async refusal(flags: readonly string[] = [], options: LocalClusterOptions = {}): Promise<string> {
    const supervisor = this.start(flags, options);
    await untilPrinted(supervisor, "Holdfast cannot start");
    await supervisor.exited;
    return supervisor.output();
  }

  /** Runs a command with `--data`. */
  run(words: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    return new CommandLine(path.dirname(this.disk.path)).run([...words, "--data", this.dataPath], options);
  }

  /** The output of all starts, which is what the system's journal would contain. */
  output(): string {
    return this.#started.map((supervisor) => supervisor.output()).join("");
  }

  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    for (const { child } of this.#started) child.kill(signal);
    await Promise.all(this.#started.map(({ exited }) => exited));
  }
}
