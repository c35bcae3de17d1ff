/** Whether an HTTP or HTTPS address leads to the machine on which it is used. */
export function isLoopbackUrl(url: string): boolean {
  return /^https?:\/\/(127(\.\d+){3}|localhost|\[::1\])([:/]|$)/.test(url);
}
