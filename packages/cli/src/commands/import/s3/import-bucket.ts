/** Imports one bucket: prepares it, copies its keys, compares both sides, and applies its settings. */
import { setMaxListeners } from "node:events";
import { checkKey, counted } from "@holdfast/base";
import type { S3Access } from "@holdfast/offsite/node";
import { createLimit, forEachConcurrently } from "@holdfast/runtime";
import type { Session } from "../../../session.ts";
import { journalFileOf } from "../journal-file.ts";
import type { ImportReport } from "../report.ts";
import { historiesIn, joinHistories, originSuffixOf, type JoinedHistories, type TargetListing } from "./histories.ts";
import { importKey, pathOf, type BucketImport, type ImportChoices } from "./import-key.ts";
import { Journal } from "./journal.ts";
import { findOmittedKeys, readUnlisted, withConfirmedDeletions, type OmissionListener } from "./omitted-keys.ts";
import { planKey, type KeyHistories } from "./plan.ts";
import { reasons, type ReasonCode } from "./reasons.ts";
import { listSource, type ListingScope } from "./source-listing.ts";
import { checkPermissions, readSettings, type OnSkipped, type SourceSettings } from "./source-settings.ts";
import { Source } from "./source.ts";
import { errorOf, Target } from "./target.ts";

/** The keys to import from one bucket. */
export interface Selection {
  readonly bucket: string;
  /** None of the prefixes begins with another one. The empty prefix selects the whole bucket. */
  readonly prefixes: readonly string[];
  /** The name of the bucket in Holdfast. */
  readonly targetBucket: string;
  /** The keys that the source should have, according to something other than its listings. */
  readonly expectedKeys?: readonly string[] | undefined;
}

/** What all buckets of one run share. */
export interface ImportRun {
  readonly session: Session;
  readonly access: S3Access;
  readonly choices: ImportChoices;
  /** The largest number of concurrent requests for small objects. */
  readonly requestsMax: number;
  readonly report: ImportReport;
  readonly signal: AbortSignal;
}

/** Enough keys are in progress to fill the next batches while the earlier ones are being committed. */
const keysAtOnceMax = 384;
const mediumObjectsMax = 16;
const largeObjectsMax = 4;
/** The final comparison remembers this many failed keys, so that it does not report them twice. */
const failedKeysMax = 100_000;

/** See `holdfast.imports.v1.SettingResult.name`. */
const suspendedVersioning = "suspended versioning";

interface Pass extends BucketImport {
  readonly onSkipped: OnSkipped;
  /** False if a dry run has not created the bucket. */
  readonly hasTarget: boolean;
  readonly wasVersioningEnabled: boolean;
  readonly failedKeys: Set<string>;
  /** The expected keys that the source has not listed so far. */
  readonly unlistedKeys: Set<string>;
}

/** Imports a bucket. Failures of single keys go into the report. Throws if the bucket as a whole can't be imported. */
export async function importBucket(run: ImportRun, selection: Selection): Promise<void> {
  const { bucket, prefixes, targetBucket, expectedKeys } = selection;
  const { choices, report } = run;
  const stop = new AbortController();
  const signal = AbortSignal.any([run.signal, stop.signal]);
  setMaxListeners(0, signal);
  const source = new Source(bucket, run.access, signal);
  const originSuffix = originSuffixOf(run.access.endpoint, bucket);
  const target = new Target(run.session, { bucket: targetBucket, originSuffix }, signal);
  let journal: Journal | undefined;
  const onSkipped: OnSkipped = (reason, detail) => report.notImported(bucket, reasons[reason], detail);
  try {
    const settings = await readSettings(source, prefixes[0] ?? "", onSkipped);
    const limits = {
      requests: createLimit(run.requestsMax),
      medium: createLimit(mediumObjectsMax),
      large: createLimit(Math.min(run.requestsMax, largeObjectsMax)),
    };
    const common = {
      source,
      target,
      signal,
      limits,
      choices,
      report,
      settings,
      onSkipped,
      failedKeys: new Set<string>(),
      unlistedKeys: expectedKeysWithin(selection, report),
    };
    const pass = { ...common, ...(await prepare(target, settings, run)) };
    ({ journal } = pass);
    if (settings.versioning !== undefined) onSkipped("versionIds");
    for (const prefix of prefixes) await copyPrefix(pass, prefix, () => stop.abort());
    await forEachConcurrently(pass.unlistedKeys, { concurrencyMax: run.requestsMax, signal }, (key) =>
      copyUnlisted(pass, key).catch((error: unknown) => report.failed(pathOf(pass, key), error)),
    );
    if (settings.hidesNestedKeys && expectedKeys === undefined) onSkipped("listingUnverified");
    for (const prefix of prefixes) await compareListings(pass, prefix);
    await applySettings(pass);
  } finally {
    stop.abort();
    source.close();
    journal?.close();
  }
}

