/** The parts of a request that show which web page has sent it. */
export interface OriginClaims {
  readonly method: string;
  readonly origin: string | undefined;
  readonly secFetchSite: string | undefined;
  /** The request has the header `pageMark`. */
  readonly isMarked: boolean;
  /** The request has a session cookie. */
  readonly hasCookie: boolean;
}

/**
 * The web app sends this header with every request. Other sites cannot send it, because the browser would first ask the
 * gateway for permission (CORS).
 */
export const pageMark = "x-holdfast-page";

/**
 * Protects against cross-site request forgery. Reads are always allowed. A request that changes data, including a
 * sign-in, must not come from another site. Clients that send no cookie need no `Origin` header.
 *
 * Browsers send `Sec-Fetch-Site` only over TLS and on localhost, and a proxy that changes `Host` can make the web app's
 * own origin look foreign. In these cases, `pageMark` identifies the web app. Source: OWASP CSRF Prevention Cheat
 * Sheet, custom request headers.
 */
export function mayChangeState(claims: OriginClaims, ownOrigins: readonly string[]): boolean {
  if (claims.method === "GET" || claims.method === "HEAD") return true;
  if (claims.secFetchSite !== undefined) return claims.secFetchSite === "same-origin";
  if (claims.isMarked) return true;
  return claims.origin === undefined ? !claims.hasCookie : ownOrigins.includes(claims.origin);
}
