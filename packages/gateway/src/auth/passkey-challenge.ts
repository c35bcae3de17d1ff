import { HoldfastError, minuteMs, phrase } from "@holdfast/base";
import type { RequestScope } from "../fs/ports.ts";
import { decryptState, encryptState } from "./secrets/encryptor.ts";
import type { SessionsDeps } from "./session-deps.ts";

/** A WebAuthn request for the browser. */
export interface PasskeyRequest {
  /** JSON for the browser's WebAuthn functions. */
  readonly options: string;
  /** The encrypted challenge, which the browser must send back with its response. */
  readonly state: Uint8Array;
}

/**
 * Random bytes for an authenticator to sign. The browser keeps an encrypted copy and sends it back, so that any gateway
 * can verify the signature.
 */
export interface Challenge {
  /** The bytes in base64url. */
  readonly challenge: string;
  readonly madeAtMs: number;
}

const challengeMsMax = 5 * minuteMs;

/** The purpose of a challenge. A challenge for signing in cannot be used to add a passkey, or the other way round. */
export type ChallengePurpose = "passkey sign-in" | "new passkey";

/** Builds the request for the browser. The request includes an encrypted copy of `options.challenge`. */
export async function requestOf(
  { encryptor, clock }: SessionsDeps,
  asked: { readonly purpose: ChallengePurpose; readonly options: { readonly challenge: string } },
  scope: RequestScope,
): Promise<PasskeyRequest> {
  const { purpose, options } = asked;
  const challenge: Challenge = { challenge: options.challenge, madeAtMs: Math.floor(clock.wallMs()) };
  const state = await encryptState(encryptor, purpose, challenge, scope.signal);
  return { options: JSON.stringify(options), state };
}

/**
 * Decrypts a challenge. Throws `unauthenticated` if this cluster did not issue the challenge, or if the challenge is
 * more than five minutes old.
 */
export async function challengeOf(
  { encryptor, clock }: SessionsDeps,
  { purpose, state }: { readonly purpose: ChallengePurpose; readonly state: Uint8Array },
  scope: RequestScope,
): Promise<Challenge> {
  const challenge = await decryptState<Challenge>(encryptor, purpose, state, scope.signal);
  if (challenge !== undefined && clock.wallMs() - challenge.madeAtMs <= challengeMsMax) return challenge;
  throw new HoldfastError(
    "unauthenticated",
    phrase("The passkey request has expired. Nothing was changed. Try again."),
  );
}
