import { emailKey } from "@holdfast/base";

/** A person to invite. The name may be empty. */
export interface Invitee {
  readonly email: string;
  readonly name: string;
}

/**
 * Reads addresses that were pasted from an e-mail or a spreadsheet, without duplicates. Commas, semicolons and line
 * breaks separate people, but a line with one address is one person. The words beside an address are the name. Other
 * text is returned as if it were an address, so that a mistyped address is reported instead of skipped.
 */
export function parseAddressList(text: string): readonly Invitee[] {
  const people = text.split("\n").flatMap(parseLine);
  return [...Map.groupBy(people, ({ email }) => emailKey(email)).values()].flatMap((same) => same.slice(0, 1));
}

const isAddress = (word: string): boolean => word.includes("@");
/** Also matches an address whose "@" was mistyped. */
const resemblesAddress = (word: string): boolean => /@|\.[a-z]{2,}$/.test(word);

function parseLine(line: string): readonly Invitee[] {
  const fields = (line.match(/(?:"[^"]*"|[^,;])+/g) ?? []).map(wordsOf);
  if (fields.flat().filter(resemblesAddress).length === 1) return peopleOf(fields.flat());
  // Outlook writes "Last, First <address>" without quotes.
  const parts = line.match(/[^,;@".]+,\s*[^,;@"<\s][^,;@"<]*<[^,;]+|(?:"[^"]*"|[^,;])+/g) ?? [];
  return parts.map(wordsOf).flatMap(peopleOf);
}

function wordsOf(text: string): readonly string[] {
  const words = (text.match(/[^\s<>"]+/g) ?? []).map((word) => (isAddress(word) ? unwrapAddress(word) : word));
  return words.filter((word, index) => !isAddress(word) || word !== words[index - 1]);
}

/** Removes invisible characters, quotes, brackets, "mailto:" and a final full stop. */
function unwrapAddress(word: string): string {
  return word.replaceAll(/\p{Cf}/gu, "").replaceAll(/^['‘“„([]*(?:mailto:)?|['’“”)\].]+$/gi, "");
}

function peopleOf(words: readonly string[]): readonly Invitee[] {
  const [email, ...others] = words.filter(isAddress);
  const name = words.filter((word) => !isAddress(word)).join(" ");
  if (email === undefined) return name === "" ? [] : [{ email: name, name: "" }];
  return others.length === 0 ? [{ email, name }] : words.map((word) => ({ email: word, name: "" }));
}
