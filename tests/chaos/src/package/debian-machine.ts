import { existsSync } from "node:fs";
import { mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { hasCommand, Machine, runCommand, waitFor, type LoopDisk } from "@holdfast/tests-harness";

/** The result of `debootstrap`, which is kept between runs because it takes minutes to create. */
const baseFolder = path.join(tmpdir(), "holdfast-debian-bookworm");

/** Returns why this machine cannot run a `DebianMachine`, or undefined if it can. */
export async function debianMachineMissing(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return "needs root";
  for (const program of ["debootstrap", "systemd-nspawn", "nsenter", "curl"])
    if (!(await hasCommand([program, "--version"]))) return `needs ${program}`;
  return undefined;
}

/** A minimal Debian that boots its own systemd in a container. It has no Node.js, no Git, and only a loopback network. */
export class DebianMachine {
  readonly #root: string;
  /** The process id of the machine's systemd, as the host sees it. */
  #initPid = 0;
  readonly #container: Machine;

  private constructor(root: string) {
    this.#root = root;
    const options = ["--quiet", "--boot", "--private-network", "--register=no", "--keep-unit", "--console=pipe"];
    const command = ["systemd-nspawn", ...options, "--directory", root];
    this.#container = new Machine({ name: "debian", dataPath: root, plan: () => ({ command }) });
  }

  /** With a `disk`, the machine's root folder is on that disk. */
  static async create(cleanup: AsyncDisposableStack, disk?: LoopDisk): Promise<DebianMachine> {
    const folder = cleanup.adopt(await mkdtemp(path.join(tmpdir(), "holdfast-debian-")), (made) =>
      rm(made, { recursive: true }),
    );
    if (!existsSync(baseFolder)) {
      // These packages boot the machine. Holdfast needs none of them.
      const included = "--include=systemd,systemd-sysv,dbus";
      await runCommand(["debootstrap", "--variant=minbase", included, "bookworm", path.join(folder, "base")]);
      await rename(path.join(folder, "base"), baseFolder);
    }
    const machine = new DebianMachine(path.join(disk?.path ?? folder, path.basename(folder)));
    await runCommand(["cp", "--archive", baseFolder, machine.#root]);
    cleanup.use(machine.#container);
    cleanup.defer(() => machine.shutDown());
    await machine.boot();
    return machine;
  }

  /** Returns the host's path of a file in the machine. */
  path(file: string): string {
    return path.join(this.#root, file);
  }

  async boot(): Promise<void> {
    const { pid } = this.#container.start();
    await waitFor("systemd to boot", async () => {
      if (this.#container.state === "down") throw new Error(`systemd-nspawn exited: ${this.#container.output()}`);
      this.#initPid = Number((await readFile(`/proc/${pid}/task/${pid}/children`, "utf8")).split(" ")[0]);
      // While nspawn sets up the container, its child is a helper that still sees the host's files.
      return this.succeeds('[ "$(cat /proc/1/comm)" = systemd ] && systemctl is-active multi-user.target');
    });
  }

  async shutDown(): Promise<void> {
    // SIGRTMIN+4 tells systemd to power off.
    if (this.#initPid !== 0) await hasCommand(["kill", "-s", "RTMIN+4", String(this.#initPid)]);
    await this.#container.exited;
    this.#initPid = 0;
  }

  /** Runs a shell script as root, and returns its output and error output. Throws if the script fails. */
  async run(script: string): Promise<string> {
    const environment = ["env", "--ignore-environment", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root"];
    const wrapped = `cd; output=$( (set -e\n${script}\n) 2>&1); code=$?; printf '%s' "$output" >&$((code ? 2 : 1)); exit $code`;
    return runCommand(["nsenter", "--all", "--target", String(this.#initPid), ...environment, "bash", "-c", wrapped]);
  }

  succeeds(script: string): Promise<boolean> {
    return this.run(script).then(
      () => true,
      () => false,
    );
  }

  /** Runs the host's curl on the machine's network. Throws unless the response is successful. */
  curl(...words: readonly string[]): Promise<string> {
    const inside = ["nsenter", "--net", "--target", String(this.#initPid)];
    return runCommand([...inside, "curl", "--fail", "--silent", "--show-error", "--noproxy", "*", ...words]);
  }
}
