/** Describes a real client that is tested against Holdfast, and the environment in which it runs. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { type EdgeClient, signInAsNewUser } from "@holdfast/tests-harness";

/**
 * A client's checks, keyed by the names under which they appear in the client table. The checks run in order in a
 * single `Workplace`, and a failing check throws.
 */
type Checks = Readonly<Record<string, (workplace: Workplace) => Promise<void>>>;

/** A client that has a row in docs/reference/tested-clients.md. */
export interface Client {
  readonly name: string;
  /** The absolute paths that the client requires. The client is skipped if any of them is missing. */
  readonly needs: readonly string[];
  readonly needsRoot?: boolean;
  /** A command that prints the client's version. The first dotted number in its output is used. */
  readonly versionCommand: readonly [program: string, ...words: string[]];
  /** Whether the client is tested only by `npm run soak -- clients`. */
  readonly isCostly?: boolean;
  /** Runs before the first check. */
  readonly prepare?: (workplace: Workplace) => Promise<void>;
  readonly checks: Checks;
  /** Additional checks that run after the others, only in `npm run soak`. */
  readonly costlyChecks?: Checks;
}

/** Returns all of a client's checks, including the costly ones. */
export function allChecksOf({ checks, costlyChecks }: Client): Checks {
  return { ...checks, ...costlyChecks };
}

/** A running Holdfast. */
export interface Drive {
  /** The URL that users open, without a trailing slash. It may include a path. */
  readonly url: string;
  /** An administrator, who talks to the gateway directly. */
  readonly admin: EdgeClient;
  /** The address that S3 programs use. */
  readonly s3Endpoint?: string;
  /** A PEM file that S3 programs must trust. */
  readonly certificateFile?: string;
}

export interface RunOptions {
  readonly input?: string;
  /** The time after which the program is killed. By default, it is killed just before the test times out. */
  readonly timeoutMs?: number;
  readonly environment?: Readonly<Record<string, string>>;
}

interface RunResult {
  /** The exit code, or null if a signal ended the program. */
  readonly code: number | null;
  /** Standard output and standard error. */
  readonly output: string;
}

const runMsMax = 110_000;

/** A new account with an app password, and an empty folder that programs use as their working and home directory. */
export class Workplace {
  readonly drive: Drive;
  /** The account's own session, which checks use to see what the server has stored. */
  readonly api: EdgeClient;
  readonly appPassword: string;
  readonly folder: string;
  /** The environment variables for all programs that run here. */
  readonly environment: Record<string, string>;
  readonly #endings: (() => unknown)[] = [];

  static async open(drive: Drive): Promise<Workplace> {
    const api = await signInAsNewUser(drive.admin);
    const { password } = await api.security.createAppPassword({ name: "a device" });
    return new Workplace(drive, api, password, await mkdtemp(path.join(tmpdir(), "holdfast-client-")));
  }

  private constructor(drive: Drive, api: EdgeClient, appPassword: string, folder: string) {
    [this.drive, this.api, this.appPassword, this.folder] = [drive, api, appPassword, folder];
    this.environment = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", HOME: folder, LC_ALL: "C.UTF-8", TZ: "UTC" };
    this.atEnd(() => rm(folder, { recursive: true, force: true }));
  }

  /** The WebDAV URL, with a trailing slash. */
  get davUrl(): string {
    return `${this.drive.url}/dav/`;
  }

  /** Starts a program in the background. `close` stops it. */
  start(program: string, words: readonly string[], { environment }: RunOptions = {}): ChildProcessWithoutNullStreams {
    const child = spawn(program, words, { cwd: this.folder, env: { ...this.environment, ...environment } });
    // A program that does not read its input closes it early.
    child.stdin.on("error", () => undefined);
    this.atEnd(() => child.kill("SIGKILL"));
    return child;
  }

  /** Runs a program to completion. */
  attempt(program: string, words: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const child = this.start(program, words, options);
    const limit = setTimeout(() => child.kill("SIGKILL"), options.timeoutMs ?? runMsMax);
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (part) => (output += part));
    child.stdin.end(options.input ?? "");
    return new Promise<RunResult>((resolve, reject) => {
      child.once("error", reject).once("close", (code) => resolve({ code, output }));
    }).finally(() => clearTimeout(limit));
  }

  /** Runs a program like `attempt`, but throws if it fails. Returns its output. */
  async run(program: string, words: readonly string[], options: RunOptions = {}): Promise<string> {
    const { code, output } = await this.attempt(program, words, options);
    if (code !== 0) throw new Error(`${program} ${words.join(" ")} ended with ${code}:\n${output.slice(-4000)}`);
    return output;
  }

  /** Writes a file below the folder. Returns its absolute path. */
  async write(relativePath: string, content: string | Uint8Array): Promise<string> {
    const file = path.join(this.folder, relativePath);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, content);
    return file;
  }

  /** Downloads a file through Holdfast's own API. Returns undefined if the file does not exist. */
  async stored(drivePath: string): Promise<Buffer | undefined> {
    const { origin, token } = this.api;
    const url = `${origin}/api/v1/content?path=${encodeURIComponent(drivePath)}`;
    const response = await fetch(url, { headers: { Authorization: `Bearer ${token}` } });
    const body = Buffer.from(await response.arrayBuffer());
    if (!response.ok && response.status !== 404) throw new Error(`${drivePath} can't be read: ${body.toString()}`);
    return response.ok ? body : undefined;
  }

  /** Returns the id of the item at a path. */
  async idOf(drivePath: string): Promise<bigint> {
    return (await this.api.drive.getEntry({ path: drivePath })).entry?.entryId ?? 0n;
  }

  /** Registers a cleanup action. `close` runs the actions in reverse order. */
  atEnd(ending: () => unknown): void {
    this.#endings.push(ending);
  }

  async close(): Promise<void> {
    for (let ending = this.#endings.pop(); ending !== undefined; ending = this.#endings.pop()) await ending();
  }
}
