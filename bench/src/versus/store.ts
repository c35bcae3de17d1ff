import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { mkdtemp, rm, statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { waitFor } from "@holdfast/tests-conformance";
import type { Connection, Response } from "./connection.ts";

export interface StoredFile {
  readonly path: string;
  /** The path from which the file is downloaded. */
  readonly target: string;
}

/** The parts of a store that timing needs, regardless of its protocol. */
export interface Running {
  readonly name: string;
  /** Describes the store's version, replicas and sync behaviour. */
  readonly description: string;
  readonly origin: string;
  /** Every process of the store is one of these or a descendant of one. */
  readonly pids: readonly number[];
  /** Rejects if the store has not run as described. */
  readonly verify?: () => Promise<void>;
}

/** A running store that serves S3 at its origin. */
export interface S3Service extends Running {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** A running store. Operations that it does not support are omitted. */
export interface Store extends Running {
  /** `folder` is "" or `deepFolder`. */
  upload(connection: Connection, folder: string, name: string, body: readonly Uint8Array[]): Promise<StoredFile>;
  download(connection: Connection, file: StoredFile, isBodyKept?: boolean): Promise<Response>;
  /** Asks for a file by its path. Returns its size. */
  lookUp(connection: Connection, file: StoredFile): Promise<number>;
  readonly createFolder?: (connection: Connection, name: string) => Promise<unknown>;
  /** Lists up to 200 entries of `deepFolder`. Returns how many it got. */
  readonly listPage?: (connection: Connection, offset: number) => Promise<number>;
  /** Uploads a local folder into a folder that exists. */
  readonly putTree?: (localPath: string, name: string) => Promise<unknown>;
}

/** Makes a folder for the stores, which is removed with `cleanup` or when this process is interrupted. */
export async function makeScratchFolder(cleanup: AsyncDisposableStack): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-versus-"));
  cleanup.defer(() => rm(folder, { recursive: true }));
  for (const signal of ["SIGINT", "SIGTERM"])
    process.on(signal, () => {
      // Earlier exit listeners have already stopped the stores.
      process.on("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));
      process.exit(130);
    });
  return folder;
}

/** Rejects unless the disk of the scratch folder has this much room. */
export async function requireRoom(neededBytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(tmpdir());
  if (bavail * bsize < neededBytes)
    throw new Error(`this needs ${neededBytes / 1e9} GB in ${tmpdir()}; TMPDIR chooses another folder`);
}

/** The folder for a store's files, and the cleanup stack that stops the store. */
export interface Place {
  readonly folder: string;
  readonly cleanup: AsyncDisposableStack;
}

/** The folder of the small files that are read. */
export const deepFolder = "/photos/2026/summer";

export const binaryContent = "Content-Type: application/octet-stream\r\n";

export interface Server {
  readonly pid: number;
  /**
   * Waits for a condition. If the server exits or the wait takes minutes, it rejects with the end of the server's
   * output.
   */
  until(what: string, condition: (output: string) => boolean | Promise<boolean>): Promise<void>;
}

/**
 * Starts a program in a new folder. The program's output is written to a file in that folder, so that the benchmark
 * client spends no time reading the output.
 */
export async function startServer(
  { folder, cleanup }: Place,
  [program = "", ...parameters]: readonly string[],
  settings: Readonly<Record<string, string>> = {},
  stopSignal: NodeJS.Signals = "SIGKILL",
): Promise<Server> {
  mkdirSync(folder, { recursive: true });
  const logFile = path.join(folder, "output.log");
  const log = openSync(logFile, "w");
  // Drop the launcher's environment variables, because they refer to this checkout.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(NODE_(OPTIONS|COMPILE)|HOLDFAST_)/.test(name));
  const env = { ...Object.fromEntries(inherited), ...settings };
  const child = spawn(program, parameters, { cwd: folder, env, stdio: ["ignore", log, log] });
  closeSync(log);
  await once(child, "spawn");
  const stop = (): boolean => child.kill(stopSignal);
  process.on("exit", stop);
  cleanup.defer(async () => {
    process.off("exit", stop);
    if (stop()) await once(child, "exit");
  });
  const output = (): string => readFileSync(logFile, "utf8");
  return {
    pid: child.pid ?? 0,
    until: (what, condition) =>
      waitFor(
        what,
        () => {
          if (child.exitCode !== null) throw new Error(`ended with ${child.exitCode} before ${what}`);
          return condition(output());
        },
        240_000,
      ).catch((cause: unknown) => {
        throw new Error(`${program}: ${String(cause)}\n${output().slice(-2000)}`, { cause });
      }),
  };
}
