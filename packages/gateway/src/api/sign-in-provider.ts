import { HoldfastError } from "@holdfast/base";
import type { SingleSignOn } from "../auth/single-sign-on/single-sign-on.ts";
import type { Gateway } from "../gateway.ts";

/** The address to which the provider sends browsers back. `address`: the Drive's own, with a slash at the end. */
export function callbackAddress(address: string): string {
  return `${address}api/v1/sign-in/callback`;
}

/** Errors: precondition if people only sign in here. */
export function singleSignOnOf({ singleSignOn }: Pick<Gateway, "singleSignOn">): SingleSignOn {
  if (singleSignOn !== undefined) return singleSignOn;
  throw new HoldfastError("precondition", "No sign-in provider is set up here. Sign in with your password.");
}
