import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import {
  freePort,
  type LocalMachine,
  smallestCluster,
  startLocalCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { sourceAccount } from "../../../../packages/cli/src/testing/scripted-nextcloud.ts";

const main = path.resolve(import.meta.dirname, "../../../../packages/cli/src/main.ts");

/** Files by their relative paths, each with its text and its modification time in seconds since 1970. */
export type DatedFiles = Readonly<Record<string, readonly [text: string, second: number]>>;

/** Returns whether one of the programs is missing, and prints a notice if so. */
export function mustSkipPrograms(...programs: readonly string[]): boolean {
  const missing = programs.find((program) => spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0);
  if (missing !== undefined) process.stdout.write(`skipped: ${missing} is not installed (migration)\n`);
  return missing !== undefined;
}

/** A user's shell, in which `holdfast` is signed in to a new cluster. */
export class Workstation {
  readonly cluster: LocalMachine;
  readonly folder: string;
  readonly #children: ChildProcess[] = [];

  private constructor(cluster: LocalMachine, folder: string) {
    this.cluster = cluster;
    this.folder = folder;
  }

  static async start(): Promise<Workstation> {
    const folder = await mkdtemp(path.join(tmpdir(), "holdfast-migration-"));
    await mkdir(path.join(folder, "bin"));
    const script = `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`;
    await writeFile(path.join(folder, "bin/holdfast"), script, { mode: 0o755 });
    const station = new Workstation(await startLocalCluster({ flags: smallestCluster }), folder);
    const login = `holdfast login --server ${station.cluster.origin} --email ${testUser.email} --password-stdin`;
    await station.run(`echo '${testUser.password}' | ${login}`);
    return station;
  }

  async stop(): Promise<void> {
    for (const child of this.#children) child.kill();
    await this.cluster.destroy();
    await rm(this.folder, { recursive: true });
  }

  /** Starts a command line. The source's password is in the variable that `import webdav` reads. */
  spawn(line: string) {
    const env = {
      PATH: `${this.folder}/bin:${process.env["PATH"]}`,
      HOME: this.folder,
      LANG: "C.UTF-8",
      TZ: "UTC",
      HOLDFAST_WEBDAV_PASSWORD: sourceAccount.password,
    };
    const child = spawn("sh", ["-ec", line], { cwd: this.folder, env, stdio: ["ignore", "pipe", "pipe"] });
    this.#children.push(child);
    return child;
  }

  /** Runs a command line, and returns its standard output. Throws if it fails. */
  async run(line: string): Promise<string> {
    const child = this.spawn(line);
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    if (child.exitCode !== 0) throw new Error(`${line} exited with code ${child.exitCode}: ${errors}${output}`);
    return output;
  }

  /** Writes files below a local folder. */
  async write(folder: string, files: DatedFiles): Promise<void> {
    for (const [name, [content, second]] of Object.entries(files)) {
      const file = path.join(this.folder, folder, name);
      await mkdir(path.dirname(file), { recursive: true });
      await writeFile(file, content);
      await utimes(file, second, second);
    }
  }

  /** Downloads a folder of Holdfast, and returns its files. */
  async stored(remote: string): Promise<DatedFiles> {
    const local = await mkdtemp(path.join(this.folder, "download-"));
    await this.run(`holdfast get -r '${remote}/.' ${local}`);
    const files: Record<string, DatedFiles[string]> = {};
    for (const name of await readdir(local, { recursive: true })) {
      const info = await stat(path.join(local, name));
      if (info.isFile())
        files[name] = [await readFile(path.join(local, name), "utf8"), Math.round(info.mtimeMs / 1000)];
    }
    return files;
  }

  /** Serves a local folder with `rclone serve webdav`, and returns its origin. */
  async serveWebdav(folder: string): Promise<string> {
    const address = `127.0.0.1:${await freePort()}`;
    const account = `--user ${sourceAccount.login} --pass "$HOLDFAST_WEBDAV_PASSWORD"`;
    const server = this.spawn(
      `exec rclone serve webdav ${folder} --addr ${address} --dir-cache-time 0 --read-only ${account}`,
    );
    let log = "";
    server.stderr.on("data", (piece: Buffer) => (log += piece.toString()));
    await waitFor("rclone to listen", () => log.includes(address));
    return `http://${address}`;
  }
}
