/** The configuration, which marks a location as a repository and states its format and id. */
import { createHash } from "node:crypto";
import { encodeUtf8, HoldfastError, ignoringKinds, isHoldfastError, parseObject } from "@holdfast/base";
import { configNames, type Target, type TransferOptions } from "../target.ts";
import type { Store, Unreadable } from "./store.ts";

const formatName = "holdfast-offsite";
const formatVersion = 1;

interface Config {
  readonly version: number;
  readonly id: string;
}

/** The checksum distinguishes a damaged configuration from a newer format and from a wrong key. */
function checksumOf({ version, id }: Config): string {
  return createHash("sha256").update(`${version} ${id}`).digest("hex").slice(0, 16);
}

/** Returns the content of both copies of the configuration. */
export function encodeConfig(id: string, version = formatVersion): Uint8Array {
  return encodeUtf8(`${JSON.stringify({ format: formatName, version, id, checksum: checksumOf({ version, id }) })}\n`);
}

async function readCopy(target: Target, name: string, options: TransferOptions): Promise<Config | Unreadable> {
  let bytes: Uint8Array | undefined;
  try {
    bytes = await target.get(name, { signal: options.signal, range: { offsetBytes: 0, lengthBytes: 4096 } });
  } catch (error) {
    if (isHoldfastError(error, "dataLoss")) return "damaged";
    throw error;
  }
  if (bytes === undefined) return "missing";
  const { format, version, id, checksum } = parseObject(new TextDecoder().decode(bytes)) ?? {};
  if (format !== formatName || typeof version !== "number" || typeof id !== "string") return "damaged";
  return checksum === checksumOf({ version, id }) ? { version, id } : "damaged";
}

/**
 * Returns the id of the repository on a target, or undefined if it has none. Throws `precondition` if the format is
 * newer than this version, and `dataLoss` if no copy of the configuration is intact.
 */
export async function readRepositoryId(target: Target, options: TransferOptions): Promise<string | undefined> {
  let isDamaged = false;
  for (const name of configNames) {
    const config = await readCopy(target, name, options);
    isDamaged ||= config === "damaged";
    if (typeof config === "string") continue;
    if (config.version <= formatVersion) return config.id;
    throw new HoldfastError(
      "precondition",
      `The backup in ${target.description} has format ${config.version}, but this version of Holdfast supports only format ${formatVersion}. Nothing was changed. Upgrade Holdfast to use it.`,
    );
  }
  if (!isDamaged) return undefined;
  throw new HoldfastError(
    "dataLoss",
    `The file config in ${target.description} is damaged, or belongs to another application. Nothing was changed. Check the location. If it is right, see "Repair the configuration" in the reference for the off-site backup format.`,
  );
}

/** Like `readRepositoryId`, but throws `notFound` if the target has no repository. */
export async function requireRepositoryId(target: Target, options: TransferOptions): Promise<string> {
  const id = await readRepositoryId(target, options);
  if (id !== undefined) return id;
  throw new HoldfastError(
    "notFound",
    `There is no off-site backup in ${target.description}. Nothing was changed. Check the location, and if it is on a removable or network disk, check that the disk is mounted.`,
  );
}

/** Checks that the target holds the repository of the store's key. Throws `denied`, or like `requireRepositoryId`. */
export async function checkRepository({ options, key }: Store): Promise<void> {
  if ((await requireRepositoryId(options.target, options)) === key.repositoryId) return;
  throw new HoldfastError(
    "denied",
    `The backup in ${options.target.description} is encrypted with a different key than the one that this cluster has stored for it. Nothing was changed. Check that the right disk or bucket is in use.`,
  );
}

/** Replaces a missing or damaged copy of the configuration, if the target allows that. */
export async function repairConfig(store: Store): Promise<void> {
  await checkRepository(store);
  for (const name of configNames) {
    const copy = await readCopy(store.options.target, name, store.options);
    if (copy === "missing" || (copy === "damaged" && (await store.delete(name))))
      await store.put(name, [encodeConfig(store.key.repositoryId)]).catch(ignoringKinds("nameTaken"));
  }
}
