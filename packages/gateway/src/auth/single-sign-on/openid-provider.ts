import { errorMessageOf, HoldfastError, phrase, secondMs } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { createRemoteJWKSet, errors, jwtVerify, type JWTPayload, type JWTVerifyGetKey } from "jose";
import {
  allowInsecureRequests,
  authorizationCodeGrant,
  buildAuthorizationUrl,
  buildEndSessionUrl,
  calculatePKCECodeChallenge,
  ClientSecretBasic,
  ClientSecretPost,
  discovery,
  fetchUserInfo,
  type Configuration,
} from "openid-client";
import { identityOf, mergeClaims, type ProviderIdentity } from "./provider-identity.ts";

/** Settings of the provider that people sign in with. */
export interface ProviderConfig {
  /** The issuer URL, spelled exactly as the provider spells it, for example https://id.example.org/realms/home. */
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** The method with which the client secret is sent to the provider. Most providers expect "basic". */
  readonly clientAuthentication: "basic" | "post";
  /** The scopes, separated by spaces. "openid" is required. Some providers refuse scopes that they do not know. */
  readonly scopes: string;
  /** The claim that lists a person's groups, or empty if groups are not read. */
  readonly groupsClaim: string;
}

/** The secrets that tie the provider's response to the sign-in that requested it. */
export interface RoundTrip {
  readonly state: string;
  readonly nonce: string;
  readonly codeVerifier: string;
}

/** The sessions that a logout token ends: all sessions of a person, or one session at the provider. */
interface Logout {
  readonly issuer: string;
  readonly subject: string | undefined;
  readonly providerSession: string | undefined;
}
/** An OpenID Connect provider, such as Keycloak or Authelia. Every method can throw `unavailable` or `precondition`. */
export interface OpenidProvider {
  /** See `ProviderConfig.issuer`. */
  readonly issuer: string;
  /** Returns the provider's URL to which the browser is redirected. */
  authorizationUrl(roundTrip: RoundTrip, redirectUri: string): Promise<string>;
  /** Exchanges the authorisation code in `callbackUrl` for the person's identity. Errors: unauthenticated. */
  finish(callbackUrl: URL, roundTrip: RoundTrip): Promise<ProviderIdentity>;
  /** Returns the URL at which the browser signs out of the provider, or undefined if the provider has no such URL. */
  signOutUrl(): Promise<string | undefined>;
  /** Verifies a back-channel logout token and returns the sessions that it ends. Errors: denied (invalid token). */
  readLogoutToken(token: string): Promise<Logout>;
}

const timeoutSeconds = 5;
const logoutEvent = "http://schemas.openid.net/event/backchannel-logout";

/**
 * Implements `OpenidProvider`. The provider's endpoints are discovered at the first sign-in and again after a failure,
 * so the gateway can start while the provider is offline.
 */
export function createOpenidProvider(config: ProviderConfig, logger: Logger): OpenidProvider {
  let known: Configuration | undefined;
  let keys: JWTVerifyGetKey | undefined;
  const failure = (cause: unknown): HoldfastError => {
    known = undefined;
    keys = undefined;
    return reportFailure(cause, config, logger);
  };
  const ask = async <T>(work: (provider: Configuration) => Promise<T> | T): Promise<T> => {
    try {
      const provider = known ?? (await discover(config));
      known = provider;
      return await work(provider);
    } catch (cause) {
      throw failure(cause);
    }
  };

  return {
    issuer: config.issuer,

    authorizationUrl: ({ state, nonce, codeVerifier }, redirectUri) =>
      ask(
        async (provider) =>
          buildAuthorizationUrl(provider, {
            redirect_uri: redirectUri,
            scope: config.scopes,
            state,
            nonce,
            code_challenge: await calculatePKCECodeChallenge(codeVerifier),
            code_challenge_method: "S256",
          }).href,
      ),

    finish: (callbackUrl, { state, nonce, codeVerifier }) =>
      ask(async (provider) => {
        const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: codeVerifier };
        const tokens = await authorizationCodeGrant(provider, callbackUrl, { ...checks, idTokenExpected: true });
        const claims = tokens.claims();
        if (claims === undefined) throw new Error("the provider sent no ID token");
        // Many providers return the e-mail address and the groups only from the UserInfo endpoint.
        const userInfo =
          provider.serverMetadata().userinfo_endpoint === undefined
            ? {}
            : await fetchUserInfo(provider, tokens.access_token, claims.sub);
        return identityOf(mergeClaims(claims, userInfo), config);
      }),

    signOutUrl: () =>
      ask((provider) =>
        provider.serverMetadata().end_session_endpoint === undefined ? undefined : buildEndSessionUrl(provider).href,
      ),

    readLogoutToken: async (token) => {
      const { issuer, jwks_uri: jwksUri } = await ask((provider) => provider.serverMetadata());
      if (jwksUri === undefined)
        throw new HoldfastError(
          "precondition",
          "The identity provider publishes no signing keys, so the logout token cannot be verified.",
        );
      keys ??= createRemoteJWKSet(new URL(jwksUri), { timeoutDuration: timeoutSeconds * secondMs });
      // Compare the token with the issuer URL from the provider's metadata, because the configured URL may differ by a
      // trailing slash.
      const expected = { issuer, audience: config.clientId, maxTokenAge: "5 minutes" };
      const { payload } = await jwtVerify(token, keys, expected).catch((cause: unknown) => {
        throw isInvalidToken(cause) ? invalidLogoutToken(cause) : failure(cause);
      });
      return logoutOf(payload, config.issuer);
    },
  };
}

