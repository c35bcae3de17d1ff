/** Shared by the checks of all S3 clients: a key, a tree of files, and the snippets from the guide and the web app. */
import { hash, randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { homedir } from "node:os";
import path from "node:path";
import { expect, inject } from "vitest";
import {
  s3Snippets,
  s3Variables,
  type S3Login,
} from "../../../../packages/web/src/features/devices/model/s3-snippets.ts";
import type { Workplace } from "./client.ts";
import { awkwardName } from "./webdav-commands.ts";

/** The folders into which `.ci/install-s3-clients` installs programs from PyPI and from conda-forge. */
export const pythonBin = path.join(homedir(), ".cache/holdfast-s3-clients/python/bin");
export const amazonBin = path.join(homedir(), ".cache/holdfast-s3-clients/amazon-python/bin");
export const condaBin = path.join(homedir(), ".cache/holdfast-s3-clients/conda/bin");

/** Contents by relative path. */
export type Tree = Readonly<Record<string, string | Uint8Array>>;

/**
 * Small test files whose names the web app and S3 sort differently. The names contain numbers, capitals, accents, and
 * characters that sort just before or after "/".
 */
export const smallFiles: Tree = {
  ...Object.fromEntries(
    ["a b", "a-1", "a.txt", "a/b", "a/c/d", "a0", "B", "file10", "file2", "Z", "ä", "～", "😀", awkwardName].map(
      (name) => [name, `this is ${name}`],
    ),
  ),
  empty: "",
};

/** Returns random content. In a soak, it is large enough to make every client use a multipart upload. */
export function largeContent(shortFormMiB = 1): Buffer {
  return randomBytes((inject("isSoak") ? 21 : shortFormMiB) * 1024 * 1024 + 17);
}

/**
 * Returns a client's `prepare` function. That function creates an S3 key and a "data" folder in the Drive, sets the
 * environment variables that `holdfast s3 key create --allow-object-lock` prints, and puts `bin` first on the search
 * path.
 */
export function prepareS3(bin: string): (workplace: Workplace) => Promise<void> {
  return async ({ api, drive: { s3Endpoint = "", certificateFile }, environment }) => {
    await api.drive.createFolder({ parentId: api.rootId, name: "data" });
    const key = await api.devices.createS3Key({ name: "a program", mayLockObjects: true });
    for (const [name = "", value = ""] of s3Variables({ ...key, s3Endpoint }).map((line) => line.split("=")))
      environment[name] = value;
    environment["PATH"] = `${bin}:${environment["PATH"]}`;
    if (certificateFile !== undefined)
      for (const name of ["AWS_CA_BUNDLE", "SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"]) environment[name] = certificateFile;
  };
}

/** The key that `prepareS3` has made. */
export function loginOf({ environment, drive }: Workplace): S3Login {
  const { AWS_ACCESS_KEY_ID: accessKeyId = "", AWS_SECRET_ACCESS_KEY: secretAccessKey = "" } = environment;
  return { accessKeyId, secretAccessKey, s3Endpoint: drive.s3Endpoint ?? "" };
}

/** Runs shell commands, and throws as soon as one fails. */
export function shell(workplace: Workplace, ...lines: readonly string[]): Promise<string> {
  return workplace.run("bash", ["--norc", "-euo", "pipefail", "-c", lines.join("\n")]);
}

/** Returns the first code block under a heading of a guide in docs/how-to. */
export async function guideSnippet(heading: string, fileName = "use-s3.md"): Promise<string> {
  const guide = await readFile(path.resolve(import.meta.dirname, "../../../../docs/how-to", fileName), "utf8");
  const snippet = /```\w+\n(.*?)```/s.exec(guide.split(`# ${heading}\n`)[1] ?? "")?.[1];
  if (snippet === undefined) throw new Error(`The guide has no snippet under "${heading}".`);
  return snippet;
}

/** Runs the commands shown by "Connect a device", in a shell that has none of the key's variables. */
export function runPageSnippet(workplace: Workplace, program: keyof typeof s3Snippets): Promise<string> {
  const forget = "unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_DEFAULT_REGION AWS_ENDPOINT_URL";
  return shell(workplace, forget, ...s3Snippets[program](loginOf(workplace)));
}

export async function writeTree(workplace: Workplace, folder: string, tree: Tree): Promise<void> {
  for (const [name, content] of Object.entries(tree)) await workplace.write(`${folder}/${name}`, content);
}

/**
 * Replaces each file's content with its hash, because hashes are faster to compare than buffers and give a readable
 * diff.
 */
function hashesOf(tree: Tree): Record<string, string> {
  return Object.fromEntries(Object.entries(tree).map(([name, content]) => [name, hash("sha256", content)]));
}

/** Checks that a local folder contains exactly these files. */
export async function expectLocal(workplace: Workplace, folder: string, tree: Tree): Promise<void> {
  const top = path.join(workplace.folder, folder);
  const found: Record<string, Uint8Array> = {};
  for (const entry of await readdir(top, { recursive: true, withFileTypes: true })) {
    const file = path.join(entry.parentPath, entry.name);
    if (entry.isFile()) found[path.relative(top, file)] = await readFile(file);
  }
  expect(hashesOf(found)).toEqual(hashesOf(tree));
}

/** Reads the files below a folder through the web app's API. */
export async function storedTree(workplace: Workplace, folder: string): Promise<Record<string, Buffer>> {
  const found: Record<string, Buffer> = {};
  const { entries } = await workplace.api.drive.listFolder({ folderId: await workplace.idOf(folder) });
  for (const { name, entryId, versionId } of entries) {
    if (versionId !== 0n) found[name] = Buffer.from(await (await workplace.api.get(entryId)).arrayBuffer());
    else
      for (const [below, content] of Object.entries(await storedTree(workplace, `${folder}/${name}`)))
        found[`${name}/${below}`] = content;
  }
  return found;
}

/** Checks that a Drive folder contains exactly these files. */
export async function expectStored(workplace: Workplace, folder: string, tree: Tree): Promise<void> {
  expect(hashesOf(await storedTree(workplace, folder))).toEqual(hashesOf(tree));
}
