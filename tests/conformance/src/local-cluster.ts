import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { bulkOptions } from "../../../packages/runtime/src/node/bulk-options.ts";
import { clusterBasePort, freePort } from "./free-port.ts";
import { waitFor } from "./wait-for.ts";

const root = path.resolve(import.meta.dirname, "../../..");

/** The account that is created by `DFS_DEFAULT_USER_*`. */
export const testUser = { email: "ada@example.org", password: "correct horse battery" } as const;

/** Flags that start three roles instead of eight, for tests that are not about Raft or replication. */
export const smallestCluster = ["--masters", "1", "--chunkservers", "1", "--replication", "1"] as const;

/**
 * Flags that give each role its own process and pid file, for tests that kill or pause a role. Separate processes make
 * the cluster twice as expensive to run.
 */
export const separateProcesses = ["--processes"] as const;

/** Flags for tests that wait for a repair or a trim. */
export const withoutWaits = ["--preset", "test"] as const;

export interface LocalClusterOptions {
  /** An existing data directory; default: a new temporary one. */
  readonly dataPath?: string;
  readonly port?: number;
  /** The port for the S3 API. By default, a free port is chosen. */
  readonly s3Port?: number;
  /** Additional flags of `npm start`. */
  readonly flags?: readonly string[];
  /** Starts without an account, to test the setup link. */
  readonly isWithoutUser?: boolean;
  readonly environment?: Readonly<Record<string, string>>;
  /** A command that replaces itself with the supervisor, whose command line is appended to it. */
  readonly wrapper?: readonly string[];
}

/** A cluster that was started like `npm start`, but without the launcher: a killed supervisor is not restarted. */
export interface LocalCluster {
  readonly origin: string;
  readonly port: number;
  /** Such as "http://127.0.0.1:10123". */
  readonly s3Endpoint: string;
  readonly s3Port: number;
  readonly dataPath: string;
  /** The output of the supervisor. */
  output(): string;
  /**
   * Returns the process id of "supervisor" or, with `separateProcesses`, of a role such as "master-1". Returns
   * undefined if there is no such process.
   */
  pid(name: string): Promise<number | undefined>;
  /** Where a master or a node serves `/healthz`, `/readyz` and `/metrics`. */
  healthOrigin(name: string): Promise<string>;
  /** Whether a master or a node answers at `/healthz`. */
  isRunning(name: string): Promise<boolean>;
  /** Sends SIGKILL; returns the process id. */
  kill(name: string): Promise<number>;
  /** Kills the supervisor and all other processes at once. */
  killEverything(): Promise<void>;
  /** Sends SIGTERM to the supervisor; returns its exit code. */
  stop(): Promise<number>;
  /** Stops the cluster and deletes its data directory, unless that existed before. */
  destroy(): Promise<void>;
}

/** Starts a cluster and waits until it is ready. Rejects with the cluster's output if it exits first. */
export async function startLocalCluster(options: LocalClusterOptions = {}): Promise<LocalCluster> {
  const dataPath = options.dataPath ?? (await mkdtemp(path.join(tmpdir(), "holdfast-cluster-")));
  const port = options.port ?? (await freePort());
  const s3Port = options.s3Port ?? (await freePort());
  const environment = { HOLDFAST_BASE_PORT: String(await clusterBasePort()), ...options.environment };
  const started = runSupervisor({ ...options, dataPath, port, s3Port, environment });
  const origin = `http://127.0.0.1:${port}`;
  const { child } = started;
  try {
    await waitFor(
      "the ready line",
      () => {
        if (child.exitCode !== null)
          throw new Error(`the cluster ended with code ${child.exitCode}:\n${started.output()}`);
        return /^Holdfast is ready: .+$/m.test(started.output());
      },
      120_000,
    );
  } catch (error) {
    child.kill("SIGTERM");
    throw new Error(`${String(error)}\n${started.output()}`, { cause: error });
  }
  const pid = (name: string): Promise<number | undefined> => readPid(dataPath, name);
  const stop = async (): Promise<number> => {
    if (child.exitCode === null && child.signalCode === null) child.kill("SIGTERM");
    return started.exited;
  };
  return {
    origin,
    port,
    s3Endpoint: `http://127.0.0.1:${s3Port}`,
    s3Port,
    dataPath,
    output: started.output,
    pid,
    healthOrigin: (name) => readHealthOrigin(dataPath, name),
    isRunning: async (name) =>
      (await fetch(`${await readHealthOrigin(dataPath, name)}/healthz`).catch(() => undefined))?.ok === true,
    async kill(name) {
      const found = await pid(name);
      if (found === undefined) throw new Error(`${name} has no process; a role gets one with separateProcesses`);
      process.kill(found, "SIGKILL");
      return found;
    },
    async killEverything() {
      const names = ["gateway-1", ...[1, 2, 3, 4, 5].flatMap((id) => [`master-${id}`, `node-${id}`])];
      const pids = (await Promise.all(names.map(pid))).filter((found) => found !== undefined);
      child.kill("SIGKILL");
      for (const found of pids) process.kill(found, "SIGKILL");
      await started.exited;
    },
    stop,
    async destroy() {
      await stop();
      if (options.dataPath === undefined) await rm(dataPath, { recursive: true, force: true });
    },
  };
}

/** See `LocalCluster.pid`. */
export async function readPid(dataPath: string, name: string): Promise<number | undefined> {
  const text = await readFile(path.join(dataPath, "run", `${name}.pid`), "utf8").catch(() => "");
  return text.trim() === "" ? undefined : Number(text);
}

/** See `LocalCluster.healthOrigin`. */
export async function readHealthOrigin(dataPath: string, name: string): Promise<string> {
  const ports = JSON.parse(await readFile(path.join(dataPath, "run/ports.json"), "utf8")) as Record<string, number>;
  return `http://127.0.0.1:${ports[`${name}-health`]}`;
}

/** A supervisor process, which may refuse to start. */
export interface StartedSupervisor {
  readonly child: ChildProcess;
  readonly exited: Promise<number>;
  output(): string;
}

/** Starts the supervisor in the same way as the launcher does. The S3 API is off unless `s3Port` is given. */
export function runSupervisor(
  options: LocalClusterOptions & { readonly dataPath: string; readonly port: number },
): StartedSupervisor {
  const account =
    options.isWithoutUser === true
      ? {}
      : { DFS_DEFAULT_USER_EMAIL: testUser.email, DFS_DEFAULT_USER_PASSWORD: testUser.password };
  const s3 = { HOLDFAST_S3_PORT: String(options.s3Port ?? 0) };
  // Turn OCR off, or every test image would take seconds to process on machines that have tesseract.
  const ocr = { HOLDFAST_OCR: "off" };
  const [program, ...wrapped] = [...(options.wrapper ?? []), process.execPath];
  const child = spawn(
    program,
    [
      ...wrapped,
      ...bulkOptions.nodeFlags,
      path.join(root, "packages/supervisor/src/main.ts"),
      ...["--port", String(options.port), "--data", options.dataPath],
      ...(options.flags ?? []),
    ],
    {
      cwd: root,
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...bulkOptions.environment, ...process.env, ...account, ...s3, ...ocr, ...options.environment },
    },
  );
  let output = "";
  const collect = (part: Buffer): void => {
    output += part.toString();
  };
  child.stdout.on("data", collect);
  child.stderr.on("data", collect);
  const exited = new Promise<number>((resolve) => child.once("exit", (code) => resolve(code ?? -1)));
  return { child, exited, output: () => output };
}
