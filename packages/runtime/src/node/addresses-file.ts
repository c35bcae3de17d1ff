import { readFile } from "node:fs/promises";
import { parseObject } from "@holdfast/base";

/** Content of `addresses.json`, which a supervisor keeps up to date for the processes of its machine. */
export interface ClusterAddresses {
  /** With host:port. */
  readonly masters: readonly { readonly id: number; readonly address: string }[];
  /** URLs of the gateways that other machines can reach. */
  readonly gateways: readonly string[];
}

const checkIntervalMs = 500;

/** Undefined if the file is missing, damaged or names no master. */
export async function readAddresses(file: string): Promise<ClusterAddresses | undefined> {
  const { masters, gateways } = parseObject(await readFile(file, "utf8").catch(() => "")) ?? {};
  return Array.isArray(masters) && masters.length > 0 && Array.isArray(gateways) ? { masters, gateways } : undefined;
}

/** Calls back with the file's content and after each change; never for an empty path. Returns a function that ends this. */
export function followAddresses(file: string, onChanged: (addresses: ClusterAddresses) => void): () => void {
  if (file === "") return () => undefined;
  let known = "";
  const look = async (): Promise<void> => {
    const addresses = await readAddresses(file);
    if (addresses === undefined || JSON.stringify(addresses) === known) return;
    known = JSON.stringify(addresses);
    onChanged(addresses);
  };
  void look();
  const timer = setInterval(() => void look(), checkIntervalMs).unref();
  return () => clearInterval(timer);
}
