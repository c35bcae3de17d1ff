// Builds a container image of the release tree without an image registry, for tests and for compose/make-image.sh.
// Instead of Debian, its base has only a shell and the system libraries of this machine. The base and the layer with the
// dependencies are reused between runs.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { root } from "../run-steps.ts";
import { tarOf } from "./archives.ts";
import { architectures } from "./downloads.ts";
import { below, copiesOf, copyOf, fileWith, linkTo, modes, ReleaseError, type ReleaseFile } from "./files.ts";
import { readSource } from "./source.ts";
import { installationFolder, planTree } from "./tree.ts";

const userId = 7300;
/** The programs that `bin/holdfast` needs, and those that the Kubernetes guides run in a pod. */
const programs = ["sh", "readlink", "cat", "ls", "mkdir", "mv", "rm", "sleep", "tar"].map((name) => `/bin/${name}`);

/** Returns the operating system for `files`: the shared libraries that they link to, a shell, fonts and a user. */
function systemFiles(files: readonly ReleaseFile[]): readonly ReleaseFile[] {
  const binaries = files.flatMap((file) => (file.kind === "copy" && /(\/|\.)node$/.test(file.path) ? file.source : []));
  const { stdout, error } = spawnSync("ldd", [...programs, ...binaries], { encoding: "utf8" });
  if (error !== undefined) throw new ReleaseError(`ldd could not list the system libraries: ${error.message}`);
  const linked = [...stdout.matchAll(/(\/\S+) \(0x/g)].map(([, library = ""]) => library);
  const libraries = [...new Set(linked)].filter((library) => !library.includes("/node_modules/"));
  const fonts = path.join(root, "packages/web/node_modules/pdfjs-dist/standard_fonts");
  return [
    ...[...programs, ...libraries].map((file) => copyOf(file, file.slice(1), modes.executable)),
    // Without fonts, thumbnails of documents have no text.
    ...copiesOf(fonts, "usr/share/fonts", (name) => /liberation/i.test(name)),
    fileWith(`root:x:0:0::/:/bin/sh\nholdfast:x:${userId}:0::/data:/bin/sh\n`, "etc/passwd"),
    fileWith("hosts: files dns\n", "etc/nsswitch.conf"),
    linkTo(`${installationFolder}/bin/holdfast`, "usr/bin/holdfast"),
    { path: "tmp", kind: "folder", mode: 0o1777 },
    { path: "data", kind: "folder", mode: 0o770, ownerId: userId },
  ];
}

/** Returns the instructions of the Dockerfile's last stage that describe how the image runs. */
function runInstructions(): readonly string[] {
  const dockerfile = readFileSync(path.join(root, "Dockerfile"), "utf8");
  const lines = dockerfile.slice(dockerfile.lastIndexOf("\nFROM ")).split("\n");
  return lines.filter((line) => /^(CMD|ENTRYPOINT|ENV|EXPOSE|USER|VOLUME|WORKDIR) /.test(line));
}

/** Runs Docker with `input` as its standard input. Its messages are shown only if it fails. */
async function docker(words: readonly string[], input: Iterable<Buffer>): Promise<void> {
  // Every Docker engine includes the legacy builder.
  const env = { ...process.env, DOCKER_BUILDKIT: "0" };
  const child = spawn("docker", words, { env, stdio: ["pipe", "ignore", "pipe"] });
  const complaints = text(child.stderr);
  const results = await Promise.allSettled([once(child, "close"), pipeline(input, child.stdin)]);
  const failure = results.find((result) => result.status === "rejected");
  if (child.exitCode !== 0 || failure !== undefined)
    throw new ReleaseError(`"docker ${words[0]}" failed: ${(await complaints) || String(failure?.reason)}`);
}

/** Returns a name that changes whenever the base would. Hashing the contents would take longer than the whole build. */
function baseNameOf(files: readonly ReleaseFile[], instructions: readonly string[]): string {
  const describe = (file: ReleaseFile) => (file.kind === "copy" ? [file.path, statSync(file.source).size] : file);
  const lockFile = readFileSync(path.join(root, "pnpm-lock.yaml"), "utf8");
  const description = JSON.stringify([files.map(describe), instructions, lockFile]);
  return `holdfast-base:${createHash("sha256").update(description).digest("hex").slice(0, 16)}`;
}

async function buildImage(name: string): Promise<void> {
  const architecture = architectures.find((each) => each === process.arch);
  if (process.platform !== "linux" || architecture === undefined)
    throw new ReleaseError('This script needs Linux on x64 or arm64. Use "docker build" instead.');
  const tree = planTree(readSource(), architecture);
  const isDependency = (file: ReleaseFile): boolean => /^(lib|app\/node_modules\/\.pnpm)\//.test(file.path);
  const dependencies = below(installationFolder, tree.files.filter(isDependency));
  const baseFiles = [...systemFiles(dependencies), ...dependencies];
  const instructions = runInstructions();
  const base = baseNameOf(baseFiles, instructions);
  if (spawnSync("docker", ["image", "inspect", base], { stdio: "ignore" }).status !== 0) {
    const changes = instructions.flatMap((line) => ["--change", line]);
    await docker(["import", ...changes, "-", base], tarOf(baseFiles, "./", 0));
  }
  const own = tree.files.filter((file) => !isDependency(file));
  const context = [
    fileWith(`FROM ${base}\nADD own.tar /${installationFolder}/\n`, "Dockerfile"),
    fileWith(Buffer.concat([...tarOf(own, "./", tree.source.timeSeconds)]), "own.tar"),
  ];
  await docker(["build", "--quiet", "--tag", name, "-"], tarOf(context, "./", 0));
}

try {
  await buildImage(process.argv[2] ?? "holdfast:local");
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error;
  console.error(`The image was not built. ${error.message}`);
  process.exitCode = 1;
}
