import { decodePhrase } from "@holdfast/base";
import { defaultLanguage, translatePhrase, type Language } from "@holdfast/i18n";
import type { ActivityLine } from "@holdfast/proto/master/v1/activity";

type Sentence = Pick<ActivityLine, "who" | "text" | "whoPhraseJson" | "textPhraseJson">;

/**
 * Translates the sentence of an activity line or a notification into the given language, and removes the phrases, which
 * clients do not need.
 */
export function translateSentence<T extends Sentence>(line: T, language: Language): T {
  const translate = (phraseJson: string, english: string) =>
    language === defaultLanguage ? english : translatePhrase(decodePhrase(phraseJson) ?? english, language);
  const who = translate(line.whoPhraseJson, line.who);
  const text = translate(line.textPhraseJson, line.text);
  return { ...line, who, text, whoPhraseJson: "", textPhraseJson: "" };
}
