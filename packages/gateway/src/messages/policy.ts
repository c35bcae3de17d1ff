import { isPhoneNumber, type ContactChannel } from "@holdfast/base";

/** Mail servers that use greylisting take a message at the second or third attempt. */
const retryDelaysMs = [30_000, 120_000, 300_000] as const;

/** Returns the delay before a message is retried, or undefined to give up. `failureCount` starts at 1. */
export function retryDelayMs(failureCount: number): number | undefined {
  return retryDelaysMs[failureCount - 1];
}

/** Which channel reaches an address; undefined if it is neither an e-mail address nor a telephone number. */
export function channelOf(address: string): ContactChannel | undefined {
  if (isPhoneNumber(address)) return "sms";
  return /^[^\s@]+@[^\s@]+$/.test(address) ? "email" : undefined;
}

/**
 * Puts address and text into the template of a request's body: `{to}` and `{text}` are replaced, escaped as the content
 * type needs it.
 */
export function filledTemplate(
  template: string,
  message: { readonly to: string; readonly text: string },
  contentType: string,
): string {
  const escape = (value: string): string => {
    if (contentType.startsWith("application/x-www-form-urlencoded")) return encodeURIComponent(value);
    return contentType.startsWith("text/plain") ? value : JSON.stringify(value).slice(1, -1);
  };
  return template.replaceAll(/\{(to|text)\}/g, (_whole, name: "to" | "text") => escape(message[name]));
}
