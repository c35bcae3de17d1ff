import { create } from "@bufbuild/protobuf";
import { anonymousClient, FairQueue, HoldfastError, networkOf, secondMs, toHex } from "@holdfast/base";
import { AttemptKeySchema, CountAttemptsSchema, type AttemptKey } from "@holdfast/proto/master/v1/sign_in";
import { linkAbort, type LinkedAbort, type Random, type Timers } from "@holdfast/runtime";
import type { Masters, RequestScope } from "../fs/ports.ts";
import { ownsDevice } from "./device-token.ts";
import type { Encryptor } from "./encryptor.ts";
import { tokenSha256 } from "./token.ts";

/** A request is delayed for up to this time instead of refused, so that several devices can sign in at once. */
const delayMsMax = 4000;
/** When more requests are delayed, the IP address with the most of them has its newest one refused. */
const waitingMax = 200;

/** A counter that an attempt is charged to. The masters receive only a hash of `value`. */
export interface Attempt {
  readonly kind: "account" | "device" | "address" | "message" | "authenticator" | "link";
  readonly value: string;
}

/**
 * Rate-limits attempts at secrets that can be guessed, across all gateways. An attempt counts as failed until a later
 * command reports it as successful by including its `keysOf`.
 */
export interface Attempts {
  /** Counts an attempt. Call it before checking the secret. Errors: tooBusy (with the time to wait), unavailable. */
  admit(attempts: readonly Attempt[], signal: AbortSignal): Promise<void>;
}

type SigningInClient = { readonly email: string; readonly deviceToken?: string | undefined };

/** Converts attempts to their form in commands. */
export function keysOf(attempts: readonly Attempt[]): AttemptKey[] {
  return attempts.map(({ kind, value }) => create(AttemptKeySchema, { kind, valueSha256: tokenSha256(value) }));
}

/**
 * Returns the counters for a sign-in: first that of the known browser, or else the account's, then the IP address's.
 */
export async function attemptsOf(
  deps: { readonly encryptor: Encryptor },
  client: SigningInClient & { readonly ip: string | undefined },
  scope: RequestScope,
): Promise<readonly Attempt[]> {
  return [await ownerAttemptOf(deps, client, scope), ...addressAttempts(client.ip)];
}

/** Returns the counter for sending a code. A known browser has its own counter, which nobody else can use up. */
export async function codeAttemptOf(
  deps: { readonly encryptor: Encryptor },
  client: SigningInClient,
  scope: RequestScope,
): Promise<Attempt> {
  return { ...(await ownerAttemptOf(deps, client, scope)), kind: "message" };
}

async function ownerAttemptOf(
  deps: { readonly encryptor: Encryptor },
  { email, deviceToken }: SigningInClient,
  scope: RequestScope,
): Promise<Attempt> {
  const isOwnDevice = deviceToken !== undefined && (await ownsDevice(deps, { email, deviceToken }, scope.signal));
  return isOwnDevice ? { kind: "device", value: deviceToken } : { kind: "account", value: email };
}

/**
 * Adds the counter for authenticator codes to the result of `attemptsOf`. The counter depends on the password, so an
 * owner who changes a stolen password does not inherit the thief's delays.
 */
export function withAuthenticatorAttempt(attempts: readonly Attempt[], passwordHash: string): readonly Attempt[] {
  return [...attempts, { kind: "authenticator", value: `${attempts[0]?.value} ${passwordHash}` }];
}

/** Returns the counters for sending a reset link. Anybody can request one, so links are counted apart from codes. */
export function linkAttempts(email: string, ip: string | undefined): readonly Attempt[] {
  return [{ kind: "message", value: `link to ${email}` }, ...addressAttempts(ip)];
}

/** Returns the counter of an IP address. There is none behind an untrusted proxy, where all users share one address. */
export function addressAttempts(ip: string | undefined): readonly Attempt[] {
  return ip === undefined ? [] : [{ kind: "address", value: networkOf(ip) }];
}

/** Implements `Attempts` with the masters. */
export function createAttempts(deps: {
  readonly masters: Masters;
  readonly timers: Timers;
  readonly random: Random;
}): Attempts {
  const { masters, timers, random } = deps;
  const waiting = new FairQueue<LinkedAbort>({ perClientMax: waitingMax, totalMax: waitingMax });
  const wait = async (waitMs: number, attempts: readonly Attempt[], signal: AbortSignal): Promise<void> => {
    const place = linkAbort(signal);
    const client = anonymousClient(attempts.find(({ kind }) => kind === "address")?.value);
    const evicted = waiting.push(client, place);
    evicted?.abort();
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
      let leftMs = delayMsMax;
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
  const seconds = Math.ceil(waitMs / secondMs);
  const time = seconds <= 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} minutes`;
  const advice = attempts.some(({ kind }) => kind === "authenticator")
    ? "A recovery code works at once. If these attempts were not yours, somebody has your password: change it."
    : `The ${attempts[0]?.kind === "link" ? "link" : "account"} is not locked.`;
  return new HoldfastError("tooBusy", `Too many attempts. Wait ${time}, then try again. ${advice}`);
}
