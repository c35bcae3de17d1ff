import path from "node:path";
import { errorMessageOf, HoldfastError, splitAddress } from "@holdfast/base";
import { hasIdentity, readClusterId } from "../data-directory.ts";
import { readKnownAddresses, readMachineState } from "../machine/machine-file.ts";
import { resolveSettings, smallShape, type GivenSettings } from "../machine/resolve-settings.ts";
import type { ClusterOptions } from "../machine/start-machine.ts";
import { listenAsSeed, readSeedKeys } from "./channel.ts";
import { findOwnAddress, type Waiting } from "./own-address.ts";
import { parseSeeds } from "./plan.ts";
import { SeededMachine } from "./seeded-machine.ts";

/** A machine that was started with `--seeds`. Disposing it closes its port. */
export interface OpenSeeds extends AsyncDisposable {
  readonly machine: SeededMachine;
  /** The settings, with the advertised address and the defaults of a machine with seeds. */
  readonly asked: GivenSettings;
  /** The port on which this machine answers other machines. */
  readonly port: number;
  /** Whether this machine may be given the master role without asking for it. */
  readonly mayBecomeMaster: boolean;
}

/** With at least this many seeds, the masters run on the seeds, so that the other machines can be removed easily. */
const mastersWanted = 3;

/**
 * Checks the seeds and their secret, and begins to answer other machines. Returns undefined without `--seeds`. Nothing is
 * written. Errors: `invalidArgument`, `precondition`, `unavailable`, `cancelled`.
 */
export async function openSeeds(
  { values, given }: GivenSettings,
  dataPath: string,
  options: Pick<ClusterOptions, "callerDirectory" | "report"> & Waiting,
): Promise<OpenSeeds | undefined> {
  if (values.seeds.length === 0) {
    if (values.joinSecretFile === "") return undefined;
    // Without this check, a machine whose seeds were forgotten would create a cluster of its own.
    throw new HoldfastError(
      "invalidArgument",
      "--join-secret-file is set, but --seeds is not. Nothing was changed. Set both or neither.",
    );
  }
  const parsed = parseSeeds(values.seeds);
  if (!parsed.ok) throw new HoldfastError("invalidArgument", parsed.error);
  const seeds = parsed.value;
  const secretFile = values.joinSecretFile && path.resolve(options.callerDirectory, values.joinSecretFile);
  readSeedKeys(secretFile);
  const state = await readMachineState(dataPath);
  const { host, seed } = await findOwnAddress(
    seeds,
    { givenHost: given.advertiseHost, storedHost: state?.host },
    options,
  );
  const { port } = splitAddress(seed || seeds.join(",").replace(/,.*/, ""));
  await refuseMasterPort(dataPath, state?.masterIds ?? [], port);
  const asked: GivenSettings =
    state !== undefined && hasIdentity(dataPath)
      ? { values, given: { ...given, advertiseHost: host } }
      : {
          values: { ...values, ...smallShape, preset: "production" },
          given: {
            basePort: port + 1,
            ...(values.gateway === "no" ? {} : { port: values.port }),
            ...given,
            advertiseHost: host,
          },
        };
  const { name } = await resolveSettings(asked, dataPath);
  const clusterId = hasIdentity(dataPath) ? await readClusterId(dataPath) : "";
  const machine = new SeededMachine({ ...options, seeds, ownSeed: seed, secretFile, dataPath, name, clusterId });
  let lastError = "";
  const onError = (error: unknown): void => {
    if (errorMessageOf(error) !== lastError)
      options.report(`Another machine could not be answered. ${errorMessageOf(error)}`);
    lastError = errorMessageOf(error);
  };
  const listener = await listenAsSeed({
    host,
    port,
    secretFile,
    answer: (request) => machine.answer(request),
    onError,
  });
  return { ...listener, machine, asked, port, mayBecomeMaster: seed !== "" || seeds.length < mastersWanted };
}

/** A master of a cluster that was built without seeds may use their port, and other machines know it by that address. */
async function refuseMasterPort(dataPath: string, masterIds: readonly number[], port: number): Promise<void> {
  const { masters } = await readKnownAddresses(dataPath, []);
  const master = masters.find(({ id, address }) => masterIds.includes(id) && splitAddress(address).port === port);
  if (master === undefined) return;
  throw new HoldfastError(
    "precondition",
    `The seeds use port ${port}, but master-${master.id} on this machine already uses it. Nothing was changed. Add another port to each of the --seeds, such as HOST:${port - 1}.`,
  );
}
