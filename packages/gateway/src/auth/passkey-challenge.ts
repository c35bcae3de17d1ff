import { decodeUtf8, encodeUtf8, HoldfastError, isFailedPrecondition } from "@holdfast/base";
import type { RequestScope } from "../fs/ports.ts";
import type { SessionsDeps } from "./session-deps.ts";

/** What a browser needs, and what it has to send back with its answer. */
export interface PasskeyRequest {
  /** JSON for the browser's WebAuthn functions. */
  readonly options: string;
  /** The challenge, encrypted. */
  readonly state: Uint8Array;
}

/** Random bytes for an authenticator to sign. The browser keeps them, so that any gateway can check the answer. */
export interface Challenge {
  /** As base64url. */
  readonly challenge: string;
  readonly madeAtMs: number;
}

const challengeMsMax = 5 * 60_000;

/** Separates challenges for signing in from those for new passkeys. */
export type ChallengePurpose = "passkey sign-in" | "new passkey";

/** Encrypts the challenge in the options. */
export async function requestOf(
  { encryptor, clock }: SessionsDeps,
  asked: { readonly purpose: ChallengePurpose; readonly options: { readonly challenge: string } },
  scope: RequestScope,
): Promise<PasskeyRequest> {
  const { purpose, options } = asked;
  const challenge: Challenge = { challenge: options.challenge, madeAtMs: Math.floor(clock.wallMs()) };
  const state = await encryptor.encrypt(purpose, encodeUtf8(JSON.stringify(challenge)), scope.signal);
  return { options: JSON.stringify(options), state };
}

/** Decrypts a challenge. Errors: unauthenticated if it is not one of this cluster, or older than five minutes. */
export async function challengeOf(
  { encryptor, clock }: SessionsDeps,
  { purpose, state }: { readonly purpose: ChallengePurpose; readonly state: Uint8Array },
  scope: RequestScope,
): Promise<Challenge> {
  const over = new HoldfastError("unauthenticated", "This took too long. Nothing was changed. Try again.");
  try {
    const challenge = JSON.parse(decodeUtf8(await encryptor.decrypt(purpose, state, scope.signal))) as Challenge;
    if (clock.wallMs() - challenge.madeAtMs > challengeMsMax) throw over;
    return challenge;
  } catch (thrown) {
    throw isFailedPrecondition(thrown, "NoUsableKey") ? over : thrown;
  }
}
