import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { text } from "node:stream/consumers";
import { repository, runCommand } from "@holdfast/tests-harness";

/** The user "nobody". */
const unprivilegedId = 65_534;

/** The circumstances of a build, none of which may affect its result. */
export interface Builder {
  /** A folder that does not exist yet. It becomes the builder's home folder. */
  readonly home: string;
  readonly umask: string;
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * Clones the current commit, and runs `npm run release` in the clone. The build does not run as root, starts with empty
 * caches, and uses the machine's own Node.js. Returns the clone's `dist` folder.
 */
export async function buildInFreshClone({ home, umask, environment }: Builder): Promise<string> {
  const clone = path.join(home, "holdfast");
  await mkdir(home, { recursive: true });
  await runCommand(["git", "clone", "--quiet", "--depth", "1", `file://${repository}`, clone]);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) await runCommand(["chown", "-R", `${unprivilegedId}:${unprivilegedId}`, home]);
  const registry = (await runCommand(["npm", "config", "get", "registry"])).trim();
  const network = Object.entries(process.env).filter(([name]) => /_proxy$|^NODE_EXTRA_CA_CERTS$/i.test(name));
  const folders = (process.env["PATH"] ?? "").split(":").filter((folder) => !folder.includes("node_modules"));
  const child = spawn("sh", ["-c", `umask ${umask} && npm run release 2>&1`], {
    cwd: clone,
    env: {
      ...Object.fromEntries(network),
      ...environment,
      HOME: home,
      PATH: folders.join(":"),
      npm_config_registry: registry,
    },
    stdio: ["ignore", "pipe", "inherit"],
    ...(isRoot && { uid: unprivilegedId, gid: unprivilegedId }),
  });
  const [output] = await Promise.all([text(child.stdout), once(child, "close")]);
  if (child.exitCode !== 0) throw new Error(`The build in ${clone} failed:\n${output}`);
  return path.join(clone, "dist");
}
