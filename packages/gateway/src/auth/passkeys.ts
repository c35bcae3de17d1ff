import { create } from "@bufbuild/protobuf";
import { encodeUtf8, HoldfastError, must, parseObject, phrase } from "@holdfast/base";
import { ListPasskeysRequestSchema, type Passkey } from "@holdfast/proto/master/v1/sign_in";
import type {
  AuthenticationResponseJSON,
  AuthenticatorTransport,
  RegistrationResponseJSON,
  WebAuthnCredential,
} from "@simplewebauthn/server";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { Requester } from "../fs/requester.ts";
import { findUser } from "./account-lookup.ts";
import { addressAttempts } from "./limits/attempts.ts";
import { challengeOf, requestOf, type PasskeyRequest } from "./passkey-challenge.ts";
import type { SessionsDeps, SignInOrigin, StartedSession } from "./session-deps.ts";
import { startSession } from "./sign-in.ts";

/** A browser's answer to a `PasskeyRequest`. */
export interface PasskeyAnswer {
  readonly state: Uint8Array;
  /** The JSON that the browser's WebAuthn function returned. */
  readonly response: string;
  /** The URL at which this browser reaches the web app. */
  readonly address: string;
}

/**
 * Manages passkeys (WebAuthn) and uses them to sign users in. A passkey is bound to the domain on which it was created.
 * Methods that take an address throw `precondition` if browsers do not allow passkeys at that address.
 */
export interface Passkeys {
  beginSignIn(address: string, scope: RequestScope): Promise<PasskeyRequest>;
  /** Verifies the answer to `beginSignIn` and starts a session. Errors: unauthenticated, tooBusy. */
  finishSignIn(
    answer: PasskeyAnswer & SignInOrigin & { readonly keepSignedIn: boolean },
    scope: RequestScope,
  ): Promise<StartedSession>;
  /** Lists the caller's passkeys, oldest first. */
  list(caller: Caller, scope: RequestScope): Promise<readonly Passkey[]>;
  /** Returns the request with which the browser creates a new passkey. */
  prepare(caller: Caller, address: string, scope: RequestScope): Promise<PasskeyRequest>;
  /** Stores a new passkey. Errors: invalidArgument (not an answer to `prepare`), precondition (duplicate, too many). */
  add(caller: Caller, answer: PasskeyAnswer & { readonly name: string }, scope: RequestScope): Promise<void>;
  /** Removes one of the caller's passkeys. Errors: notFound. */
  remove(caller: Caller, credentialId: Uint8Array, scope: RequestScope): Promise<void>;
}

type PasskeysDeps = SessionsDeps & { readonly passkeyDomain: string };

/** The library is loaded on first use, because it takes several MiB and many servers have no passkeys. */
const loadWebAuthn = () => import("@simplewebauthn/server");

const challengeBytes = 32;
/** The COSE ids of Ed25519, ES256 and RS256. Some supported Node.js versions cannot verify newer algorithms. */
const algorithms = [-8, -7, -257];

/** Implements `Passkeys` with the masters. */
export function createPasskeys(deps: PasskeysDeps): Passkeys {
  return {
    async beginSignIn(address, scope) {
      const { generateAuthenticationOptions } = await loadWebAuthn();
      const options = await generateAuthenticationOptions({
        rpID: rpIdOf(deps, address),
        challenge: copied(deps.random.bytes(challengeBytes)),
        userVerification: "required",
      });
      return requestOf(deps, { purpose: "passkey sign-in", options }, scope);
    },

    finishSignIn: (answer, scope) => finishSignIn(deps, answer, scope),
    list: ({ userId }, scope) => listPasskeys(deps, { userId }, scope),

    async prepare({ userId, email }, address, scope) {
      const known = await listPasskeys(deps, { userId }, scope);
      const { generateRegistrationOptions } = await loadWebAuthn();
      const options = await generateRegistrationOptions({
        rpName: "Holdfast",
        rpID: rpIdOf(deps, address),
        userName: email,
        userID: copied(encodeUtf8(`holdfast:${userId}`)),
        challenge: copied(deps.random.bytes(challengeBytes)),
        attestationType: "none",
        excludeCredentials: known.map(({ credentialId }) => ({ id: Buffer.from(credentialId).toString("base64url") })),
        authenticatorSelection: { residentKey: "required", userVerification: "required" },
        supportedAlgorithmIDs: algorithms,
      });
      return requestOf(deps, { purpose: "new passkey", options }, scope);
    },

    async add(caller, answer, scope) {
      const credential = await verifiedCredential(deps, answer, scope);
      await new Requester(deps.masters, caller, scope).execute("addPasskey", {
        credentialId: copied(Buffer.from(credential.id, "base64url")),
        publicKey: credential.publicKey,
        counter: BigInt(credential.counter),
        rpId: rpIdOf(deps, answer.address),
        name: answer.name,
        transports: credential.transports ?? [],
      });
    },

    async remove(caller, credentialId, scope) {
      await new Requester(deps.masters, caller, scope).execute("removePasskey", { credentialId });
    },
  };
}

