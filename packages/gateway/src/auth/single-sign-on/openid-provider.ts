import { errorMessageOf, HoldfastError, secondMs } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { createRemoteJWKSet, jwtVerify, type JWTVerifyGetKey } from "jose";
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
import { identityOf, type ProviderIdentity } from "./provider-identity.ts";

/** Settings of the provider that people sign in with. */
export interface ProviderConfig {
  /** The issuer URL exactly as the provider states it, for example https://id.example.org/realms/home. */
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** How the secret is sent: most providers expect "basic". */
  readonly clientAuthentication: "basic" | "post";
  /** The scopes, separated by spaces. "openid" is required. Some providers refuse scopes that they do not know. */
  readonly scopes: string;
  /** The claim that lists a person's groups, or empty if groups are not read. */
  readonly groupsClaim: string;
}

/** Secrets of one sign-in that the browser brings back. */
export interface RoundTrip {
  readonly state: string;
  readonly nonce: string;
  readonly codeVerifier: string;
}

/** An OpenID Connect provider, such as Keycloak or Authelia. Errors of all methods: unavailable, precondition. */
export interface OpenidProvider {
  /** See `ProviderConfig.issuer`. */
  readonly issuer: string;
  /** The address to which the browser is sent. */
  authorizationUrl(roundTrip: RoundTrip, redirectUri: string): Promise<string>;
  /** Exchanges the answer in `callbackUrl` for the person's identity. Errors: unauthenticated. */
  finish(callbackUrl: URL, roundTrip: RoundTrip): Promise<ProviderIdentity>;
  /** The address at which the browser also signs out from the provider; undefined if it has none. */
  signOutUrl(): Promise<string | undefined>;
  /** Verifies a back-channel logout token and returns whose sessions it ends. Errors: denied (the token is invalid). */
  readLogoutToken(token: string): Promise<Pick<ProviderIdentity, "issuer" | "subject" | "providerSession">>;
}

const timeoutSeconds = 5;
const logoutEvent = "http://schemas.openid.net/event/backchannel-logout";

/**
 * Implements `OpenidProvider`. The provider is asked for its addresses at the first sign-in, and again after a failure, so
 * that the gateway starts without it.
 */
export function createOpenidProvider(config: ProviderConfig, logger: Logger): OpenidProvider {
  let known: Configuration | undefined;
  let keys: JWTVerifyGetKey | undefined;
  const discover = async (): Promise<Configuration> => {
    if (known !== undefined) return known;
    const issuer = new URL(config.issuer);
    const secret = config.clientSecret;
    const authentication =
      config.clientAuthentication === "post" ? ClientSecretPost(secret) : ClientSecretBasic(secret);
    known = await discovery(issuer, config.clientId, undefined, authentication, {
      timeout: timeoutSeconds,
      execute: issuer.protocol === "http:" ? [allowInsecureRequests] : [],
    });
    return known;
  };
  const ask = async <T>(work: (provider: Configuration) => Promise<T> | T): Promise<T> => {
    try {
      return await work(await discover());
    } catch (cause) {
      known = undefined;
      throw reportFailure(cause, config, logger);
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
        return identityOf({ ...claims, ...userInfo }, config);
      }),

    signOutUrl: () =>
      ask((provider) =>
        provider.serverMetadata().end_session_endpoint === undefined ? undefined : buildEndSessionUrl(provider).href,
      ),

    readLogoutToken: async (token) => {
      const { issuer, jwks_uri: jwksUri } = await ask((provider) => provider.serverMetadata());
      if (jwksUri === undefined) throw new HoldfastError("precondition", "The provider publishes no keys.");
      keys ??= createRemoteJWKSet(new URL(jwksUri), { timeoutDuration: timeoutSeconds * secondMs });
      // Tokens name the issuer as the provider writes it; the setting may differ by a slash at the end.
      return { ...(await verifyLogoutToken(token, keys, { ...config, issuer })), issuer: config.issuer };
    },
  };
}

async function verifyLogoutToken(
  token: string,
  keys: JWTVerifyGetKey,
  { issuer, clientId }: ProviderConfig,
): ReturnType<OpenidProvider["readLogoutToken"]> {
  try {
    const { payload } = await jwtVerify(token, keys, { issuer, audience: clientId, maxTokenAge: "5 minutes" });
    const events = payload["events"];
    const isLogout = typeof events === "object" && events !== null && logoutEvent in events;
    if (!isLogout || "nonce" in payload) throw new Error("the token is not about signing out");
    const providerSession = typeof payload["sid"] === "string" ? payload["sid"] : "";
    return { issuer, subject: payload.sub ?? "", providerSession };
  } catch (cause) {
    throw new HoldfastError("denied", "This message is not one of the provider's. Nobody was signed out.", { cause });
  }
}

/** Errors of `openid-client` that mean that this person's sign-in failed, not that something is set up wrongly. */
const refusedCodes: ReadonlySet<string> = new Set(["access_denied", "invalid_grant", "login_required"]);

const secretAdvice = "Check the client's id and secret, and --oidc-client-authentication.";
const adviceByError: Readonly<Record<string, string>> = {
  invalid_scope: "The provider does not know one of --oidc-scopes. Keycloak tells groups by a mapper, not by a scope.",
  invalid_client: secretAdvice,
  OAUTH_WWW_AUTHENTICATE_CHALLENGE: secretAdvice,
  OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED:
    "Write --oidc-issuer as the provider does, with or without a slash at the end.",
  OAUTH_JWT_TIMESTAMP_CHECK_FAILED: "The clock of this machine or that of the provider is wrong.",
};

/** Converts an error of `openid-client` for the user. Unless the user was merely refused, it also logs advice. */
function reportFailure(cause: unknown, { issuer }: ProviderConfig, logger: Logger): HoldfastError {
  if (cause instanceof HoldfastError) return cause;
  const { error = "", code = "" } = cause as { readonly error?: string; readonly code?: string };
  if (refusedCodes.has(error)) {
    const message = "The provider did not sign you in, or the page was loaded twice. Nothing was changed. Try again.";
    return new HoldfastError("unauthenticated", message, { cause });
  }
  const reason = reasonOf(cause);
  const advice = adviceByError[error] ?? adviceByError[code] ?? "";
  logger.warn("gateway.single_sign_on_failed", { issuer, error, code, reason, advice });
  if (cause instanceof TypeError || code === "OAUTH_TIMEOUT")
    return new HoldfastError("unavailable", "The sign-in provider does not answer. Try again, or use your password.", {
      cause,
    });
  const message = "Signing in with the provider does not work as it is set up. An administrator finds why in the log.";
  return new HoldfastError("precondition", message, { cause });
}

/** Describes an error together with its cause, which is the only place where `fetch` says why it failed. */
function reasonOf(thrown: unknown): string {
  const hasCause = thrown instanceof Error && thrown.cause instanceof Error;
  return hasCause ? `${thrown.message}: ${errorMessageOf(thrown.cause)}` : errorMessageOf(thrown);
}
