import type { Caller } from "../fs/caller.ts";

/** The values that a browser stores in its cookies after a sign-in. */
interface SessionToStore {
  readonly token: string;
  readonly deviceToken: string | undefined;
  readonly caller: Pick<Caller, "idleMs">;
}

/** The information in a request's headers, with functions that create the cookies for its response. */
export interface RequestInfo {
  /** 32 hex digits; sent back as `X-Request-Id`. */
  readonly requestId: string;
  /** A session's token or an app password, from the `Authorization` header or the cookie. */
  readonly token: string | undefined;
  /** The client's IP address, or undefined if a proxy on this machine hides it. */
  readonly ip: string | undefined;
  /** Whether the client uses HTTPS or localhost. A client can fake this, so it only protects honest clients. */
  readonly isConfidential: () => boolean;
  /** The `User-Agent` header, or an empty string if there is none. */
  readonly userAgent: string;
  /** The URL at which this client reaches the web app, with a trailing slash. */
  readonly webAppUrl: string;
  /** The state of a sign-in with a provider, from its cookie; see `SingleSignOn.begin`. */
  readonly singleSignOnState: string | undefined;
  /** Returns the `Set-Cookie` value that stores `singleSignOnState`. An empty string deletes the cookie. */
  readonly singleSignOnCookie: (state: string) => string;
  /** The token from the cookie that identifies a visitor to a public link; see `LinkVisits`. */
  readonly visit: string | undefined;
  /** Returns the `Set-Cookie` value that stores `visit`. Use it only for paths directly below the link's URL. */
  readonly visitCookie: (visit: string) => string;
  /** The token from an earlier sign-in of the same browser; see `issueDeviceToken`. */
  readonly deviceToken: string | undefined;
  /** Returns the `Set-Cookie` values that store a session in the browser. */
  readonly cookiesFor: (session: SessionToStore) => readonly string[];
  /** Returns the `Set-Cookie` values that delete the session cookies. */
  readonly signOutCookies: () => readonly string[];
  /** Renews the session cookie, so that its idle limit starts again. */
  readonly onSignedIn: (caller: Caller) => void;
}
