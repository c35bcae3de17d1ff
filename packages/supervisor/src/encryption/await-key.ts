/** Obtains the disk key of a locked machine from the masters or from the unlock command. */
import { setTimeout as delay } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { errorMessageOf, HoldfastError, ignoringCodes, isHoldfastError, secondMs } from "@holdfast/base";
import {
  RequestUnlockRequestSchema,
  RequestUnlockResponseSchema,
  type RequestUnlockResponse,
} from "@holdfast/proto/encryption/v1/encryption";
import { fscryptKeyIdOf } from "@holdfast/runtime/node";
import { runUnlockCommand } from "./ask-backup-key.ts";
import { openWithBackupKey, openWithSecret, type KeyRecord } from "./disk-key.ts";
import type { MasterAccess } from "./key-store.ts";
import { openMasterLink } from "./master-link.ts";
import { describeLocked } from "./plan.ts";

const askIntervalMs = secondMs;
const commandIntervalMs = 10 * secondMs;

export interface AwaitKeyOptions {
  readonly records: readonly KeyRecord[];
  /** Undefined if the machine has never registered a secret, or if that file is lost. */
  readonly access: MasterAccess | undefined;
  /** Empty if there is none. */
  readonly unlockCommand: string;
  /** Returns whether somebody else has unlocked the folder in the meantime. */
  readonly isUnlocked: () => boolean;
  readonly signal: AbortSignal;
  /** Called with the reason for waiting, every second. It contains no names. */
  readonly onWaiting: (reason: string) => void;
  readonly report: (line: string) => void;
}

/** The outcome of `awaitKey`. `key` is undefined if somebody else has unlocked the folder. */
export interface ObtainedKey {
  readonly key: Uint8Array | undefined;
  readonly source: "masters" | "backupKey";
}

/** Keeps trying all ways to obtain the disk key until one of them succeeds. Errors: `cancelled`. */
export async function awaitKey(options: AwaitKeyOptions): Promise<ObtainedKey> {
  const found = new AbortController();
  const signal = AbortSignal.any([options.signal, found.signal]);
  const ways = [askMasters({ ...options, signal })];
  if (options.unlockCommand !== "") ways.push(runCommand({ ...options, signal }));
  try {
    return await Promise.race(ways);
  } finally {
    found.abort();
    await Promise.allSettled(ways);
  }
}

async function askMasters({ records, access, isUnlocked, signal, onWaiting }: AwaitKeyOptions): Promise<ObtainedKey> {
  const { slots = [], addresses = [] } = access ?? {};
  await using link = access && openMasterLink(access.authority);
  const request = create(RequestUnlockRequestSchema, { tokens: slots.map(({ token }) => Buffer.from(token, "hex")) });
  const known = new Set(addresses);
  for (; !isUnlocked(); await pause(askIntervalMs, signal)) {
    const answers =
      (await link?.askAll([...known], (client, call) => client.requestUnlock(request, call).catch(asUnknownToken))) ??
      [];
    const key = answers
      .flatMap(({ secret }) => (secret.length === 0 ? [] : slots.flatMap((slot) => openWithSecret(slot, secret) ?? [])))
      .find((each) => fscryptKeyIdOf(each) === records[0]?.keyId);
    if (key !== undefined) return { key, source: "masters" };
    for (const address of answers.flatMap(({ masterAddresses }) => masterAddresses)) known.add(address);
    if (!signal.aborted && !isUnlocked()) onWaiting(describeLocked(answers.map(({ verdict }) => verdict)));
  }
  return { key: undefined, source: "backupKey" };
}

/** A master that does not know the token has still answered, so its refusal must not count as an unreachable master. */
function asUnknownToken(error: unknown): RequestUnlockResponse {
  if (!isHoldfastError(error, "unauthenticated")) throw error;
  return create(RequestUnlockResponseSchema);
}

async function runCommand({ records, unlockCommand, signal, report }: AwaitKeyOptions): Promise<ObtainedKey> {
  for (let reported = ""; ; await pause(commandIntervalMs, signal)) {
    try {
      return {
        key: await openWithBackupKey(records, await runUnlockCommand(unlockCommand, signal)),
        source: "backupKey",
      };
    } catch (error) {
      if (!isHoldfastError(error, "precondition", "denied")) throw error;
      if (errorMessageOf(error) !== reported) report(`--unlock-command failed, and will be retried. ${error.message}`);
      reported = error.message;
    }
  }
}

async function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  await delay(delayMs, undefined, { signal }).catch(ignoringCodes("ABORT_ERR"));
  if (signal.aborted) throw new HoldfastError("cancelled", "Holdfast was stopped while it was locked.");
}
