import { listWords } from "@holdfast/base";
import { capitalized, formatItems } from "../../../lib/format.ts";

/** The authentication factors that an account has besides its password. */
export interface Factors {
  readonly passkeyCount: number;
  readonly hasAuthenticator: boolean;
  readonly recoveryCodesLeft: number;
  /** E-mail addresses and telephone numbers. */
  readonly codesSentTo: readonly string[];
}

export interface Protection {
  readonly isGood: boolean;
  readonly title: string;
  readonly detail: string;
}

/** Says how well an account is protected. A passkey alone is not enough, because the password still signs in. */
export function judgeProtection(factors: Factors): Protection {
  const { passkeyCount, hasAuthenticator, recoveryCodesLeft, codesSentTo } = factors;
  if (!hasAuthenticator && codesSentTo.length === 0) {
    return {
      isGood: false,
      title: "Your account has no two-factor authentication",
      detail: `${passkeyCount > 0 ? "A passkey does not switch the password off. " : ""}Set up an authenticator app below, so that a stolen password is not enough.`,
    };
  }
  if (recoveryCodesLeft === 0 && passkeyCount === 0 && codesSentTo.length === 0) {
    return {
      isGood: false,
      title: "You have no recovery codes left",
      detail: "Without your phone you could not sign in. Replace the authenticator app below to get new ones.",
    };
  }
  const ready = [
    passkeyCount === 1 ? "a passkey" : passkeyCount > 1 && `${passkeyCount} passkeys`,
    hasAuthenticator && "an authenticator app",
    codesSentTo.some((to) => to.includes("@")) && "codes by e-mail",
    codesSentTo.some((to) => !to.includes("@")) && "codes by SMS",
    recoveryCodesLeft > 0 && formatItems(recoveryCodesLeft, "recovery code"),
  ].filter((words) => words !== false);
  return {
    isGood: true,
    title: "Your account is well protected",
    detail: `${capitalized(listWords(ready))} are ready.`,
  };
}
