// Runs arm64 programs on another processor, in a minimal Debian that has no Node.js, git or libatomic.
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { hasCommand, runCommand } from "@holdfast/tests-harness";

/** The rule that tells the kernel to run arm64 programs with QEMU. It comes with qemu-user-static. */
const ruleFile = "/usr/lib/binfmt.d/qemu-aarch64.conf";

/** The result of `unpackDebian`, which is kept between runs because it takes minutes to create. */
const baseFolder = path.join(tmpdir(), "holdfast-debian-bookworm-arm64");

/** Since Linux 6.7, a user namespace can have its own rules, so the rules of this machine stay unchanged. */
const inNamespaces = ["unshare", "--map-root-user", "--mount", "--pid", "--kill-child", "sh", "-ec"];
const mountRules = "mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc";

/** Returns the reason why this machine cannot emulate arm64, or undefined if it can. */
export async function emulationMissing(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return "needs root";
  if (!existsSync(ruleFile)) return "needs qemu-user-static";
  if (!(await hasCommand(["debootstrap", "--version"]))) return "needs debootstrap";
  return (await hasCommand([...inNamespaces, mountRules])) ? undefined : "needs Linux 6.7 with binfmt_misc";
}

/**
 * Unpacks Debian for arm64 into `folder`. No installation scripts run, because they are slow to emulate. The system
 * therefore has no user database, which also tests that Holdfast runs without a home folder.
 */
async function unpackDebian(folder: string): Promise<void> {
  const options = ["--foreign", "--arch=arm64", "--variant=minbase", "--include=fonts-liberation2"];
  await runCommand(["debootstrap", ...options, "bookworm", folder]);
  const archives = path.join(folder, "var/cache/apt/archives");
  // debootstrap downloads these packages, but unpacks only the essential ones.
  const needed = (await readdir(archives)).filter((name) => /^(libstdc\+\+6|fonts-liberation2)_/.test(name));
  for (const name of needed) await runCommand(["dpkg-deb", "--extract", path.join(archives, name), folder]);
  await rm(archives, { recursive: true });
  // If debootstrap runs in a container, it creates a link to /proc, which would point to itself after `chroot`.
  await rm(path.join(folder, "proc"), { recursive: true, force: true });
  await mkdir(path.join(folder, "proc"));
}

/** Creates `folder` with Debian for arm64 and the files of a package. It must be below the temporary folder. */
export async function createEmulatedRoot(folder: string, packageFile: string): Promise<void> {
  if (!existsSync(baseFolder)) {
    await unpackDebian(folder);
    await rename(folder, baseFolder);
  }
  await runCommand(["cp", "--archive", baseFolder, folder]);
  await runCommand(["dpkg-deb", "--extract", packageFile, folder]);
}

/** Returns a command that runs `command` in that folder. Killing it ends all of its processes and removes its mounts. */
export function emulated(folder: string, command: readonly string[]): readonly string[] {
  const script = [
    mountRules,
    `cat ${ruleFile} > /proc/sys/fs/binfmt_misc/register`,
    'mount -t proc proc "$0/proc"',
    'mount --rbind /dev "$0/dev"',
    'exec chroot "$0" "$@"',
  ];
  // The test runner's NODE_OPTIONS names a file that does not exist in the folder.
  return ["env", "-u", "NODE_OPTIONS", ...inNamespaces, script.join("\n"), folder, ...command];
}
