import { isPhoneNumber, type ContactChannel } from "@holdfast/base";

/**
 * The delays before each retry. Several retries are needed because mail servers that use greylisting accept a message
 * only on the second or third attempt.
 */
const retryDelaysMs = [30_000, 120_000, 300_000] as const;

/** Returns the delay before a message is retried, or undefined to give up. `failureCount` starts at 1. */
export function retryDelayMs(failureCount: number): number | undefined {
  return retryDelaysMs[failureCount - 1];
}

/** Returns the channel for an address, or undefined if it is neither an e-mail address nor a telephone number. */
export function channelOf(address: string): ContactChannel | undefined {
  if (isPhoneNumber(address)) return "sms";
  return /^[^\s@]+@[^\s@]+$/.test(address) ? "email" : undefined;
}

/**
 * Builds the body of a request to an SMS provider. It replaces `{to}` and `{text}` in the template, and escapes their
 * values for the content type.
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
