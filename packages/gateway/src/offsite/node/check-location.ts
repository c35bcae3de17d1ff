/**
 * Keeps backups away from places where they could do harm. An administrator chooses the location through the API, and
 * should not gain access to the server's own files or to a cloud's metadata service that way.
 */
import { lookup } from "node:dns/promises";
import { realpath } from "node:fs/promises";
import { BlockList, isIP } from "node:net";
import path from "node:path";
import { HoldfastError, ignoreSystemError } from "@holdfast/base";
import { findFileSystemId } from "@holdfast/runtime/node";

const systemFolders = ["/boot", "/etc", "/proc", "/sys"];

/** The places on this machine that belong to Holdfast. */
export interface OwnPlaces {
  /** The data folder and the cache. An empty string stands for a folder that the gateway does not have. */
  readonly folders: readonly string[];
  /** The data folders of the nodes on all machines. */
  readonly dataDisks: readonly { readonly path: string; readonly fileSystemId: string }[];
}

/**
 * Returns whether a directory is on a disk with data of the cluster. Throws `invalidArgument` if it is inside one of
 * Holdfast's folders or a system folder, after symbolic links have been resolved. The directory need not exist.
 */
export async function checkDirectory(directory: string, { folders, dataDisks }: OwnPlaces): Promise<boolean> {
  const { existing, real } = await resolveLinks(directory);
  const fileSystemId = await findFileSystemId(existing).catch(ignoreSystemError);
  const nodeFolders = dataDisks.filter((disk) => disk.fileSystemId === fileSystemId).map((disk) => disk.path);
  for (const folder of [...folders, ...nodeFolders, ...systemFolders].filter((each) => each !== "")) {
    if (!`${real}/`.startsWith(`${(await resolveLinks(folder)).real}/`)) continue;
    throw new HoldfastError(
      "invalidArgument",
      `A backup cannot be stored inside ${folder}, which belongs to ${systemFolders.includes(folder) ? "the system" : "Holdfast"}. Choose a directory on another disk, such as /mnt/usb/holdfast.`,
    );
  }
  return nodeFolders.length > 0;
}

/** Returns the real path of the nearest folder that exists, and the path that the rest would have below that folder. */
async function resolveLinks(folder: string): Promise<{ readonly existing: string; readonly real: string }> {
  const absolute = path.resolve(folder);
  const real = await realpath(absolute).catch(ignoreSystemError);
  if (real !== undefined || absolute === path.dirname(absolute))
    return { existing: real ?? absolute, real: real ?? absolute };
  const parent = await resolveLinks(path.dirname(absolute));
  return { existing: parent.existing, real: path.join(parent.real, path.basename(absolute)) };
}

/** The addresses at which clouds hand out a machine's credentials. Private networks are allowed, for a NAS or MinIO. */
const metadataAddresses = new BlockList();
metadataAddresses.addSubnet("169.254.0.0", 16);
metadataAddresses.addAddress("100.100.100.200");
metadataAddresses.addSubnet("fe80::", 10, "ipv6");
metadataAddresses.addSubnet("fd00:ec2::", 32, "ipv6");

/**
 * Throws `invalidArgument` if an endpoint, or the bucket's own host name below it, has the address of a metadata service.
 * An unknown name fails later.
 */
export async function checkEndpoint(endpoint: string, bucket: string): Promise<void> {
  if (endpoint === "") return;
  const host = new URL(endpoint).hostname.replace(/^\[|\]$/g, "");
  const hosts = isIP(host) === 0 ? [host, `${bucket}.${host}`] : [host];
  const found = await Promise.all(hosts.map((name) => lookup(name, { all: true }).catch(ignoreSystemError)));
  const addresses = found.flatMap((each) => each ?? []);
  if (addresses.some(({ address, family }) => metadataAddresses.check(address, family === 6 ? "ipv6" : "ipv4")))
    throw new HoldfastError(
      "invalidArgument",
      `${endpoint} has a link-local or reserved address, so it cannot be a backup target.`,
    );
}
