import path from "node:path";
import {
  clusterBasePort,
  CommandLine,
  type CommandResult,
  destroyAfterTest,
  freePort,
  LocalMachine,
  LoopDisk,
  loopDiskMissing,
  type RunOptions,
  smallestCluster,
  type StartOptions,
  testBackupKey,
} from "@holdfast/tests-harness";
import { onTestFinished } from "vitest";

/** Two backup keys that protect nothing but test data. */
export const backupKey = testBackupKey;
export const otherKey = "AGE-SECRET-KEY-1PSRTNLUQJC7NYCZLEHAJML9E0LYK4NZ8GJNYNDCAKQ7DR2R565YSCZLQEL";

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

/** A cluster of one machine whose data folder is on its own disk. It is destroyed when the test ends. */
export class SingleMachine extends LocalMachine {
  readonly disk: LoopDisk;

  private constructor(disk: LoopDisk, port: number, basePort: number) {
    super({
      dataPath: path.join(disk.path, "data"),
      port,
      flags: [...smallestCluster, "--base-port", String(basePort)],
    });
    this.disk = disk;
  }

  static async create(disk?: LoopDisk): Promise<SingleMachine> {
    return destroyAfterTest(new SingleMachine(disk ?? (await createDisk()), await freePort(), await clusterBasePort()));
  }

  /** Starts a new, encrypted cluster. Later starts do not have the backup key. */
  async found(flags: readonly string[] = [], options: StartOptions = {}): Promise<void> {
    await this.start({
      ...options,
      flags: ["--encrypt", "--unlock-command", `echo ${backupKey}`, ...flags],
    }).untilReady();
  }

  /** Returns the output of a start that must fail. */
  async refusal(flags: readonly string[] = [], options: StartOptions = {}): Promise<string> {
    await this.start({ ...options, flags }).untilPrinted("Holdfast cannot start");
    await this.exited;
    return this.output();
  }

  /** Runs a command with `--data`. */
  run(words: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    return new CommandLine(path.dirname(this.disk.path)).run([...words, "--data", this.dataPath], options);
  }
}