async function listPasskeys(
  { masters }: SessionsDeps,
  wanted: { readonly userId?: bigint; readonly credentialId?: Uint8Array },
  scope: RequestScope,
): Promise<readonly Passkey[]> {
  return (await masters.queries.listPasskeys(create(ListPasskeysRequestSchema, wanted), scope)).passkeys;
}

async function finishSignIn(
  deps: SessionsDeps,
  answer: Parameters<Passkeys["finishSignIn"]>[0],
  scope: RequestScope,
): Promise<StartedSession> {
  const attempts = addressAttempts(answer.ip);
  if (attempts.length > 0) await deps.attempts.admit(attempts, scope.signal);
  const { challenge, madeAtMs } = await challengeOf(deps, { purpose: "passkey sign-in", state: answer.state }, scope);
  const response = parseAnswer<AuthenticationResponseJSON>(answer.response);
  const [passkey] = await listPasskeys(deps, { credentialId: copied(Buffer.from(response.id, "base64url")) }, scope);
  const user = passkey && (await findUser(deps.masters, { userId: passkey.userId }, scope));
  let counter: number;
  try {
    if (passkey === undefined || user === undefined || user.isDisabled) refuseSignIn();
    counter = await verifiedCounter(passkey, response, challenge, answer.address);
  } catch (refusal) {
    deps.failedSignIns.note("passkey", user, scope);
    throw refusal;
  }
  const { credentialId } = passkey;
  const proof = { credentialId, counter: BigInt(counter), challengeAtMs: BigInt(madeAtMs) };
  return startSession(deps, { ...answer, user, channel: "browser", attempts, passkey: proof }, scope);
}

function refuseSignIn(cause?: unknown): never {
  const message = phrase(
    "This passkey does not belong to an active account on this server. Sign in with your password.",
  );
  throw new HoldfastError("unauthenticated", message, { cause });
}

/** Verifies the registration of a new passkey and returns its credential. */
async function verifiedCredential(
  deps: PasskeysDeps,
  { state, response, address }: PasskeyAnswer,
  scope: RequestScope,
): Promise<WebAuthnCredential> {
  const { challenge } = await challengeOf(deps, { purpose: "new passkey", state }, scope);
  const { verifyRegistrationResponse } = await loadWebAuthn();
  const { registrationInfo } = await verifyRegistrationResponse({
    response: parseAnswer<RegistrationResponseJSON>(response),
    expectedChallenge: challenge,
    expectedOrigin: siteOf(address).origin,
    expectedRPID: rpIdOf(deps, address),
    supportedAlgorithmIDs: algorithms,
  }).catch(refuseAnswer);
  return must(registrationInfo, "a verified passkey has a key").credential;
}

/** Verifies the signature and returns the authenticator's counter. Errors: unauthenticated, precondition. */
async function verifiedCounter(
  passkey: Passkey,
  response: AuthenticationResponseJSON,
  challenge: string,
  address: string,
): Promise<number> {
  const { verifyAuthenticationResponse } = await loadWebAuthn();
  const { verified, authenticationInfo } = await verifyAuthenticationResponse({
    response,
    expectedChallenge: challenge,
    expectedOrigin: siteOf(address).origin,
    expectedRPID: passkey.rpId,
    credential: {
      id: response.id,
      publicKey: copied(passkey.publicKey),
      counter: Number(passkey.counter),
      transports: passkey.transports as AuthenticatorTransport[],
    },
  }).catch(refuseSignIn);
  return verified ? authenticationInfo.newCounter : refuseSignIn();
}

function rpIdOf({ passkeyDomain }: PasskeysDeps, address: string): string {
  const { hostname } = siteOf(address);
  return passkeyDomain === "" ? hostname : passkeyDomain;
}

/**
 * Returns the domain and origin of a URL. Throws `precondition` if browsers do not allow passkeys at the URL. Passkeys
 * require HTTPS or localhost, and never work with an IP address.
 */
function siteOf(address: string): { readonly hostname: string; readonly origin: string } {
  const { hostname, origin, protocol } = new URL(address);
  const isIpAddress = /^[\d.]+$/.test(hostname) || hostname.startsWith("[");
  if ((protocol === "https:" || hostname === "localhost") && !isIpAddress) return { hostname, origin };
  const message = phrase(
    "Passkeys require HTTPS and a domain name, so they do not work at this address. Use your password instead.",
  );
  throw new HoldfastError("precondition", message);
}

function parseAnswer<T extends { readonly id: string }>(json: string): T {
  const answer = parseObject(json) as Partial<T> | undefined;
  return typeof answer?.id === "string" ? (answer as T) : refuseAnswer(undefined);
}

function refuseAnswer(cause: unknown): never {
  const message = phrase("The browser sent an invalid passkey response. Nothing was changed. Try again.");
  throw new HoldfastError("invalidArgument", message, { cause });
}

/** Copies bytes into a separate `ArrayBuffer`, because the types of the WebAuthn library require it. */
function copied(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}
