import { TYPE, type MessageFormatElement } from "@formatjs/icu-messageformat-parser";
import { allElements, type CompiledMessage } from "./message-syntax.ts";

const plainLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const accentedLetters = "áƀçðéƒĝĥíĵķĺɱñóþʠŕšţúṽŵẋýžÁƁÇÐÉƑĜĤÍĴĶĹṀÑÓÞǪŔŠŢÚṼŴẊÝŽ";
const growth = 0.4;

/**
 * Converts an English message to a pseudo-language for testing: "Save" becomes "[Šáṽéáá]". The accents distinguish it
 * from unmarked text, the words are 40% longer, and a missing bracket shows that the text is clipped.
 */
export function toPseudoLanguage(message: CompiledMessage): CompiledMessage {
  if (typeof message === "string") return `[${stretch(message)}]`;
  const elements = structuredClone(message);
  for (const element of allElements(elements))
    if (element.type === TYPE.literal) element.value = stretch(element.value);
  return [literal("["), ...elements, literal("]")];
}

function stretch(text: string): string {
  return text.replaceAll(/[a-z]+/gi, (word) => {
    const accented = Array.from(word, (letter) => accentedLetters.charAt(plainLetters.indexOf(letter))).join("");
    // The space after a word counts towards the length of the text.
    return accented + "á".repeat(Math.round((word.length + 1) * growth));
  });
}

function literal(value: string): MessageFormatElement {
  return { type: TYPE.literal, value };
}
