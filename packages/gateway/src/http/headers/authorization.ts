import { isUtf8 } from "node:buffer";

/**
 * Returns the session token or app password in an `Authorization` header, which is either the `Bearer` token or the
 * `Basic` password. Returns undefined if the header has neither.
 */
export function credentialOf(header: string | undefined): string | undefined {
  const [, scheme, value] = /^(Bearer|Basic) +([^\s]+)$/i.exec(header ?? "") ?? [];
  if (value === undefined || scheme?.toLowerCase() === "bearer") return value;
  const text = Buffer.from(value, "base64").toString("utf8");
  return text.slice(text.indexOf(":") + 1);
}

/** Returns the user name in a `Basic` header, or "" if there is none. The password alone identifies the account. */
export function userNameOf(header: string | undefined): string {
  const bytes = Buffer.from(/^Basic +([^\s]+)$/i.exec(header ?? "")?.[1] ?? "", "base64");
  // Older clients encode the name in ISO 8859-1 (RFC 7617 appendix B.2).
  const text = bytes.toString(isUtf8(bytes) ? "utf8" : "latin1");
  return text.slice(0, Math.max(text.indexOf(":"), 0));
}
