/**
 * Returns whether a redirect target is a path on this site. Browsers treat `//host` and `/\host` as other sites, even
 * with tabs or line breaks between the slashes.
 */
export function isOwnPath(next: unknown): next is string {
  return typeof next === "string" && /^\/(?![\t\n\r]*[/\\])/.test(next);
}
