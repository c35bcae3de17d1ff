import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";

const namespaces = ["--user", "--map-root-user", "--pid", "--fork"];
const canCreateNamespaces = spawnSync("unshare", [...namespaces, "true"]).status === 0;
if (!canCreateNamespaces) console.log("skipped: the first process of a container (needs user namespaces)");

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

it("a server still loads a module on first use after an upgrade has deleted its release", () => {
  const release = realpathSync(mkdtempSync(path.join(tmpdir(), "holdfast-bundle-")));
  onTestFinished(() => rmSync(release, { recursive: true, force: true }));
  const [source, bundle] = ["packages/gateway/src/main.ts", "node_modules/.cache/bundles/gateway"];
  const manifest = { entries: { [source]: "main.mjs" }, files: ["main.mjs", "mail.mjs", "shared.mjs"] };
  const files = {
    "release.json": "{}",
    "tools/bundles.mjs": "",
    [source]: "export {};",
    [`${bundle}/manifest.json`]: JSON.stringify(manifest),
    [`${bundle}/shared.mjs`]: 'export const version = "old";',
    [`${bundle}/mail.mjs`]: 'import { version } from "./shared.mjs"; console.log(version, "mail");',
    [`${bundle}/main.mjs`]: `import "./shared.mjs";
      process.getBuiltinModule("fs").rmSync(${JSON.stringify(release)}, { recursive: true });
      await import("./mail.mjs");`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(release, name)), { recursive: true });
    writeFileSync(path.join(release, name), text);
  }
  const loader = path.join(release, "tools/bundles.mjs");
  copyFileSync(new URL("bundles.mjs", import.meta.url), loader);
  // On a minimal Linux, Node.js finds libatomic through this variable (tools/launch.mjs).
  const env = { LD_LIBRARY_PATH: process.env["LD_LIBRARY_PATH"] };
  const { stdout, stderr } = spawnSync(process.execPath, ["--import", loader, path.join(release, source)], { env });
  expect(`${stdout.toString()}${stderr.toString()}`).toBe("old mail\n");
});
