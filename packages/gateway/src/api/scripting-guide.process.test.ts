import { execFile } from "node:child_process";
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { must } from "@holdfast/base";
import { expect, onTestFinished, test } from "vitest";
import { apiOf } from "../testing/calls.ts";
import { startHttpGateway } from "../testing/http-gateway.ts";

const root = path.resolve(import.meta.dirname, "../../../..");
const run = promisify(execFile);

test("the example of the scripting guide works with a newly generated client", async () => {
  const guide = await readFile(path.join(root, "docs/how-to/script-with-the-api.md"), "utf8");
  const blockOf = (language: string) =>
    must(guide.split(`\`\`\`${language}\n`)[1]?.split("```")[0], "it has the block");
  const cwd = await mkdtemp(path.join(tmpdir(), "holdfast-script-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await cp(path.join(root, "proto"), path.join(cwd, "proto"), { recursive: true });
  await symlink(path.join(root, "packages/gateway/node_modules"), path.join(cwd, "node_modules"));
  await writeFile(path.join(cwd, "package.json"), '{"type":"module"}');
  await writeFile(path.join(cwd, "buf.gen.yaml"), blockOf("yaml"));
  await writeFile(path.join(cwd, "report.ts"), blockOf("ts"));
  const PATH = [path.join(root, "node_modules/.bin"), process.env["PATH"]].join(path.delimiter);
  // Generating only what the example imports saves time.
  const only = ["--path", "proto/holdfast/drive/v1/drive.proto", "--include-imports"];
  await run("buf", ["generate", ...only], { cwd, env: { ...process.env, PATH } });

  const edge = await startHttpGateway();
  onTestFinished(() => edge.stop());
  const api = () => apiOf(edge.gateway, edge.caller, edge.scope());
  const folderId = must((await api().createFolder({ name: "Work" })).entry, "it is created").entryId;
  const { password } = await api().createAppPassword({ name: "Script", folderId });
  const env = { HOLDFAST_SERVER: edge.origin, HOLDFAST_TOKEN: password };
  expect((await run(process.execPath, ["report.ts"], { cwd, env })).stdout).toBe("today.txt: All is well.\n");
});