async function prepare(
  target: Target,
  { versioning }: SourceSettings,
  { session, choices, report, signal }: ImportRun,
) {
  const { isDryRun } = choices;
  const wanted = { hasVersioning: versioning !== undefined, hasObjectLock: versioning?.hasObjectLock === true };
  const { isNew, entryId, versioning: former } = await target.call("prepareBucket", { ...wanted, isDryRun });
  if (isNew) report.count("bucket");
  const wasEnabled = former !== undefined && former.isSuspended !== true;
  if (!isNew && !wasEnabled && versioning?.isSuspended === false)
    report.note(`The source has versioning, so the import enables it for the existing folder "${target.bucket}".`);
  const file = await journalFileOf(session, [target.originSuffix, entryId], signal);
  const journal = new Journal(file, { isReadOnly: isDryRun, onFailure: (message) => report.note(message) });
  if (wanted.hasVersioning && !wasEnabled) journal.recordBucket({ hasEnabledVersioning: true });
  return {
    journal,
    wasVersioningEnabled: wasEnabled,
    hasTarget: !isNew || !isDryRun,
    hasDefaultRetention: former?.defaultMode !== undefined,
  };
}

function keysOf(pass: Pass, scope: ListingScope): AsyncIterable<JoinedHistories> {
  const { source, target, settings, hasTarget } = pass;
  const nothing: TargetListing = {
    histories: { next: async () => ({ done: true, value: undefined }) },
    historyOf: async () => [],
  };
  const keys = joinHistories(historiesIn(listSource(source, scope)), hasTarget ? target.list(scope.prefix) : nothing);
  return settings.hasExactListings && !settings.hidesNestedKeys
    ? keys
    : withConfirmedDeletions(source, scope, keys, listenerOf(pass, scope));
}

function listenerOf(pass: Pass, { prefix }: ListingScope): OmissionListener {
  const { report, failedKeys } = pass;
  return {
    onDenied: () =>
      report.note(
        `The import could not check that the source listed every object in ${pathOf(pass, prefix)}, because the access key may not list the folder.`,
      ),
    onUnlisted(key) {
      if (pass.unlistedKeys.has(key)) return;
      if (!failedKeys.has(key)) report.notImported(pathOf(pass, key), reasons.notListed);
      if (failedKeys.size < failedKeysMax) failedKeys.add(key);
    },
  };
}

function scopeOf({ settings }: Pass, prefix: string): ListingScope {
  return { prefix, hasVersions: settings.versioning !== undefined };
}

function withRecordedId({ journal }: Pass, histories: JoinedHistories): JoinedHistories {
  return { ...histories, recordedId: histories.key === "" ? undefined : journal.read(histories.key) };
}

/** Copies the listed keys, and then those that the source has omitted from a listing with several pages. */
async function copyPrefix(pass: Pass, prefix: string, cancel: () => void): Promise<void> {
  const { source, target, settings, choices } = pass;
  let isTruncated = false;
  const scope = { ...scopeOf(pass, prefix), onTruncated: () => void (isTruncated = true) };
  await copyKeys(pass, keysOf(pass, scope), cancel);
  if (!isTruncated || settings.hasExactListings || choices.isDryRun) return;
  await copyKeys(pass, findOmittedKeys(source, scope, target.list(prefix), listenerOf(pass, scope)), cancel);
}

/** `cancel` is called when an error ends the import, so that the requests for other keys stop too. */
async function copyKeys(pass: Pass, keys: AsyncIterable<JoinedHistories>, cancel: () => void): Promise<void> {
  const running = new Map<string, Promise<boolean>>();
  let permissions: Promise<void> | undefined;
  const copy = async (histories: KeyHistories, earlier: readonly Promise<unknown>[]): Promise<boolean> => {
    const { key, source } = histories;
    const sample =
      permissions === undefined && !key.endsWith("/") && checkKey(key) === undefined
        ? source.find((item) => !item.isDeleteMarker)
        : undefined;
    if (sample !== undefined) permissions = checkPermissions(pass.source, sample, pass);
    await Promise.all([permissions, ...earlier]);
    return importKey(pass, histories);
  };
  let failure: { readonly thrown: unknown } | undefined;
  const options = { concurrencyMax: keysAtOnceMax, signal: pass.signal };
  await forEachConcurrently(keys, options, async (histories) => {
    const { key } = histories;
    if (histories.source.length > 0) pass.unlistedKeys.delete(key);
    if (pass.failedKeys.has(key)) return;
    // The key "a" may have been deleted before "a/b" was stored. A name can't be both a file and a folder, so "a" is first.
    const copying = copy(
      withRecordedId(pass, histories),
      folderNamesOf(key).flatMap((name) => running.get(name) ?? []),
    );
    running.set(key, copying);
    try {
      if (!(await copying) && pass.failedKeys.size < failedKeysMax) pass.failedKeys.add(key);
    } catch (thrown) {
      failure ??= { thrown };
      cancel();
      throw failure.thrown;
    } finally {
      running.delete(key);
    }
  });
}

