import { HoldfastError, phrase } from "@holdfast/base";
import type { SingleSignOn } from "../auth/single-sign-on/single-sign-on.ts";
import type { Gateway } from "../gateway.ts";

/** Returns the redirect URI for the provider. `address` is the URL of the web app, with a trailing slash. */
export function callbackAddress(address: string): string {
  return `${address}api/v1/sign-in/callback`;
}

/** Returns the gateway's single sign-on service. Throws `precondition` if no provider is configured. */
export function singleSignOnOf({ singleSignOn }: Pick<Gateway, "singleSignOn">): SingleSignOn {
  if (singleSignOn !== undefined) return singleSignOn;
  throw new HoldfastError(
    "precondition",
    phrase("Single sign-on is not set up on this server. Sign in with your password."),
  );
}
