import { errorMessageOf, HoldfastError } from "@holdfast/base";
import type { Timers } from "@holdfast/runtime";
import type { MessageTransport } from "./messages.ts";
import { filledTemplate } from "./policy.ts";

export interface SmsSettings {
  /** The URL that receives a POST request for each message. */
  readonly url: string;
  /** Headers such as `Authorization`. If there is no `Content-Type`, the body is sent as JSON. */
  readonly headers: Readonly<Record<string, string>>;
  /** The template for the request body, with the placeholders `{to}` and `{text}`. */
  readonly body: string;
}

const timeoutMs = 10_000;
const answerCharactersMax = 300;
const tooManyRequests = 429;

/** Sends SMS through a provider's HTTP API. */
export function createSmsTransport({ url, headers, body }: SmsSettings, timers: Timers): MessageTransport {
  // Convert header names to lower case, because `fetch` would combine the values of `Content-Type` and `content-type`.
  const given = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
  const contentType = given["content-type"] ?? "application/json";
  const { host } = new URL(url);
  return {
    async send(message) {
      const attempt = new AbortController();
      const limit = timers.after(timeoutMs, () => attempt.abort());
      try {
        const response = await fetch(url, {
          method: "POST",
          headers: { ...given, "content-type": contentType },
          body: filledTemplate(body, message, contentType),
          // Do not follow redirects, because a redirect would send the sign-in code and the provider's password to
          // another URL.
          redirect: "manual",
          signal: attempt.signal,
        });
        const answer = (await response.text()).slice(0, answerCharactersMax).trim();
        if (response.ok) return;
        const isTemporary = response.status >= 500 || response.status === tooManyRequests;
        throw new HoldfastError(
          isTemporary ? "unavailable" : "precondition",
          `The SMS provider ${host} rejected the message (HTTP ${response.status}). Its response was: ${answer || "(empty)"}`,
        );
      } catch (thrown) {
        if (thrown instanceof HoldfastError) throw thrown;
        const reason = attempt.signal.aborted ? `no answer within ${timeoutMs / 1000} s` : reasonOf(thrown);
        const text = `The SMS provider ${host} cannot be reached: ${reason}`;
        throw new HoldfastError("unavailable", text, { cause: thrown });
      } finally {
        limit.cancel();
      }
    },
    close: () => undefined,
  };
}

/** Returns the message of the error's cause, because the message of `fetch` itself is only "fetch failed". */
function reasonOf(thrown: unknown): string {
  const cause = thrown instanceof Error ? (thrown.cause ?? thrown) : thrown;
  return errorMessageOf(cause);
}
