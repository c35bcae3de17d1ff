// The `kubernetes` part of `npm run soak`. It builds two images, and runs scenario.ts inside a new Kubernetes cluster.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { runCommand } from "@holdfast/tests-harness";
import { containersMissing, provideImage } from "@holdfast/tests-harness/containers";
import { imageRepository, newBuild, repository } from "./installation.ts";

const clusterScript = path.join(import.meta.dirname, "cluster.sh");

/** Saves two images in one archive: this checkout with the tag "old", and a copy with another version, "new". */
async function saveImages(folder: string): Promise<string> {
  const [oldImage, newImage] = [`${imageRepository}:old`, `${imageRepository}:new`];
  await runCommand(["docker", "tag", await provideImage(), oldImage]);
  const { version } = JSON.parse(await readFile(path.join(repository, "package.json"), "utf8")) as { version: string };
  await writeFile(path.join(folder, "release.json"), JSON.stringify({ version, commit: newBuild }));
  await writeFile(path.join(folder, "Dockerfile"), `FROM ${oldImage}\nCOPY release.json /usr/lib/holdfast/app/\n`);
  await runCommand(["env", "DOCKER_BUILDKIT=0", "docker", "build", "--quiet", "--tag", newImage, folder]);
  const archive = path.join(folder, "images.tar");
  await runCommand(["docker", "save", "--output", archive, oldImage, newImage]);
  await runCommand(["docker", "image", "rm", oldImage, newImage]);
  return archive;
}

async function main(): Promise<number> {
  if (spawnSync(clusterScript, ["check"], { stdio: "inherit" }).status !== 0) return 1;
  const missing = await containersMissing();
  if (missing !== undefined) {
    console.error(`The Kubernetes test cannot build its images, because it ${missing}.`);
    return 1;
  }
  // After a signal, the cluster must be stopped and the folder deleted before this process exits.
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => stopping.abort());
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-kubernetes-"));
  try {
    const archive = await saveImages(folder);
    if (stopping.signal.aborted) return 130;
    const scenario = [process.execPath, path.join(import.meta.dirname, "scenario.ts"), archive];
    const env = { ...process.env, HOLDFAST_KUBERNETES_FOLDER: path.join(folder, "cluster") };
    const child = spawn(clusterScript, ["run", ...scenario], { env, stdio: "inherit", detached: true });
    stopping.signal.addEventListener("abort", () => process.kill(-Number(child.pid), "SIGTERM"));
    await once(child, "exit");
    return child.exitCode ?? 130;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

process.exitCode = await main();
