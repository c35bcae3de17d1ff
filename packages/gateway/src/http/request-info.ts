import type { Caller } from "../fs/caller.ts";

/** What a browser stores in its cookies after a sign-in. */
interface SessionToStore {
  readonly token: string;
  readonly deviceToken: string | undefined;
  readonly caller: Pick<Caller, "idleMs">;
}

/** What the headers of a request say. */
export interface RequestInfo {
  /** 32 hex digits; sent back as `X-Request-Id`. */
  readonly requestId: string;
  /** A session's token or an app password, from the `Authorization` header or the cookie. */
  readonly token: string | undefined;
  /** Address of the client; undefined if a proxy on this machine hides it. */
  readonly ip: string | undefined;
  /** User agent; can be empty. */
  readonly client: string;
  /** The Drive's URL for this client, with a slash at the end. */
  readonly address: string;
  /** What a browser brings back from a sign-in provider; see `SingleSignOn.begin`. */
  readonly journey: string | undefined;
  /** Returns the `Set-Cookie` value that stores it; empty = delete it. */
  readonly journeyCookie: (journey: string) => string;
  /** What the visitor of a link brings back; see `LinkVisits`. */
  readonly visit: string | undefined;
  /** Returns the `Set-Cookie` value that stores it. Only for an answer directly below the link's address. */
  readonly visitCookie: (visit: string) => string;
  /** From an earlier sign-in of the same browser; see `issueDeviceToken`. */
  readonly deviceToken: string | undefined;
  /** Returns the `Set-Cookie` values that store a session in the browser. */
  readonly cookiesFor: (session: SessionToStore) => readonly string[];
  /** Returns the `Set-Cookie` values that delete the session cookies. */
  readonly cookiesGone: () => readonly string[];
  /** Renews the session cookie, so that its idle limit starts again. */
  readonly onSignedIn: (caller: Caller) => void;
}
