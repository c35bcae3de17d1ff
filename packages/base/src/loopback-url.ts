/** Whether an HTTP or HTTPS URL points to localhost or another loopback address. */
export function isLoopbackUrl(url: string): boolean {
  return /^https?:\/\/(127(\.\d+){3}|localhost|\[::1\])([:/]|$)/.test(url);
}
