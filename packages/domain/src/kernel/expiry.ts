/** Public links and app passwords store the expiry time 0 if they never expire. */

/** Returns whether a stored expiry time is a real date. */
export function hasExpiryDate(expiresAtMs: number): boolean {
  return expiresAtMs !== 0;
}

/** Returns whether a stored expiry time has been reached. */
export function hasExpired(expiresAtMs: number, nowMs: number): boolean {
  return hasExpiryDate(expiresAtMs) && expiresAtMs <= nowMs;
}
