import { createSocket } from "node:dgram";
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import { HoldfastError, splitAddress } from "@holdfast/base";
import { readMemoryLimit } from "@holdfast/runtime/node";
import { hasIdentity } from "../data-directory.ts";
import { isOwnAddress } from "../ports.ts";
import type { ClusterSettings } from "../settings.ts";
import { readKnownAddresses, readMachineState } from "./machine-file.ts";

const smallBelowBytes = 2 * 1024 ** 3;

/**
 * `values` has all parsed settings, including defaults. `given` has only the settings that were set by a flag, an
 * environment variable or the configuration file.
 */
export interface GivenSettings {
  readonly values: ClusterSettings;
  readonly given: Partial<ClusterSettings>;
}

/** The default roles of a machine that joins a cluster, or that founds a cluster with little memory. */
export const smallShape = { masters: "1", chunkservers: 1 } as const;

/** Whether this machine, or its container, has less than 2 GB of memory. */
export function hasLittleMemory(): boolean {
  return readMemoryLimit().limitBytes < smallBelowBytes;
}

/**
 * Combines the given settings with defaults that depend on this machine's memory, network and earlier starts. Given
 * settings take precedence over stored settings, which take precedence over defaults. It has no side effects.
 */
export async function resolveSettings({ values, given }: GivenSettings, dataPath: string): Promise<ClusterSettings> {
  const state = await readMachineState(dataPath);
  const small = given.small ?? (hasLittleMemory() && !values.processes);
  // A first start that was interrupted, for example during a restore, can leave an identity without any role's data.
  const hasRun = hasIdentity(dataPath) && (state !== undefined || existsSync(path.join(dataPath, "node-1")));
  const isNew = !hasRun && !existsSync(path.join(dataPath, "node-2"));
  const { masters } = await readKnownAddresses(dataPath, values.moved);
  const others = masters.filter(({ id }) => state?.masterIds.includes(id) !== true).map(({ address }) => address);
  const isStillOwn = state !== undefined && (await isOwnAddress(state.host));
  const advertiseHost = given.advertiseHost ?? (isStillOwn ? state.host : await addressTowards(others));
  return {
    ...values,
    ...(small && isNew ? smallShape : {}),
    ...state?.defaults,
    ...(state?.defaults.preset === "demo" && state.isPresetChosen !== true ? { preset: values.preset } : {}),
    ...(state?.isGatewayOpen === true ? { host: advertiseHost } : {}),
    ...given,
    small,
    advertiseHost,
    name: state?.name ?? (values.name || defaultName()),
  };
}

/** Derives a valid machine name from the first label of the host name. */
function defaultName(): string {
  return /[A-Za-z0-9][\w-]{0,57}/.exec(hostname())?.[0] ?? "machine";
}

/**
 * Returns the local address that routes to one of the given host:port addresses, or loopback if the list is empty. It
 * sends no packets. Errors: `unavailable` (no route).
 */
export async function addressTowards(addresses: readonly string[]): Promise<string> {
  if (addresses.length === 0) return "127.0.0.1";
  let cause: unknown;
  for (const { host, port } of addresses.map(splitAddress)) {
    await using socket = createSocket(host.includes(":") ? "udp6" : "udp4");
    cause = await new Promise((resolve) => socket.connect(port, host, (failure?: Error) => resolve(failure)));
    if (cause === undefined) return socket.address().address;
  }
  throw new HoldfastError(
    "unavailable",
    `This machine has no route to the masters at ${addresses.join(", ")}. Check its network connection. If the masters have new addresses, use --moved OLD=NEW.`,
    { cause },
  );
}
