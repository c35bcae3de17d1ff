import { equalBytes } from "@holdfast/base";
import type { AuthenticatorRecord } from "./authenticator.ts";
import type { SignInRecord } from "./state.ts";

const secondMs = 1000;
const minuteMs = 60 * secondMs;

/** Time for everything after the password. */
export const signInLifetimeMs = 10 * minuteMs;
/** Time to type a code. */
export const codeLifetimeMs = 5 * minuteMs;
/** Wrong proofs, after which another code is needed. So a guesser succeeds once in 200,000 codes. */
export const triesMax = 5;
const nextCodeAfterMs = [30 * secondMs, 60 * secondMs, 120 * secondMs] as const;

/** Time until the same factor may be used again after so many codes. */
export function nextCodeDelayMs(codeCount: number): number {
  return nextCodeAfterMs[codeCount - 1] ?? 120 * secondMs;
}

/** What somebody wants to do with a half-finished sign-in. */
export type Step =
  | { readonly kind: "sendCode"; readonly way: string }
  | { readonly kind: "enterCode"; readonly codeMac: Uint8Array }
  /** `step`: of the code that was typed; 0 = it is wrong. */
  | { readonly kind: "useAuthenticator"; readonly step: number }
  | { readonly kind: "useRecoveryCode"; readonly sha256: Uint8Array };

/** Whether the step is allowed and, for a proof, right. */
export type Verdict =
  | { readonly kind: "right" }
  | { readonly kind: "wrong"; readonly triesLeft: number }
  /** Too late, too many tries, or the ticket is not known: begin with the password. */
  | { readonly kind: "over" }
  /** Another code is needed first: none was sent, it expired, or it was tried too often. */
  | { readonly kind: "needsCode" }
  | { readonly kind: "tooEarly"; readonly waitMs: number };

export interface SignInState {
  readonly signIn: SignInRecord | undefined;
  /** Of its account. */
  readonly authenticator: AuthenticatorRecord | undefined;
}

/** Everything that can happen next in a half-finished sign-in. */
export function judge({ signIn, authenticator }: SignInState, step: Step, atMs: number): Verdict {
  if (signIn === undefined || signIn.expiresAtMs <= atMs) return { kind: "over" };
  if (step.kind === "sendCode") {
    const waitMs = step.way === signIn.codeWay ? signIn.nextCodeAtMs - atMs : 0;
    return waitMs > 0 ? { kind: "tooEarly", waitMs } : { kind: "right" };
  }
  if (step.kind === "enterCode") {
    const isVoid = signIn.codeMac.length === 0 || signIn.codeExpiresAtMs <= atMs || signIn.triesLeft === 0;
    if (isVoid) return { kind: "needsCode" };
  } else if (signIn.triesLeft === 0) return { kind: "over" };
  return isRight(signIn, step, authenticator) ? { kind: "right" } : { kind: "wrong", triesLeft: signIn.triesLeft - 1 };
}

function isRight(
  signIn: SignInRecord,
  proof: Exclude<Step, { readonly kind: "sendCode" }>,
  authenticator: AuthenticatorRecord | undefined,
): boolean {
  if (proof.kind === "enterCode") return equalBytes(proof.codeMac, signIn.codeMac);
  if (authenticator === undefined) return false;
  if (proof.kind === "useAuthenticator") return proof.step > authenticator.lastStep;
  return authenticator.recoveryCodes.some((sha256) => equalBytes(sha256, proof.sha256));
}
