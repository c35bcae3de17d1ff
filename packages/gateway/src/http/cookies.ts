export interface ReceivedToken {
  readonly token: string;
  /** The browser only sends this cookie over TLS. */
  readonly isSecure: boolean;
}

export interface SessionCookies {
  /** Reads the token from a `Cookie` header. */
  read(header: string | undefined): ReceivedToken | undefined;
  /** Returns a `Set-Cookie` value that stores the token. */
  give(brought: ReceivedToken, maxAgeMs: number): string;
  /**
   * Returns the `Set-Cookie` values that delete the cookies in a `Cookie` header. There can be two, one set with TLS
   * and one without.
   */
  take(header: string | undefined): readonly string[];
  /** Reads the token that tells a browser's own attempts to sign in from others; see `issueDeviceToken`. */
  readDevice(header: string | undefined): string | undefined;
  /** Returns the `Set-Cookie` value that stores that token. It stays when the session ends. */
  giveDevice(device: ReceivedToken): string;
  /** Reads what a browser brings back from a sign-in provider. */
  readJourney(header: string | undefined): string | undefined;
  /** Returns the `Set-Cookie` value that stores it; empty = delete it. */
  giveJourney(journey: ReceivedToken): string;
  /** Reads what the visitor of a link brings back. */
  readVisit(header: string | undefined): string | undefined;
  /** Returns the `Set-Cookie` value that stores it. */
  giveVisit(visit: ReceivedToken): string;
}

/** As long as an upload can be resumed. */
const visitCookieS = 7 * 24 * 3600;

/** Somebody may have to find a second factor at the provider. */
const journeyCookieMs = 10 * 60_000;

/** Browsers keep no cookie longer than 400 days. */
const deviceCookieMs = 400 * 24 * 3_600_000;

/**
 * Creates the session cookies for a Drive under a path. With TLS their name has a prefix, so that only this host can
 * set them over TLS. With `isAlwaysSecure` no other cookie is accepted. Source: OWASP Session Management Cheat Sheet,
 * RFC 6265bis 4.1.3.
 */
export function sessionCookies(site: { readonly basePath: string; readonly isAlwaysSecure: boolean }): SessionCookies {
  // `__Host-` requires the path "/", which would also send the token to other programs on the host.
  const prefix = site.basePath === "/" ? "__Host-" : "__Secure-";
  const secureName = `${prefix}sid`;
  const plainName = "holdfast-sid";
  const deviceName = "holdfast-device";
  const visitName = "holdfast-visit";
  const secureJourneyName = `${prefix}sign-in`;
  const plainJourneyName = "holdfast-sign-in";
  const attributes = (maxAgeMs: number, isSecure: boolean): string =>
    `Max-Age=${Math.floor(maxAgeMs / 1000)}; Path=${site.basePath}; HttpOnly; SameSite=Strict${isSecure ? "; Secure" : ""}`;
  const format = (value: string, maxAgeMs: number, isSecure: boolean): string =>
    `${isSecure ? secureName : plainName}=${value}; ${attributes(maxAgeMs, isSecure)}`;
  const received = (header: string | undefined, secure: string, plain: string): ReceivedToken | undefined => {
    const token = valueOf(header, secure);
    if (token !== undefined) return { token, isSecure: true };
    const plainToken = site.isAlwaysSecure ? undefined : valueOf(header, plain);
    return plainToken === undefined ? undefined : { token: plainToken, isSecure: false };
  };
  return {
    read: (header) => received(header, secureName, plainName),
    give: ({ token, isSecure }, maxAgeMs) => format(token, maxAgeMs, isSecure),
    take: (header) =>
      [true, false]
        .filter((isSecure) => valueOf(header, isSecure ? secureName : plainName) !== undefined)
        .map((isSecure) => format("", 0, isSecure)),
    readDevice: (header) => valueOf(header, deviceName),
    readJourney: (header) => received(header, secureJourneyName, plainJourneyName)?.token,
    // Other sites' pages lead back here, and browsers send no `SameSite=Strict` cookie then.
    giveJourney: ({ token, isSecure }) =>
      `${isSecure ? secureJourneyName : plainJourneyName}=${token}; ${attributes(token === "" ? 0 : journeyCookieMs, isSecure).replace("Strict", "Lax")}`,
    readVisit: (header) => valueOf(header, visitName),
    // Without a path it counts for the folder of the request: the link's address, under whatever path a proxy has put it.
    giveVisit: ({ token, isSecure }) =>
      `${visitName}=${token}; Max-Age=${visitCookieS}; HttpOnly; SameSite=Lax${isSecure ? "; Secure" : ""}`,
    giveDevice: ({ token, isSecure }) => `${deviceName}=${token}; ${attributes(deviceCookieMs, isSecure)}`,
  };
}

function valueOf(header: string | undefined, name: string): string | undefined {
  if (header?.includes(name) !== true) return undefined;
  for (const pair of header.split(";")) {
    const equals = pair.indexOf("=");
    if (equals > 0 && pair.slice(0, equals).trim() === name) return pair.slice(equals + 1).trim();
  }
  return undefined;
}
