import type {
  PublicKeyCredentialCreationOptionsJSON,
  PublicKeyCredentialRequestOptionsJSON,
} from "@simplewebauthn/browser";
import { HoldfastError } from "@holdfast/base";
import { sessions } from "./rpc.ts";
import { security } from "./security-client.ts";

const library = () => import("@simplewebauthn/browser");

/** Why passkeys can't be used in this browser at this address; undefined if they can. */
export function passkeyObstacle(): string | undefined {
  const isIpAddress = /^[\d.]+$|^\[/.test(location.hostname);
  if (!window.isSecureContext || isIpAddress)
    return "Browsers allow passkeys only over HTTPS, at an address with a name";
  return "PublicKeyCredential" in window ? undefined : "This browser knows no passkeys";
}

/**
 * Signs in with a passkey. With `isOffered`, the browser opens no dialog, but suggests passkeys in the e-mail field
 * until the user chooses one. Fails with the errors of `SessionService.FinishPasskeySignIn`, or with one that
 * `isPasskeyCancelled` recognises.
 */
export async function signInWithPasskey({ isOffered }: { readonly isOffered: boolean }): Promise<void> {
  const { startAuthentication } = await library();
  const { options, state } = await sessions.beginPasskeySignIn({});
  const optionsJSON = JSON.parse(options) as PublicKeyCredentialRequestOptionsJSON;
  const response = await startAuthentication({ optionsJSON, useBrowserAutofill: isOffered }).catch((cause: Error) => {
    // The user has not asked for a passkey, so a failure to suggest one counts as a cancellation and shows no message.
    throw isOffered ? new DOMException(cause.message, "AbortError") : explained(cause);
  });
  await sessions.finishPasskeySignIn({ state, response: JSON.stringify(response), keepSignedIn: false });
}

/**
 * Creates a passkey for the signed-in account. Fails with the errors of `SecurityService.AddPasskey`, or with one that
 * `isPasskeyCancelled` recognises.
 */
export async function addPasskey(name: string): Promise<void> {
  const { startRegistration } = await library();
  const { options, state } = await security.preparePasskey({});
  const optionsJSON = JSON.parse(options) as PublicKeyCredentialCreationOptionsJSON;
  const response = await startRegistration({ optionsJSON }).catch((cause: Error) => {
    throw explained(cause);
  });
  await security.addPasskey({ state, response: JSON.stringify(response), name });
}

const reasonByError: Readonly<Record<string, string>> = {
  InvalidStateError: "This device already has a passkey for your account",
  SecurityError: "Passkeys belong to another address of this Drive",
};

/** Converts the browser errors that the user can do something about to a `HoldfastError`, and keeps all others. */
function explained(cause: Error): Error {
  // Chromium refuses passkeys on a page with a certificate warning. Only the message distinguishes that from a
  // cancelled dialog.
  const reason = cause.message.includes("certificate")
    ? "Passkeys work only after this device trusts the Drive's certificate"
    : reasonByError[cause.name];
  return reason === undefined ? cause : new HoldfastError("precondition", reason, { cause });
}

/** Whether the browser itself ended a passkey dialog: the person cancelled it, or another one began. */
export function isPasskeyCancelled(thrown: unknown): boolean {
  return thrown instanceof Error && ["NotAllowedError", "AbortError", "WebAuthnError"].includes(thrown.name);
}
