import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { decided, invalid, notFound, unchanged } from "../../kernel/refusals.ts";
import { languagesOf, languageTable, personOf } from "../../kernel/users.ts";
import type { TableReader, Tables } from "../../store/tables.ts";

/**
 * Matches any language code, or an empty string. It cannot be stricter, because only gateways know the translations.
 */
const languagePattern = /^(?:[a-z]{2,3}(?:-[A-Za-z0-9]{2,8})?)?$/;

/** Changes the languages of an account. Errors: `invalidArgument`, `notFound`. */
export function decideSetLanguage(tables: TableReader, command: CommandOf<"setLanguage">): DecideResult {
  const { userId } = command;
  if (personOf(tables, userId) === undefined) return notFound("account");
  const stored = languagesOf(tables, userId);
  const { chosenLanguage = stored.chosenLanguage, browserLanguage = stored.browserLanguage } = command;
  if (!languagePattern.test(chosenLanguage) || !languagePattern.test(browserLanguage))
    return invalid('A language must be a code such as "de".');
  if (chosenLanguage === stored.chosenLanguage && browserLanguage === stored.browserLanguage) return unchanged;
  return decided({ kind: "languageSet", userId, chosenLanguage, browserLanguage });
}

/** Stores the languages of an account. */
export function evolveLanguageSet(tables: Tables, event: EventOf<"languageSet">): void {
  const { userId, chosenLanguage, browserLanguage } = event;
  tables.set(languageTable, [userId], { chosenLanguage, browserLanguage });
}

/** Deletes the languages of an account that is being deleted. */
export function forgetLanguages(tables: Tables, userId: number): void {
  tables.delete(languageTable, [userId]);
}
