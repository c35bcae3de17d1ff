import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { smallestCluster, startLocalCluster } from "./local-cluster.ts";

const root = path.join(import.meta.dirname, "../../..");

it("an ordinary gRPC client is answered, with the commands of docs/reference/grpc.md", async () => {
  const cluster = await startLocalCluster({ flags: smallestCluster });
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-grpc-"));
  try {
    await symlink(cluster.dataPath, path.join(folder, "data"));
    for (const name of ["packages", "node_modules"]) await symlink(path.join(root, name), path.join(folder, name));
    const steps = (await readFile(path.join(root, "docs/reference/grpc.md"), "utf8")).matchAll(/```sh\n(.*?)```/gs);
    const commands = [...steps].map(([, text]) => text).join("\n");
    const { stdout } = await promisify(execFile)("bash", ["-ec", commands], { cwd: folder });
    expect(JSON.parse(stdout)).toMatchObject({ masters: [{ name: "master-1", role: "leader" }] });
  } finally {
    await rm(folder, { recursive: true, force: true });
    await cluster.destroy();
  }
});
