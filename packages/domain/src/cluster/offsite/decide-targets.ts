/** Checks and decides changes to off-site targets. */
import { counted, equalBytes, listWords, ok, targetLimits } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { currentEpoch, isOutboundSuspended } from "../../kernel/suspension.ts";
import type { TableReader } from "../../store/tables.ts";
import { listMachines } from "../machines/state.ts";
import { isRestoring } from "../restore/state.ts";
import { findTarget, listTargets, type Settings, type TargetRow } from "./targets.ts";

const targetsMax = 8;
const textLengthMax = 1000;
const encryptedBytesMax = 32 * 1024;
const minutesPerDay = 24 * 60;
const intervalMinutes = { min: 15, max: 31 * minutesPerDay };
const { nameLengthMax, keptCountMax, verificationDaysMax } = targetLimits;
const bytesPerSecondMin = 100_000;

/** Refuses a request that names an unknown target. */
export function noSuchTarget(tables: TableReader): Refused {
  const names = listTargets(tables).map(({ settings }) => settings.name);
  const hint = names.length === 0 ? "Add one with `holdfast backup add`." : `The cluster has ${listWords(names)}.`;
  return refuse("notFound", `There is no off-site target with this name. ${hint}`);
}

function checkSettings(settings: Settings): Refused | undefined {
  const { name, location, endpoint, region, machine, startMinute, bytesPerSecondMax } = settings;
  if (name.length > nameLengthMax || !/^[a-z\d][\w.-]*$/i.test(name))
    return invalid(
      `A target's name must have 1 to ${nameLengthMax} letters, digits, dots, dashes or underscores, and begin with a letter or a digit.`,
    );
  if (![location, endpoint, region, machine].every((line) => line.length <= textLengthMax && !/\p{Cc}/u.test(line)))
    return invalid(
      `The location, endpoint, region and machine must each be one line of at most ${textLengthMax} characters.`,
    );
  const interval = settings.intervalMinutes;
  if (interval !== 0 && (interval < intervalMinutes.min || interval > intervalMinutes.max))
    return invalid(`The time between backups must be from ${intervalMinutes.min} minutes to 31 days.`);
  if (startMinute >= minutesPerDay) return invalid("The time of the backup must be from 00:00 to 23:59.");
  const kept = [settings.keepDaily, settings.keepWeekly, settings.keepMonthly];
  if (kept.every((count) => count === 0) || kept.some((count) => count > keptCountMax))
    return invalid(`Keep at least one snapshot, and at most ${keptCountMax} daily, weekly and monthly snapshots each.`);
  const { verificationDays = 1 } = settings;
  if (verificationDays < 1 || verificationDays > verificationDaysMax)
    return invalid(`The verification period must be from 1 to ${verificationDaysMax} days.`);
  if (bytesPerSecondMax !== 0 && bytesPerSecondMax < bytesPerSecondMin)
    return invalid("The bandwidth limit must be at least 100 kB per second.");
  return undefined;
}

/** Refuses a machine that cannot run jobs. Gateways that were started without a supervisor are not known here. */
export function checkMachine(tables: TableReader, { name, machine }: Settings): Refused | undefined {
  const machines = listMachines(tables);
  const row = machines.find((each) => each.name === machine);
  if (machine === "" || machines.length === 0 || row?.hasGateway === true) return undefined;
  const gateways = machines.filter(({ hasGateway }) => hasGateway).map((each) => each.name);
  return refuse(
    "precondition",
    row === undefined
      ? `The target ${name} needs the machine ${machine}, which is not part of the cluster. Choose one of these machines for it: ${gateways.join(", ")}.`
      : `Backups run on a gateway, and ${machine} has none. Add one with \`holdfast admin machine set ${machine} --gateway yes\`.`,
  );
}

/**
 * Checks a target that is about to be stored. It may replace a target with the same name only if its location is the
 * same. Errors: `invalidArgument`, `nameTaken`, `precondition`.
 */
export function checkCandidate(tables: TableReader, candidate: TargetRow): Refused | undefined {
  // The restore has suspended all targets. A snapshot of the incomplete cluster could displace the good ones.
  if (isRestoring(tables))
    return refuse(
      "precondition",
      "The cluster is still being restored. Add, change or resume off-site targets when the restore has finished.",
    );
  const { settings } = candidate;
  const refusal = checkSettings(settings) ?? checkSecretLengths(candidate) ?? checkMachine(tables, settings);
  if (refusal !== undefined) return refusal;
  const former = findTarget(tables, settings.name)?.settings;
  if (former !== undefined && (former.location !== settings.location || former.endpoint !== settings.endpoint))
    return refuse(
      "nameTaken",
      `The target ${former.name} already exists at ${former.location}, and its location cannot be changed. Choose another name, or remove the target first.`,
    );
  const others = listTargets(tables).filter((row) => row.settings.name !== settings.name);
  const twin = others.find((row) => placeOf(row.settings) === placeOf(settings));
  if (twin !== undefined) return refuse("nameTaken", `The target ${twin.settings.name} already uses this location.`);
  return others.length < targetsMax
    ? undefined
    : invalid(`A cluster can have at most ${counted(targetsMax, "off-site target")}.`);
}

function placeOf({ location, endpoint, machine }: Settings): string {
  return `${location.startsWith("s3://") ? endpoint : machine} ${location}`;
}

function checkSecretLengths(
  secrets: Pick<TargetRow, "encryptedCredentials" | "encryptedRepositoryKey">,
): Refused | undefined {
  const isTooLong =
    Math.max(secrets.encryptedCredentials.length, secrets.encryptedRepositoryKey.length) > encryptedBytesMax;
  return isTooLong ? invalid("The credentials or the certificate are too long.") : undefined;
}

/** Stores a target that an administrator has confirmed. Errors: see `checkCandidate`. */
export function decideStoreTarget(tables: TableReader, candidate: TargetRow): DecideResult {
  const former = findTarget(tables, candidate.settings.name);
  const change = former === undefined ? "added" : isOutboundSuspended(tables, former) ? "resumed" : "changed";
  const target = { ...candidate, accessEpoch: currentEpoch(tables) };
  return checkCandidate(tables, candidate) ?? decided({ kind: "offsiteTargetSet", target, change });
}

/** Changes the settings that need no connection test. Errors: `notFound`, and those of `checkCandidate`. */
export function decideChangeTarget(tables: TableReader, { settings }: CommandOf<"changeOffsiteTarget">): DecideResult {
  const target = findTarget(tables, settings?.name ?? "");
  if (settings === undefined || target === undefined) return noSuchTarget(tables);
  const { region, machine } = target.settings;
  return decideStoreTarget(tables, { ...target, settings: { ...settings, region, machine } });
}

/** Stores a target's re-encrypted secrets, unless they have changed in the meantime. Errors: `invalidArgument`. */
export function decideResealTarget(tables: TableReader, command: CommandOf<"resealOffsiteTarget">): DecideResult {
  const { name, formerEncryptedRepositoryKey, encryptedCredentials, encryptedRepositoryKey } = command;
  const former = findTarget(tables, name);
  if (former === undefined || !equalBytes(former.encryptedRepositoryKey, formerEncryptedRepositoryKey))
    return unchanged;
  const target = { ...former, encryptedCredentials, encryptedRepositoryKey };
  return checkSecretLengths(target) ?? ok({ events: [{ kind: "offsiteTargetSet", target, change: "" }], outcome: {} });
}