/** Fetches the provider's metadata, which lists its endpoints. */
function discover({ issuer, clientId, clientSecret, clientAuthentication }: ProviderConfig): Promise<Configuration> {
  const url = new URL(issuer);
  const authentication =
    clientAuthentication === "post" ? ClientSecretPost(clientSecret) : ClientSecretBasic(clientSecret);
  return discovery(url, clientId, undefined, authentication, {
    timeout: timeoutSeconds,
    execute: url.protocol === "http:" ? [allowInsecureRequests] : [],
  });
}

function logoutOf(payload: JWTPayload, issuer: string): Logout {
  const { events, sub: subject, sid } = payload;
  const isLogout = typeof events === "object" && events !== null && logoutEvent in events;
  // The specification forbids a nonce, so that an ID token cannot be passed off as a logout token.
  if (!isLogout || "nonce" in payload) throw invalidLogoutToken();
  return { issuer, subject, providerSession: typeof sid === "string" ? sid : undefined };
}

/** The codes with which `jose` reports that it could not fetch or read the provider's keys. */
const keyFailureCodes: ReadonlySet<string> = new Set([
  errors.JWKSTimeout.code,
  errors.JWKSInvalid.code,
  errors.JOSEError.code,
]);

/** Whether verification failed because of the token itself, and not because the provider's keys were unavailable. */
function isInvalidToken(thrown: unknown): boolean {
  return thrown instanceof errors.JOSEError && !keyFailureCodes.has(thrown.code);
}

function invalidLogoutToken(cause?: unknown): HoldfastError {
  return new HoldfastError("denied", "The logout token is not valid. Nobody was signed out.", { cause });
}

/** These OAuth errors indicate a single failed sign-in rather than a configuration problem. */
const refusedCodes: ReadonlySet<string> = new Set(["access_denied", "invalid_grant", "login_required"]);

const secretAdvice = "Check the client's id and secret, and --oidc-client-authentication.";
const adviceByError: Readonly<Record<string, string>> = {
  invalid_scope:
    "The provider does not recognise one of the scopes in --oidc-scopes. Keycloak sends groups through a mapper, not a scope.",
  invalid_client: secretAdvice,
  OAUTH_WWW_AUTHENTICATE_CHALLENGE: secretAdvice,
  OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED:
    "Write --oidc-issuer exactly as the provider does, including any slash at the end.",
  OAUTH_JWT_TIMESTAMP_CHECK_FAILED: "The clock of this machine or of the provider is wrong.",
};

/**
 * Converts an error of `openid-client` or `jose` to an error for the user. Unless the provider simply refused the user,
 * the cause is also logged with advice for administrators.
 */
function reportFailure(cause: unknown, { issuer }: ProviderConfig, logger: Logger): HoldfastError {
  if (cause instanceof HoldfastError) return cause;
  const { error = "", code = "" } = cause as { readonly error?: string; readonly code?: string };
  if (refusedCodes.has(error)) {
    const message = phrase(
      "The single sign-on provider did not sign you in, or this page was loaded twice. Nothing was changed. Try again.",
    );
    return new HoldfastError("unauthenticated", message, { cause });
  }
  const reason = reasonOf(cause);
  const advice = adviceByError[error] ?? adviceByError[code] ?? "";
  logger.warn("gateway.single_sign_on_failed", { issuer, error, code, reason, advice });
  if (isUnreachable(cause, code)) {
    const message = phrase("The single sign-on provider is not responding. Try again, or sign in with your password.");
    return new HoldfastError("unavailable", message, { cause });
  }
  const message = phrase(
    "Single sign-on is not configured correctly. Ask your administrator to check the gateway's log.",
  );
  return new HoldfastError("precondition", message, { cause });
}

/**
 * Whether a request failed to reach the provider. `fetch` throws a `TypeError` both for a network failure and for an
 * invalid argument, but only the network failure has a `cause`.
 */
function isUnreachable(thrown: unknown, code: string): boolean {
  const isNetworkFailure = thrown instanceof TypeError && thrown.cause !== undefined;
  return isNetworkFailure || code === "OAUTH_TIMEOUT" || code === errors.JWKSTimeout.code;
}
/** Describes an error together with its cause, because `fetch` explains a failure only in the error's `cause`. */
function reasonOf(thrown: unknown): string {
  const hasCause = thrown instanceof Error && thrown.cause instanceof Error;
  return hasCause ? `${thrown.message}: ${errorMessageOf(thrown.cause)}` : errorMessageOf(thrown);
}
