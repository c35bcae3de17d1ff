import { chooseLanguage, isLanguage } from "@holdfast/i18n/languages";

/** Reloads the page if signing in has set the language cookie to a language other than the current one. */
export function applyAccountLanguage(): void {
  const shown = document.documentElement.lang;
  const wanted = chooseLanguage({ cookie: document.cookie, acceptLanguage: navigator.languages.join() });
  if (isLanguage(shown) && shown !== wanted) location.reload();
}
