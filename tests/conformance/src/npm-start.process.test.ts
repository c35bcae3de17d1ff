import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import {
  completeLocalOptions,
  destroyAfterTest,
  LocalMachine,
  separateProcesses,
  signIn,
  smallestCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { describe, expect, it } from "vitest";

const { email, password } = testUser;

/** Runs `npm start` with the smallest cluster. */
class NpmStart extends LocalMachine {
  /** Waits until the cluster is ready. `command` can change the command line of `npm start`. */
  static async create(command = (words: readonly string[]): readonly string[] => words): Promise<NpmStart> {
    const program = (flags: readonly string[]) => ({
      command: command(["npm", "start", "--", ...flags]),
      // A shell creates a process group for each command.
      isDetached: true,
    });
    const machine = destroyAfterTest(new NpmStart(await completeLocalOptions({ program, flags: smallestCluster })));
    await machine.start().untilReady();
    return machine;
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
    return this.output().match(/(?<=^Holdfast is ready: )\S+/gm) ?? [];
  }

  async allEnd(): Promise<void> {
    await waitFor("every process to end", async () => (await this.processes()).length === 0, 60_000);
  }

  override async destroy(): Promise<void> {
    for (const pid of await this.processes()) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // The processes may have ended meanwhile.
      }
    }
    await this.allEnd();
    await super.destroy();
  }
}

const hasProc = process.platform === "linux";
if (!hasProc) console.log("skipped: how npm start ends (needs /proc)");

describe.skipIf(!hasProc)("npm start", () => {
  it("stops cleanly, with npm exiting last, when only npm is signalled (kill, a container, KillMode=process)", async () => {
    const start = await NpmStart.create();
    // npm, the launcher and the supervisor with all roles.
    expect((await start.processes()).length).toBeLessThanOrEqual(3);
    await start.signal("SIGTERM");
    expect(await start.exited).toBe(0);
    expect(await start.processes()).toEqual([]);
    expect(start.output()).toContain("Stopped. All data is safe on disk.");
  });

  it("stops cleanly when every process is signalled (systemd's control group, a shutdown)", async () => {
    const start = await NpmStart.create((words) => [...words, ...separateProcesses]);
    for (const name of ["supervisor", "master-1", "node-1", "gateway-1"])
      expect(await readFile(`/proc/${await start.requirePid(name)}/environ`, "utf8")).not.toContain(password);
    for (const pid of await start.processes()) process.kill(pid, "SIGTERM");
    expect(await start.exited).toBe(0);
    await start.allEnd();
    expect(start.output()).toContain("Stopped. All data is safe on disk.");
    expect(start.output()).not.toContain("restarting it");
    for (const name of ["master-1", "node-1", "gateway-1"])
      expect(await readFile(path.join(start.dataPath, "run", `${name}.log`), "utf8")).toContain("process.stopped");
  });

  it("ends when npm, or the launcher, is killed outright", async () => {
    const start = await NpmStart.create();
    await start.signal("SIGKILL");
    await start.allEnd();
    expect(start.output()).toContain("Stopped. All data is safe on disk.");
    const again = await NpmStart.create();
    const supervisor = await again.requirePid("supervisor");
    const status = await readFile(`/proc/${supervisor}/status`, "utf8");
    process.kill(Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]), "SIGKILL");
    await again.allEnd();
  });

  it("ends with its process when that is killed and --no-restart was given", async () => {
    const start = await NpmStart.create((words) => [...words, "--no-restart"]);
    process.kill(await start.requirePid("supervisor"), "SIGKILL");
    expect(await start.exited).toBe(137);
    expect(await start.processes()).toEqual([]);
  });

  it("ends when its terminal is closed", async () => {
    const shown = await NpmStart.create((words) => ["script", "-qec", words.join(" "), "/dev/null"]);
    // When the terminal program ends, the kernel sends SIGHUP to its processes.
    await shown.signal("SIGKILL");
    await shown.allEnd();
  });

  it("continues with nohup, and starts again after kill -9, with nothing lost and the crash as an event", async () => {
    const start = await NpmStart.create((words) => [...words, "--recover-account", email, "--new-backup-key"]);
    process.kill(-start.pid, "SIGHUP");
    await start.exited;
    const client = await signIn(start.origins[0] ?? "");
    const files = [randomBytes(100), randomBytes(20_000), randomBytes(5_000_000)];
    for (const [position, bytes] of files.entries()) expect((await client.put(`${position}`, bytes)).status).toBe(201);
    await waitFor("the backup key", () => start.output().includes("Backups are saved to"), 60_000);
    // The launcher would notice that npm has exited before the restart completes, so a successful restart also shows
    // that the cluster outlives npm.
    process.kill(await start.requirePid("supervisor"), "SIGKILL");
    await waitFor("another ready line", () => start.origins.length === 2, 60_000);
    expect(start.output()).toContain("Holdfast exited (signal SIGKILL); restarting it in 1 s");
    expect(start.output().match(/Use this link to set a new password/g)).toHaveLength(1);
    const { entries } = await client.drive.listFolder({});
    const read = entries.map(async ({ entryId }) => Buffer.from(await (await client.get(entryId)).arrayBuffer()));
    expect(await Promise.all(read)).toEqual(files);
    await expect
      .poll(async () => (await client.admin.listEvents({ limit: 50 })).events.map(({ summary }) => summary))
      .toContainEqual(expect.stringMatching(/^Holdfast .*crashed and was restarted/));
    process.kill(await start.requirePid("supervisor"), "SIGTERM");
    await start.allEnd();
    expect(start.output()).toContain("Stopped. All data is safe on disk.");
    expect(start.output()).not.toContain("is already the backup key");
  });
});
