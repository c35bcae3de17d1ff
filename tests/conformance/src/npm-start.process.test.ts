import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { signIn } from "./edge-client.ts";
import { freePort } from "./free-port.ts";
import { separateProcesses, smallestCluster, testUser } from "./local-cluster.ts";
import { waitFor } from "./wait-for.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const { email, password } = testUser;

/** Runs `npm start` with the smallest cluster. */
class NpmStart {
  readonly child: ChildProcess;
  readonly exited: Promise<number | null>;
  readonly dataPath: string;
  output = "";

  private constructor(child: ChildProcess, dataPath: string) {
    this.child = child;
    this.dataPath = dataPath;
    this.exited = new Promise((resolve) => child.once("exit", resolve));
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (part: Buffer) => (this.output += part.toString()));
  }

  /** Waits until the cluster is ready. `command` can change the command line of `npm start`. */
  static async create(command = (words: readonly string[]): readonly string[] => words): Promise<NpmStart> {
    const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-npm-"));
    const words = ["npm", "start", "--", "--port", String(await freePort()), "--data", dataPath, ...smallestCluster];
    const [program = "", ...parameters] = command(words);
    const child = spawn(program, parameters, {
      cwd: root,
      stdio: ["ignore", "pipe", "pipe"],
      // A separate process group, as a shell creates for each command.
      detached: true,
      env: {
        ...process.env,
        HOLDFAST_S3_PORT: "0",
        DFS_DEFAULT_USER_EMAIL: email,
        DFS_DEFAULT_USER_PASSWORD: password,
      },
    });
    const started = new NpmStart(child, dataPath);
    cleanups.push(() => started.#cleanUp());
    await waitFor(
      "the ready line",
      () => {
        if (child.exitCode !== null) throw new Error(`it ended with code ${child.exitCode}:\n${started.output}`);
        return started.output.includes("Holdfast is ready: ");
      },
      120_000,
    );
    return started;
  }

  /**
   * All processes with the data directory in their command line: npm, the launcher, the supervisor and its children.
   */
  async processes(): Promise<readonly number[]> {
    const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name)).map(Number);
    const lines = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")));
    return pids.filter((_, index) => lines[index]?.includes(this.dataPath));
  }

  /** The origin from each "ready" line in the output. */
  get origins(): readonly string[] {
    return this.output.match(/(?<=^Holdfast is ready: )\S+/gm) ?? [];
  }

  async allEnd(): Promise<void> {
    await waitFor("every process to end", async () => (await this.processes()).length === 0, 60_000);
  }

  async pid(name: string): Promise<number> {
    return Number(await readFile(path.join(this.dataPath, "run", `${name}.pid`), "utf8"));
  }

  async #cleanUp(): Promise<void> {
    for (const pid of await this.processes()) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // The processes may have ended meanwhile.
      }
    }
    await this.allEnd();
    await rm(this.dataPath, { recursive: true });
  }
}

const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const hasProc = process.platform === "linux";
if (!hasProc) console.log("skipped: how npm start ends (needs /proc)");

describe.skipIf(!hasProc)("npm start", () => {
  it("stops cleanly, with npm exiting last, when only npm is signalled (kill, a container, KillMode=process)", async () => {
    const start = await NpmStart.create();
    // npm, the launcher and the supervisor with all roles.
    expect((await start.processes()).length).toBeLessThanOrEqual(3);
    start.child.kill("SIGTERM");
    expect(await start.exited).toBe(0);
    expect(await start.processes()).toEqual([]);
    expect(start.output).toContain("Stopped. All data is safe on disk.");
  });

  it("stops cleanly when every process is signalled (systemd's control group, a shutdown)", async () => {
    const start = await NpmStart.create((words) => [...words, ...separateProcesses]);
    for (const name of ["supervisor", "master-1", "node-1", "gateway-1"])
      expect(await readFile(`/proc/${await start.pid(name)}/environ`, "utf8")).not.toContain(password);
    for (const pid of await start.processes()) process.kill(pid, "SIGTERM");
    expect(await start.exited).toBe(0);
    await start.allEnd();
    expect(start.output).toContain("Stopped. All data is safe on disk.");
    expect(start.output).not.toContain("restarting it");
    for (const name of ["master-1", "node-1", "gateway-1"])
      expect(await readFile(path.join(start.dataPath, "run", `${name}.log`), "utf8")).toContain("process.stopped");
  });

  it("ends when npm, or the launcher, is killed outright", async () => {
    const start = await NpmStart.create();
    start.child.kill("SIGKILL");
    await start.allEnd();
    expect(start.output).toContain("Stopped. All data is safe on disk.");
    const again = await NpmStart.create();
    const supervisor = await again.pid("supervisor");
    const status = await readFile(`/proc/${supervisor}/status`, "utf8");
    process.kill(Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]), "SIGKILL");
    await again.allEnd();
  });

  it("ends with its process when that is killed and --no-restart was given", async () => {
    const start = await NpmStart.create((words) => [...words, "--no-restart"]);
    process.kill(await start.pid("supervisor"), "SIGKILL");
    expect(await start.exited).toBe(137);
    expect(await start.processes()).toEqual([]);
  });

  it("ends when its terminal is closed", async () => {
    const shown = await NpmStart.create((words) => ["script", "-qec", words.join(" "), "/dev/null"]);
    // When the terminal program ends, the kernel sends SIGHUP to its processes.
    shown.child.kill("SIGKILL");
    await shown.allEnd();
  });

  it("continues with nohup, and starts again after kill -9, with nothing lost and the crash as an event", async () => {
    const start = await NpmStart.create((words) => [...words, "--recover-account", email, "--new-backup-key"]);
    process.kill(-(start.child.pid ?? 0), "SIGHUP");
    await start.exited;
    const client = await signIn(start.origins[0] ?? "");
    const files = [randomBytes(100), randomBytes(20_000), randomBytes(5_000_000)];
    for (const [position, bytes] of files.entries()) expect((await client.put(`${position}`, bytes)).status).toBe(201);
    await waitFor("the backup key", () => start.output.includes("Backups are saved to"), 60_000);
    // The launcher would notice that npm has exited before the restart completes, so a successful restart also shows
    // that the cluster outlives npm.
    process.kill(await start.pid("supervisor"), "SIGKILL");
    await waitFor("another ready line", () => start.origins.length === 2, 60_000);
    expect(start.output).toContain("Holdfast exited (signal SIGKILL); restarting it in 1 s");
    expect(start.output.match(/Use this link to set a new password/g)).toHaveLength(1);
    const { entries } = await client.drive.listFolder({});
    const read = entries.map(async ({ entryId }) => Buffer.from(await (await client.get(entryId)).arrayBuffer()));
    expect(await Promise.all(read)).toEqual(files);
    await expect
      .poll(async () => (await client.admin.listEvents({ limit: 50 })).events.map(({ summary }) => summary))
      .toContainEqual(expect.stringMatching(/^Holdfast .*crashed and was restarted/));
    process.kill(await start.pid("supervisor"), "SIGTERM");
    await start.allEnd();
    expect(start.output).toContain("Stopped. All data is safe on disk.");
    expect(start.output).not.toContain("is already the backup key");
  });
});
