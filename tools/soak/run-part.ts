import { spawnSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { runStep } from "../run-steps.ts";
import type { Part } from "./parts.ts";

/**
 * Gives a command its own mounts. Otherwise, a namespace that another part creates would keep a copy of this part's
 * loop disks, and they could not be detached.
 */
const withOwnMounts = ["unshare", "--mount"];

/** Besides loopback, the network has one interface that leads nowhere, because machines look up their own address. */
const networkSetup = [
  "ip link set lo up",
  "ip link add eth0 type veth peer name unplugged",
  "ip addr add 10.99.0.2/24 dev eth0",
  "ip link set eth0 addrgenmode none up",
  "ip link set unplugged addrgenmode none up",
];
const withOwnNetwork = [...withOwnMounts, "--net", "sh", "-ec", `${networkSetup.join("; ")}; exec "$0" "$@"`];

/** Returns whether this process can give the parts their own namespaces. */
export function canCreateNamespaces(): boolean {
  const [program = "", ...parameters] = withOwnNetwork;
  return spawnSync(program, [...parameters, "true"]).status === 0;
}

export interface PartOptions {
  readonly seed: number;
  readonly logFile: string;
  readonly hasNamespaces: boolean;
  /** Whether the output is printed as well as logged. */
  readonly isPrinted: boolean;
}

export interface PartResult {
  readonly isPassed: boolean;
  /** The seed of the last round. */
  readonly seed: number;
  readonly tookSeconds: number;
  /** The cases that the part reached. A command reports them in a line such as "Reached 812 seeds." */
  readonly reached: string | undefined;
}

/** Runs a part, in its own namespaces if possible. */
export async function runPart(part: Part, options: PartOptions): Promise<PartResult> {
  const wrappers = { nothing: withOwnNetwork, downloads: withOwnMounts, docker: [] };
  const wrapper = options.hasNamespaces ? wrappers[part.uses ?? "nothing"] : [];
  const [command = "", ...parameters] = [...wrapper, ...part.command];
  const { logFile } = options;
  const step = { name: part.name, command, parameters, logFile, isInBackground: part.kind === "computing" };
  const startedAtMs = performance.now();
  for (let roundCount = 1, { seed } = options; ; roundCount++, seed++) {
    const environment = { ...part.environment, SOAK_SEED: String(seed) };
    const isPassed = (await runStep({ ...step, environment }, options.isPrinted ? "live" : "never")) === 0;
    const tookSeconds = Math.round((performance.now() - startedAtMs) / 1_000);
    const result = { isPassed, seed, tookSeconds };
    if (part.isRepeated !== true)
      return { ...result, reached: /^Reached (.+)\.$/m.exec(await readFile(logFile, "utf8"))?.[1] };
    const hasTime = tookSeconds + tookSeconds / roundCount <= part.minutes * 60;
    if (!isPassed || !hasTime) return { ...result, reached: roundCount === 1 ? "1 seed" : `${roundCount} seeds` };
  }
}
