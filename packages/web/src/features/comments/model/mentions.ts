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

/** Returns the mention that ends at the caret. It has at most two words, and its "@" must begin a word. */
export function typedMention(text: string, caret: number): TypedMention | undefined {
  const query = /(?:^|[\s(])@(\S{0,80}|\S{1,80} [^\s@]{1,80})$/.exec(text.slice(0, caret))?.[1];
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
  for (const { index } of text.matchAll(/(?<![\p{L}\p{N}])@/gu)) {
    const mention = longestFirst.find(
      ({ name }) => text.startsWith(name, index + 1) && !/[\p{L}\p{N}]/u.test(text.charAt(index + 1 + name.length)),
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
