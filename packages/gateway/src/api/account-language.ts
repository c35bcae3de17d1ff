/** The masters store each account's language, and a cookie applies that language in the browser. */
import { dayMs, HoldfastError, ignoreHoldfastError, secondMs } from "@holdfast/base";
import {
  chooseLanguage,
  defaultLanguage,
  isLanguage,
  languageCookie,
  languageInCookie,
  languages,
  type Language,
} from "@holdfast/i18n";
import type { SetLanguageRequest } from "@holdfast/proto/drive/v1/drive";
import { findUser } from "../auth/account-lookup.ts";
import type { Caller } from "../fs/caller.ts";
import { Requester } from "../fs/requester.ts";
import type { Gateway } from "../gateway.ts";
import type { Exchange } from "../http/exchange.ts";
import type { Call } from "./call.ts";

/** Browsers keep a cookie for at most 400 days. */
const cookieLifetimeSeconds = (400 * dayMs) / secondMs;

/** Handles `GetLanguage`. */
export async function getLanguage({ gateway, caller, scope }: Call) {
  const user = await findUser(gateway.masters, { userId: caller.userId }, scope);
  return { language: user?.chosenLanguage ?? "" };
}

/** Handles `SetLanguage`. */
export async function setLanguage({ language }: SetLanguageRequest, call: Call): Promise<void> {
  const chosen = isLanguage(language) ? language : undefined;
  if (chosen === undefined && language !== "")
    throw new HoldfastError(
      "invalidArgument",
      `The language must be empty or one of ${languages.join(", ")}. Nothing was changed.`,
    );
  await call.execute("setLanguage", { chosenLanguage: language });
  call.addCookie(cookieFor(chosen));
}

/**
 * Records the language of the browser in which a user has signed in, and returns the cookies that apply the user's
 * chosen language. Errors are ignored, because they must not make the sign-in fail. The next sign-in tries again.
 */
export async function languageCookiesAtSignIn(
  { masters, random }: Gateway,
  caller: Caller,
  { request, scope }: Pick<Exchange, "request" | "scope">,
): Promise<readonly string[]> {
  const user = await findUser(masters, { userId: caller.userId }, scope).catch(ignoreHoldfastError);
  if (user === undefined) return [];
  const browserLanguage = chooseLanguage({ acceptLanguage: request.headers["accept-language"] });
  if (browserLanguage !== (user.browserLanguage || defaultLanguage)) {
    const { execute } = new Requester(masters, caller, scope).withNewId(random);
    await execute("setLanguage", { browserLanguage }).catch(ignoreHoldfastError);
  }
  const [chosen, inCookie] = [user.chosenLanguage, languageInCookie(request.headers.cookie)].map((code) =>
    isLanguage(code) ? code : undefined,
  );
  return chosen === inCookie ? [] : [cookieFor(chosen)];
}

/** Returns the `Set-Cookie` value for a language. Without a language, it deletes the cookie. */
function cookieFor(language: Language | undefined): string {
  const lifetimeSeconds = language === undefined ? 0 : cookieLifetimeSeconds;
  return `${languageCookie}=${language ?? ""}; Path=/; Max-Age=${lifetimeSeconds}; SameSite=Lax`;
}
