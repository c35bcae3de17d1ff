import { create } from "@bufbuild/protobuf";
import { anonymousClient, FairQueue, HoldfastError, networkOf, toHex } from "@holdfast/base";
import { AttemptKeySchema, CountAttemptsSchema, type AttemptKey } from "@holdfast/proto/master/v1/sign_in";
import { linkAbort, type LinkedAbort, type Random, type Timers } from "@holdfast/runtime";
import type { Masters, RequestScope } from "../fs/ports.ts";
import { ownsDevice } from "./device-token.ts";
import type { Encryptor } from "./encryptor.ts";
import { tokenSha256 } from "./token.ts";

/** Short waits are waited here instead of being refused, so that several devices can sign in at the same time. */
const waitedMsMax = 4000;
/** Beyond this number, the address with the most waiting requests has its newest one refused. */
const waitingMax = 200;

/** Under what an attempt is counted. `value` is only sent as a hash. */
export interface Attempt {
  readonly kind: "account" | "device" | "address" | "message" | "authenticator" | "link";
  readonly value: string;
}

/**
 * Counts attempts at something that can be guessed, for all gateways together. An attempt counts until it is reported as
 * successful to the masters, with `keysOf` in the command that follows from it.
 */
export interface Attempts {
  /** Called before the check. Errors: tooBusy, with the seconds to wait; unavailable. */
  admit(attempts: readonly Attempt[], signal: AbortSignal): Promise<void>;
}

/** Converts attempts to their form in commands. */
export function keysOf(attempts: readonly Attempt[]): AttemptKey[] {
  return attempts.map(({ kind, value }) => create(AttemptKeySchema, { kind, valueSha256: tokenSha256(value) }));
}

/** What an attempt to sign in to an account counts for. */
export async function attemptsOf(
  deps: { readonly encryptor: Encryptor },
  {
    email,
    ip,
    deviceToken,
  }: { readonly email: string; readonly ip: string | undefined; readonly deviceToken?: string | undefined },
  scope: RequestScope,
): Promise<readonly Attempt[]> {
  const isOwnDevice = deviceToken !== undefined && (await ownsDevice(deps, { email, deviceToken }, scope.signal));
  const own: Attempt = isOwnDevice ? { kind: "device", value: deviceToken } : { kind: "account", value: email };
  return [own, ...addressAttempts(ip)];
}

/** A code that is sent. The owner's own browsers have their own number, which nobody else can use up. */
export async function codeAttemptOf(
  deps: { readonly encryptor: Encryptor },
  client: { readonly email: string; readonly deviceToken?: string | undefined },
  scope: RequestScope,
): Promise<Attempt> {
  const [own] = await attemptsOf(deps, { ...client, ip: undefined }, scope);
  return { kind: "message", value: own?.value ?? client.email };
}

/**
 * Adds the count for codes of an authenticator app to the result of `attemptsOf`. It depends on the password, so an owner who
 * changes a stolen one does not inherit the thief's waits.
 */
export function withAuthenticatorAttempt(attempts: readonly Attempt[], passwordHash: string): readonly Attempt[] {
  return [...attempts, { kind: "authenticator", value: `${attempts[0]?.value} ${passwordHash}` }];
}

/** A link that is sent. Everybody may ask for one, so it is not counted with the codes that the owner needs. */
export function linkAttempts(email: string, ip: string | undefined): readonly Attempt[] {
  return [{ kind: "message", value: `link to ${email}` }, ...addressAttempts(ip)];
}

/** Behind an untrusted proxy all users share an address, so it is not counted there. */
export function addressAttempts(ip: string | undefined): readonly Attempt[] {
  return ip === undefined ? [] : [{ kind: "address", value: networkOf(ip) }];
}

/** Implements `Attempts` with the masters. */
export function createAttempts({
  masters,
  timers,
  random,
}: {
  readonly masters: Masters;
  readonly timers: Timers;
  readonly random: Random;
}): Attempts {
  const waiting = new FairQueue<LinkedAbort>({ perClientMax: waitingMax, totalMax: waitingMax });
  const wait = async (waitMs: number, attempts: readonly Attempt[], signal: AbortSignal): Promise<void> => {
    const place = linkAbort(signal);
    waiting.push(anonymousClient(attempts.find(({ kind }) => kind === "address")?.value), place)?.abort();
    try {
      await timers.sleep(waitMs, place.signal);
    } catch (thrown) {
      throw signal.aborted ? thrown : tooMany(waitMs, attempts);
    } finally {
      waiting.delete(place);
      place.release();
    }
  };
  const count = async (attempts: readonly Attempt[], signal: AbortSignal): Promise<number> => {
    const value = create(CountAttemptsSchema, { keys: keysOf(attempts) });
    const requestId = toHex(random.bytes(16));
    const { outcome } = await masters.execute(
      { case: "countAttempts", value },
      { signal, requestId, actor: "sign-in" },
    );
    return Number(outcome?.waitMs ?? 0n);
  };
  return {
    async admit(attempts, signal) {
      let leftMs = waitedMsMax;
      for (;;) {
        const waitMs = await count(attempts, signal);
        if (waitMs === 0) return;
        if (waitMs > leftMs) throw tooMany(waitMs, attempts);
        leftMs -= waitMs;
        await wait(waitMs, attempts, signal);
      }
    },
  };
}

function tooMany(waitMs: number, attempts: readonly Attempt[]): HoldfastError {
  const seconds = Math.ceil(waitMs / 1000);
  const time = seconds <= 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} minutes`;
  const advice = attempts.some(({ kind }) => kind === "authenticator")
    ? "A recovery code works at once. If these attempts were not yours, somebody has your password: change it."
    : `The ${attempts[0]?.kind === "link" ? "link" : "account"} is not locked.`;
  return new HoldfastError("tooBusy", `Too many attempts. Wait ${time}, then try again. ${advice}`);
}
