import { equalBytes, minuteMs, secondMs } from "@holdfast/base";
import type { AuthenticatorRecord, SignInRecord } from "./state.ts";

/** How long a sign-in may take after the password has been accepted. */
export const signInLifetimeMs = 10 * minuteMs;
/**
 * The number of attempts that each code allows. A code has six digits, so the chance of guessing it is 1 in 200,000.
 */
export const triesMax = 5;
const nextCodeAfterMs = [30 * secondMs, 60 * secondMs] as const;
const nextCodeAfterMsMax = 120 * secondMs;

/** Returns the minimum delay before the next code on the same channel, after `codeCount` codes have been sent. */
export function nextCodeDelayMs(codeCount: number): number {
  return nextCodeAfterMs[codeCount - 1] ?? nextCodeAfterMsMax;
}

/** A step that a user takes after entering the correct password, while the second factor is still missing. */
export type Step =
  | { readonly kind: "sendCode"; readonly way: "email" | "sms" }
  | { readonly kind: "enterCode"; readonly codeMac: Uint8Array }
  /** `step` is the time step that the entered code belongs to, or 0 if the gateway found no match. */
  | { readonly kind: "useAuthenticator"; readonly step: number }
  | { readonly kind: "useRecoveryCode"; readonly sha256: Uint8Array };

/** A step in which the user presents a second factor. */
export type Proof = Exclude<Step, { readonly kind: "sendCode" }>;

/** The result of a step: whether it is allowed and, if it presents a second factor, whether the factor is correct. */
export type Verdict =
  | { readonly kind: "right" }
  | { readonly kind: "wrong"; readonly triesLeft: number }
  /** The sign-in has expired, has no attempts left or is unknown. The user must start again with the password. */
  | { readonly kind: "over" }
  /** A new code is required, because no code was sent, the code has expired, or there were too many wrong attempts. */
  | { readonly kind: "needsCode" }
  | { readonly kind: "tooEarly"; readonly waitMs: number };

export interface SignInState {
  readonly signIn: SignInRecord | undefined;
  /** The authenticator app of the account that is signing in. */
  readonly authenticator: AuthenticatorRecord | undefined;
}

/** Returns the second factor that a command presents. */
export function proofOf(given: {
  readonly codeMac?: Uint8Array;
  readonly authenticatorStep?: number | undefined;
  readonly recoverySha256: Uint8Array;
}): Proof {
  const { codeMac = new Uint8Array(0), authenticatorStep, recoverySha256 } = given;
  if (authenticatorStep !== undefined) return { kind: "useAuthenticator", step: authenticatorStep };
  if (recoverySha256.length > 0) return { kind: "useRecoveryCode", sha256: recoverySha256 };
  return { kind: "enterCode", codeMac };
}

/** Checks a step of a sign-in that is waiting for its second factor. `atMs` is the leader time. */
export function judge({ signIn, authenticator }: SignInState, step: Step, atMs: number): Verdict {
  if (signIn === undefined || signIn.expiresAtMs <= atMs) return { kind: "over" };
  if (step.kind === "sendCode") {
    const waitMs = step.way === signIn.codeWay ? signIn.nextCodeAtMs - atMs : 0;
    return waitMs > 0 ? { kind: "tooEarly", waitMs } : { kind: "right" };
  }
  if (step.kind === "enterCode") {
    const isUnusable = signIn.codeMac.length === 0 || signIn.codeExpiresAtMs <= atMs || signIn.triesLeft === 0;
    if (isUnusable) return { kind: "needsCode" };
  } else if (signIn.triesLeft === 0) return { kind: "over" };
  return isRight(signIn, step, authenticator) ? { kind: "right" } : { kind: "wrong", triesLeft: signIn.triesLeft - 1 };
}

function isRight(signIn: SignInRecord, proof: Proof, authenticator: AuthenticatorRecord | undefined): boolean {
  if (proof.kind === "enterCode") return equalBytes(proof.codeMac, signIn.codeMac);
  return authenticator !== undefined && isFromAuthenticator(authenticator, proof);
}

/** Whether a proof is an unused code of the app, or one of its recovery codes. */
export function isFromAuthenticator(authenticator: AuthenticatorRecord, proof: Proof): boolean {
  if (proof.kind === "enterCode") return false;
  if (proof.kind === "useAuthenticator") return proof.step > authenticator.lastStep;
  return authenticator.recoveryCodes.some((sha256) => equalBytes(sha256, proof.sha256));
}
