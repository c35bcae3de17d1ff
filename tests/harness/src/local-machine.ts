import { mkdtemp, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { errorCodeOf } from "@holdfast/base";
import { bulkOptions } from "../../../packages/runtime/src/node/bulk-options.ts";
import { repository, type Program } from "./drivers/driver.ts";
import { clusterBasePort, freePort } from "./free-port.ts";
import { Machine } from "./machine.ts";
import { waitFor } from "./wait-for.ts";

/** The account that is created by `DFS_DEFAULT_USER_*`. */
export const testUser = { email: "ada@example.org", password: "correct horse battery" } as const;
export const testUserVariables = {
  DFS_DEFAULT_USER_EMAIL: testUser.email,
  DFS_DEFAULT_USER_PASSWORD: testUser.password,
};

/** Flags that start three roles instead of eight, for tests that are not about Raft or replication. */
export const smallestCluster = ["--masters", "1", "--chunkservers", "1", "--replication", "1"] as const;

/**
 * Flags that give each role its own process and pid file, for tests that kill or pause a role. Separate processes make
 * the cluster twice as expensive to run.
 */
export const separateProcesses = ["--processes"] as const;

/** Flags for tests that wait for a repair or a trim. */
export const withoutWaits = ["--preset", "test"] as const;

/** The settings of a start. Its flags and variables are added to the machine's, and its other settings replace them. */
export interface StartOptions {
  /** The data folder. The default is a temporary folder, which `destroy` deletes. */
  readonly dataPath?: string;
  /** Additional flags of `npm start`. */
  readonly flags?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Starts without an account, to test the setup link. */
  readonly isWithoutUser?: boolean;
  /** A command that replaces itself with the supervisor, whose command line is appended to it. */
  readonly wrapper?: readonly string[];
  /**
   * Returns the program that starts Holdfast with these flags, such as `npm start`. By default, the supervisor runs
   * without the launcher, so it is not restarted after a crash.
   */
  readonly program?: (flags: readonly string[]) => Program;
  /** A checkout of another version to run instead of this one. */
  readonly checkout?: string;
}

export interface LocalMachineOptions extends StartOptions {
  readonly name?: string;
  /** The loopback address of the gateway. The default is 127.0.0.1. */
  readonly host?: string;
  readonly port?: number;
  /** The port of the S3 API, or 0 to turn it off. */
  readonly s3Port?: number;
  /** How long a start may take. */
  readonly timeoutMs?: number;
}

type CompleteOptions = LocalMachineOptions & {
  readonly dataPath: string;
  readonly port: number;
  readonly isTemporary?: boolean;
};

const roleNames = ["gateway-1", ...[1, 2, 3, 4, 5].flatMap((id) => [`master-${id}`, `node-${id}`])];

/** A machine on the loopback network whose supervisor runs masters, nodes and a gateway, as `npm start` does. */
export class LocalMachine extends Machine<[options?: StartOptions]> {
  readonly origin: string;
  readonly port: number;
  /** Such as "http://127.0.0.1:10123". */
  readonly s3Endpoint: string;
  readonly s3Port: number;
  readonly #isTemporary: boolean;

  /** The S3 API is off unless `s3Port` is given. */
  constructor(options: CompleteOptions) {
    super({ name: "Holdfast", ...options, plan: (start = {}) => planSupervisor(options, start) });
    const { host = "127.0.0.1", port, s3Port = 0 } = options;
    this.port = port;
    this.s3Port = s3Port;
    this.origin = `http://${host}:${port}`;
    this.s3Endpoint = `http://${host}:${s3Port}`;
    this.#isTemporary = options.isTemporary === true;
  }

  /**
   * Returns the process id of "supervisor" or, with `separateProcesses`, of a role such as "master-1". Returns
   * undefined if there is no such process.
   */
  async pidOf(name: string): Promise<number | undefined> {
    const text = await readFile(path.join(this.dataPath, "run", `${name}.pid`), "utf8").catch(() => "");
    return text.trim() === "" ? undefined : Number(text);
  }

  /** Like `pidOf`, but throws if there is no such process. */
  async requirePid(name: string): Promise<number> {
    const pid = await this.pidOf(name);
    if (pid === undefined) throw new Error(`${name} has no process. A role gets one only with separateProcesses.`);
    return pid;
  }

  /** Returns the origin at which a master or a node serves `/healthz`, `/readyz` and `/metrics`. */
  async healthOrigin(name: string): Promise<string> {
    const text = await readFile(path.join(this.dataPath, "run/ports.json"), "utf8");
    return `http://127.0.0.1:${(JSON.parse(text) as Record<string, number>)[`${name}-health`]}`;
  }

  /** Returns whether a master or a node answers at `/healthz`. */
  async isRunning(name: string): Promise<boolean> {
    return (await fetch(`${await this.healthOrigin(name)}/healthz`).catch(() => undefined))?.ok === true;
  }

  /** Waits until the gateway answers at `/readyz`, for example after it has been killed. */
  async untilServing(): Promise<void> {
    const isServing = async (): Promise<boolean> => {
      if (this.state === "down") throw new Error(`${this.name} has exited. Its output was:\n${this.output()}`);
      return (await fetch(`${this.origin}/readyz`).catch(() => undefined))?.ok === true;
    };
    await waitFor("the gateway to be ready", isServing, 120_000);
  }

  /** Sends SIGKILL to one of the processes that `pidOf` knows, and returns its process id. */
  async killRole(name: string): Promise<number> {
    const pid = await this.requirePid(name);
    process.kill(pid, "SIGKILL");
    return pid;
  }

  /** Kills the supervisor and the processes of all roles at the same time. */
  override async kill(): Promise<void> {
    if (this.state === "down") return;
    const pids = await Promise.all(roleNames.map((name) => this.pidOf(name)));
    const killed = super.kill();
    for (const pid of pids)
      try {
        if (pid !== undefined) process.kill(pid, "SIGKILL");
      } catch (error) {
        if (errorCodeOf(error) !== "ESRCH") throw error;
      }
    await killed;
  }

  override async destroy(): Promise<void> {
    await super.destroy();
    if (this.#isTemporary) await this.wipe();
  }
}

function planSupervisor(machine: CompleteOptions, start: StartOptions): Program {
  const { dataPath, port, host, s3Port = 0, wrapper = [], checkout = repository, ...rest } = { ...machine, ...start };
  const flags = ["--port", String(port), "--data", dataPath, ...(machine.flags ?? []), ...(start.flags ?? [])];
  const script = path.join(checkout, "packages/supervisor/src/main.ts");
  const program = rest.program?.(flags) ?? {
    command: [...wrapper, process.execPath, ...bulkOptions.nodeFlags, script, ...flags],
    environment: bulkOptions.environment,
  };
  const environment = {
    // If another program starts the supervisor, the test is not its parent.
    ...(rest.program !== undefined && { HOLDFAST_PARENT_PID: undefined }),
    ...program.environment,
    ...(rest.isWithoutUser !== true && testUserVariables),
    HOLDFAST_HOST: host,
    HOLDFAST_S3_PORT: String(s3Port),
    // Turn OCR off, or every test image would take seconds to process on machines that have tesseract.
    HOLDFAST_OCR: "off",
    ...machine.environment,
    ...start.environment,
  };
  return { folder: checkout, ...program, environment };
}

/** Chooses a temporary data folder and free ports, unless the options name them. */
export async function completeLocalOptions(options: LocalMachineOptions): Promise<CompleteOptions> {
  return {
    ...options,
    dataPath: options.dataPath ?? (await mkdtemp(path.join(tmpdir(), "holdfast-cluster-"))),
    isTemporary: options.dataPath === undefined,
    port: options.port ?? (await freePort()),
    s3Port: options.s3Port ?? (await freePort()),
    environment: { HOLDFAST_BASE_PORT: String(await clusterBasePort()), ...options.environment },
  };
}

/** Creates a machine without starting it. */
export async function prepareLocalMachine(options: LocalMachineOptions = {}): Promise<LocalMachine> {
  return new LocalMachine(await completeLocalOptions(options));
}

/** Starts a whole cluster on one machine, and waits until it is ready. Throws with its output if it does not start. */
export async function startLocalCluster(options: LocalMachineOptions = {}): Promise<LocalMachine> {
  const machine = await prepareLocalMachine(options);
  try {
    await machine.start().untilReady();
    return machine;
  } catch (error) {
    await machine.destroy();
    throw error;
  }
}
