import { TYPE, type MessageFormatElement } from "@formatjs/icu-messageformat-parser";
import { allElements, type CompiledMessage } from "./message-syntax.ts";

const plainLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const accentedLetters = "áƀçðéƒĝĥíĵķĺɱñóþʠŕšţúṽŵẋýžÁƁÇÐÉƑĜĤÍĴĶĹṀÑÓÞǪŔŠŢÚṼŴẊÝŽ";
const growth = 0.4;

/**
 * Converts an English message to a pseudo-language for testing, in which "Save" becomes "[Šáṽéáá]". The accents
 * distinguish the message from text that was not marked for translation. The words are 40% longer, and a missing
 * bracket reveals clipped text.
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
