import { readFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, ignoreSystemError, joinAddress, parseObject, splitAddress } from "@holdfast/base";
import { readAddresses, spareCopies, type ClusterAddresses } from "@holdfast/runtime/node";
import type { ClusterSettings } from "../settings.ts";

/** Content of `machine.json`: what this machine needs in order to start while no leader answers. */
export interface MachineState {
  /** Identifies the machine to the leader. */
  readonly secret: string;
  /** It began its cluster, and did not join it. */
  readonly isFirst: boolean;
  readonly name: string;
  /** The address at which others last reached it. */
  readonly host: string;
  readonly masterIds: readonly number[];
  readonly hasGateway: boolean;
  /** Without `--host`, its gateway listens on `host`, because another one served plain HTTP to the network when it joined. */
  readonly isGatewayOpen: boolean;
  /** `defaults.preset` was asked for. Earlier versions also stored their default there. */
  readonly isPresetChosen?: boolean;
  /** From earlier starts; flags override them. */
  readonly defaults: Partial<
    Pick<ClusterSettings, "masters" | "chunkservers" | "preset" | "port" | "basePort" | "moreData">
  >;
}

/** The part of a machine's state that remembers a preset. "auto" is stored as earlier versions stored their default. */
export function withPreset(
  defaults: MachineState["defaults"],
  preset: ClusterSettings["preset"],
): Pick<MachineState, "defaults" | "isPresetChosen"> {
  return { isPresetChosen: preset !== "auto", defaults: { ...defaults, preset: preset === "auto" ? "demo" : preset } };
}

/** Undefined before the first start. Errors: `precondition` (the file is damaged). */
export async function readMachineState(dataPath: string): Promise<MachineState | undefined> {
  const file = path.join(dataPath, "machine.json");
  const text = await readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
    throw new HoldfastError("precondition", `${file} can't be read (${error.code}). Nothing was changed.`);
  });
  if (text === undefined) return undefined;
  const state = parseObject(text);
  if (typeof state?.["secret"] === "string" && Array.isArray(state["masterIds"]))
    return state as unknown as MachineState;
  throw new HoldfastError(
    "precondition",
    `${file} is damaged, and has no sound spare copy. Nothing was changed. On the machine that began the cluster, delete it and start with the flags of the first start. Any other machine has to be removed from the cluster, and join with an empty folder.`,
  );
}

/** Durable when it settles. */
export function writeMachineState(dataPath: string, state: MachineState): Promise<void> {
  return writeIfChanged(path.join(dataPath, "machine.json"), state);
}

/** Path of the file from which this machine's processes learn where the others are. */
export function addressesFileOf(dataPath: string): string {
  return path.join(dataPath, "addresses.json");
}

/** Durable when it settles. */
export function writeAddresses(dataPath: string, { masters, gateways }: ClusterAddresses): Promise<void> {
  const sorted = masters.map(({ id, address }) => ({ id, address })).sort((left, right) => left.id - right.id);
  return writeIfChanged(addressesFileOf(dataPath), { masters: sorted, gateways });
}

/**
 * Keeps what `--moved` said until the leader knows it too. A leader learns the new address of a master from the report
 * of its machine, and until then answers with the old one. Masters that went back to it would lose each other for good.
 */
export class PendingMoves {
  readonly #byMasterId = new Map<number, { readonly from: string; readonly to: string }>();

  /** Takes the stored addresses without and with the moves. */
  constructor(before: ClusterAddresses["masters"], after: ClusterAddresses["masters"]) {
    for (const { id, address: from } of before) {
      const to = after.find((master) => master.id === id)?.address ?? from;
      if (to !== from) this.#byMasterId.set(id, { from, to });
    }
  }

  /** The addresses of a leader's answer, with those replaced that it has not heard to have moved. */
  applyTo(answered: ClusterAddresses["masters"]): ClusterAddresses["masters"] {
    return answered.map(({ id, address }) => {
      const move = this.#byMasterId.get(id);
      if (move?.from === address) return { id, address: move.to };
      this.#byMasterId.delete(id);
      return { id, address };
    });
  }
}

/** The stored addresses, with hosts replaced as `moved` says ("OLD=NEW"). Errors: `invalidArgument`. */
export async function readKnownAddresses(dataPath: string, moved: readonly string[]): Promise<ClusterAddresses> {
  const newHosts = new Map(
    moved.map((pair) => {
      const [, from, to] = /^([\w.:-]+)=([\w.:-]+)$/.exec(pair) ?? [];
      if (from !== undefined && to !== undefined) return [from, to];
      throw new HoldfastError("invalidArgument", `--moved takes OLD=NEW, such as 10.0.0.1=10.0.1.1, not "${pair}".`);
    }),
  );
  const { masters = [], gateways = [] } = (await readAddresses(addressesFileOf(dataPath))) ?? {};
  const move = (address: string): string => {
    const { host, port } = splitAddress(address);
    return joinAddress(newHosts.get(host) ?? host, port);
  };
  return { masters: masters.map(({ id, address }) => ({ id, address: move(address) })), gateways };
}

/** Most calls change nothing, and must then work on a full disk. An unreadable file is replaced. */
async function writeIfChanged(file: string, value: object): Promise<void> {
  const text = `${JSON.stringify(value, undefined, 2)}\n`;
  if ((await readFile(file, "utf8").catch(ignoreSystemError)) !== text) await spareCopies.write(file, text);
}
