import type { IncomingMessage } from "node:http";
import { commandNamesOf, withInstalledCommands, type HoldfastError } from "@holdfast/base";
import { chooseLanguage, translatePhrase, type Language } from "@holdfast/i18n";
import { installation } from "@holdfast/runtime/installation";

const commandNames = commandNamesOf(installation());

/** Returns the language in which to answer a request. The CLI asks for no language, so it gets English. */
export function languageOf({ headers }: Pick<IncomingMessage, "headers">): Language {
  return chooseLanguage({ cookie: headers.cookie, acceptLanguage: headers["accept-language"] });
}

/**
 * Returns the message of an error in a language, with the commands of this installation. An error without a phrase stays
 * in English.
 */
export function messageIn(language: Language, error: HoldfastError): string {
  return withInstalledCommands(translatePhrase(error.phrase ?? error.message, language), commandNames);
}
