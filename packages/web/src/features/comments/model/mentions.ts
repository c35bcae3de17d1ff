import { searchForm } from "@holdfast/base";

/** A person who can be mentioned. `name` is the text that follows the "@". */
export interface Mention {
  readonly userId: number;
  readonly name: string;
}

/** A mention that the user is still typing. `start` is the position of its "@". */
export interface TypedMention {
  readonly start: number;
  readonly query: string;
}

/** A part of a comment's text. */
interface TextPart {
  readonly text: string;
  readonly mention?: Mention;
}

/** A letter or digit of a script that has spaces between its words. A mention cannot be adjacent to one. */
const wordLetter = String.raw`(?![\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{sc=Thai}])[\p{L}\p{N}]`;
const mentionStart = new RegExp(`(?<!${wordLetter})@`, "gu");
const mentionAtEnd = new RegExp(String.raw`${mentionStart.source}([^\s,]{0,80}|[^\s,]{1,80},? [^\s@]{1,80})$`, "u");
const continuedWord = new RegExp(wordLetter, "u");

/** Returns whether a person's name or address contains the typed text. Case and accents are ignored. */
export function fitsMention(
  { name, email }: { readonly name: string; readonly email: string },
  query: string,
): boolean {
  return [name, email].some((one) => searchForm(one).includes(searchForm(query)));
}

/** Returns the mention that ends at the caret. It has at most two words, and its "@" must begin a word. */
export function typedMention(text: string, caret: number): TypedMention | undefined {
  const query = mentionAtEnd.exec(text.slice(0, caret))?.[1];
  return query === undefined ? undefined : { start: caret - query.length - 1, query };
}

/** Replaces a typed mention with the person's full name, and returns the new text and the new position of the caret. */
export function completeMention(text: string, { start, query }: TypedMention, name: string) {
  const before = `${text.slice(0, start)}@${name} `;
  return { text: before + text.slice(start + query.length + 1).replace(/^ /, ""), caret: before.length };
}

/** Splits a text into plain parts and mentions. If one name begins with another name, the longer name is preferred. */
export function splitAtMentions(text: string, people: readonly Mention[]): TextPart[] {
  const longestFirst = people
    .filter(({ name }) => name !== "")
    .sort((one, other) => other.name.length - one.name.length);
  const parts: TextPart[] = [];
  let end = 0;
  for (const { index } of text.matchAll(mentionStart)) {
    const mention = longestFirst.find(
      ({ name }) => text.startsWith(name, index + 1) && !continuedWord.test(text.charAt(index + 1 + name.length)),
    );
    if (mention === undefined || index < end) continue;
    parts.push({ text: text.slice(end, index) }, { text: `@${mention.name}`, mention });
    end = index + 1 + mention.name.length;
  }
  return [...parts, { text: text.slice(end) }].filter((part) => part.text !== "");
}

/** Returns the ids of the chosen people whose names are still in the text. */
export function mentionedIds(text: string, chosen: readonly Mention[]): number[] {
  const names = new Set(splitAtMentions(text, chosen).map(({ mention }) => mention?.name));
  return [...new Set(chosen.filter(({ name }) => names.has(name)).map(({ userId }) => userId))];
}
