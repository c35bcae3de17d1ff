import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";

const namespaces = ["--user", "--map-root-user", "--pid", "--fork"];
const canCreateNamespaces = spawnSync("unshare", [...namespaces, "true"]).status === 0;

/** Runs `script` as process 1 with the loader, sends it SIGTERM, and returns the exit code. */
function exitCodeAfterSigterm(script: string): number | null {
  const loader = new URL("bundles.mjs", import.meta.url).href;
  const program = `${script}; process.kill(1, "SIGTERM"); setTimeout(() => {}, 10_000);`;
  return spawnSync("unshare", [...namespaces, process.execPath, "--import", loader, "--eval", program]).status;
}

describe.runIf(canCreateNamespaces)("the first process of a container", () => {
  it("exits at SIGTERM if the program does not handle the signal yet", () => {
    expect(exitCodeAfterSigterm("")).toBe(143);
  });

  it("leaves SIGTERM to a program that handles it", () => {
    expect(exitCodeAfterSigterm('process.once("SIGTERM", () => setImmediate(() => process.exit(9)))')).toBe(9);
  });
});
