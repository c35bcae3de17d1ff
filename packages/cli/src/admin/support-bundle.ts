import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { createZipArchiveSync, ZipEntry } from "node:zlib";
import { dataFolderNames, HoldfastError, ignoreSystemError, isHoldfastError, parseObject } from "@holdfast/base";
import { collectDiagnostics, describeSystem, jsonText, openRedactor } from "@holdfast/observability/support";
import { requireUnlocked } from "@holdfast/runtime/node";
import { locally } from "../local/local-failure.ts";
import { openSession } from "../session.ts";
import { collectFromCluster, type BundleContent, type Collecting, type MissingPart } from "./cluster-diagnostics.ts";

export interface BundleOptions extends Omit<Collecting, "pseudonymKey"> {
  /** Whether to read only the data folder, without contacting the cluster. */
  readonly isLocal: boolean;
  /** Returns the data folder of this machine, which need not exist. */
  readonly dataFolder: () => Promise<string>;
}

const readme = `This is a Holdfast support bundle. Start with bundle.json, which lists what could not be collected.

It contains the names and addresses of the cluster's machines. It contains no passwords, keys, links, e-mail addresses,
names of users, or names or contents of files. [user-...] and [text-...] are pseudonyms: within this bundle, the same
code stands for the same text. [omitted] marks a value that was removed.
`;

/**
 * Collects a support bundle and returns it as a zip. If the cluster cannot answer, the bundle describes this machine
 * alone. Errors: unauthenticated, denied, notFound (not a data folder), unavailable (there is nothing to collect).
 */
export async function createSupportBundle(
  options: BundleOptions,
): Promise<Omit<BundleContent, "files"> & { readonly zip: Uint8Array }> {
  // The key is never stored, so nobody can test guesses against the pseudonyms.
  const collecting = { ...options, pseudonymKey: randomBytes(32) };
  const { files, ...summary } = options.isLocal
    ? await collectFromFolder(await options.dataFolder(), collecting)
    : await collectWithFallback(options, collecting);
  const all = { "README.txt": readme, "bundle.json": jsonText({ createdOn: describeSystem(), ...summary }), ...files };
  // Node would warn that its zip functions are experimental, which does not matter because its version is pinned.
  process.removeAllListeners("warning");
  const entries = Object.entries(all).map(([name, text]) => ZipEntry.createSync(name, Buffer.from(text)));
  return { ...summary, zip: Buffer.concat([...createZipArchiveSync(entries)]) };
}

async function collectWithFallback({ dataFolder }: BundleOptions, collecting: Collecting): Promise<BundleContent> {
  try {
    return await collectFromCluster(await openSession(), collecting);
  } catch (error) {
    // Without a leader, the cluster cannot check who is asking. Access to the data folder is then the only proof.
    if (!isHoldfastError(error, "unavailable", "deadline", "notLeader")) throw error;
    const dataPath = await dataFolder();
    requireUnlocked(dataPath);
    if (existsSync(path.join(dataPath, dataFolderNames.run))) return collectFromFolder(dataPath, collecting, error);
    throw new HoldfastError(
      "unavailable",
      "The cluster did not answer, so no bundle was created. Run this command with --data DIR on each machine instead.",
      { cause: error },
    );
  }
}

async function collectFromFolder(
  dataPath: string,
  { pseudonymKey }: Collecting,
  clusterError?: Error,
): Promise<BundleContent> {
  requireUnlocked(dataPath);
  const names = await locally(dataPath, "read", () => readdir(dataPath));
  if (!names.includes(dataFolderNames.run) && !names.includes(dataFolderNames.machine))
    throw new HoldfastError(
      "notFound",
      `${dataPath} is not a Holdfast data folder. Specify the folder that contains run/ and machine.json.`,
    );
  // A damaged file must not prevent the bundle, because the damage may be the very bug.
  const read = async (name: string) =>
    (await readFile(path.join(dataPath, name), "utf8").catch(ignoreSystemError)) ?? "";
  const { name, host } = parseObject(await read(dataFolderNames.machine)) ?? {};
  const hosts = [...(await read(dataFolderNames.addresses)).matchAll(/"address":\s*"([^"]+):\d+"/g)].map(
    ([, found]) => found,
  );
  const redactor = await openRedactor(
    pseudonymKey,
    [name, host, ...hosts].filter((known) => typeof known === "string"),
  );
  const diagnostics = Object.entries(await collectDiagnostics(dataPath, redactor));
  const reason =
    clusterError === undefined
      ? "Only this machine's data folder was read."
      : `The cluster did not answer, so only this machine's data folder was read. The error was: ${redactor.text(clusterError.message)}`;
  const missing: MissingPart[] = [{ name: "The cluster's status, its events and the other machines", reason }];
  return {
    files: Object.fromEntries(diagnostics.map(([file, text]) => [`machines/local/${file}`, text])),
    answeredNames: [typeof name === "string" ? name : "local"],
    notAnswering: [],
    missing,
  };
}
