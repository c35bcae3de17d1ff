/** Whether a redirect target is a path on this site. Browsers treat `//host` and `/\host` as other sites. */
export function isOwnPath(next: unknown): next is string {
  return typeof next === "string" && next.startsWith("/") && !next.startsWith("//") && !next.startsWith("/\\");
}