function expectedKeysWithin({ prefixes, expectedKeys = [] }: Selection, report: ImportReport): Set<string> {
  const within = expectedKeys.filter((key) => prefixes.some((prefix) => key.startsWith(prefix)));
  const outsideCount = expectedKeys.length - within.length;
  if (outsideCount > 0) report.note(`The import ignores ${counted(outsideCount, "key")} outside the chosen prefixes.`);
  return new Set(within);
}

/** Copies or verifies the current version of an expected key that the source has not listed. */
async function copyUnlisted(pass: Pass, key: string): Promise<void> {
  const skip = (reason: ReasonCode) => pass.report.notImported(pathOf(pass, key), reasons[reason]);
  if (checkKey(key) !== undefined) return skip("invalidKey");
  const { hasVersions } = scopeOf(pass, key);
  const item = await readUnlisted(pass.source, key, hasVersions);
  if (item === "missing") return skip("keyNotFound");
  if (hasVersions) skip("historyNotListed");
  const target = pass.hasTarget ? await pass.target.historyOf(key) : [];
  if (item === "deleted") return target.length > 0 ? skip("deletedOnSource") : undefined;
  const histories = withRecordedId(pass, { key, source: [item], target, isTruncated: false });
  // The versions that earlier runs have imported may still exist on the source.
  for (const finding of planKey(histories, pass.choices).findings) if (finding !== "deletedOnSource") skip(finding);
  await importKey(pass, histories);
}

/** Returns "a" and "a/b" for the key "a/b/c". */
function folderNamesOf(key: string): string[] {
  return Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index));
}

/** Lists both sides again, and reports every difference. */
async function compareListings(pass: Pass, prefix: string): Promise<void> {
  const { report, choices, failedKeys } = pass;
  for await (const histories of keysOf(pass, scopeOf(pass, prefix))) {
    const { key, isTruncated } = histories;
    if (pass.unlistedKeys.has(key)) continue;
    const path = pathOf(pass, key);
    const { pending, findings } = planKey(withRecordedId(pass, histories), choices);
    for (const finding of findings)
      report.notImported(path, reasons[finding], finding === "invalidKey" ? checkKey(key)?.message : undefined);
    if (isTruncated) report.notImported(path, reasons.tooManyVersions);
    const isExplained = choices.isDryRun || failedKeys.has(key) || failedKeys.size === failedKeysMax;
    if (pending.length > 0 && !isExplained) report.notImported(path, reasons.changedDuringImport);
  }
}

async function applySettings(pass: Pass): Promise<void> {
  const { source, target, settings, choices, report, journal, onSkipped } = pass;
  const { versioning, ...documents } = settings;
  const { isDryRun, overwrites } = choices;
  const recorded = journal.readBucket();
  const settingNames = new Set(recorded.settingNames);
  // The import suspends versioning only if it has enabled versioning itself.
  const isUsersVersioning = pass.wasVersioningEnabled && !recorded.hasEnabledVersioning;
  const { results } = await target.call("finishBucket", {
    ...documents,
    ...(versioning && { versioning }),
    isDryRun,
    overwrites,
    keptNames: [...settingNames, ...(isUsersVersioning ? [suspendedVersioning] : [])],
  });
  for (const { name, hasConflict, error, isUnsupported, isDisabled } of results) {
    if (error !== undefined) report.failed(`${source.bucket} (${name})`, errorOf(error));
    else if (hasConflict) onSkipped("settingKept", name);
    else if (isUnsupported) onSkipped("otherSetting", name);
    else if (isDisabled) onSkipped("lifecycleDisabled");
    else report.count("bucket setting");
    if (error === undefined && !hasConflict && !isUnsupported && name !== suspendedVersioning) settingNames.add(name);
  }
  journal.recordBucket({ settingNames: [...settingNames], hasEnabledVersioning: false });
}
