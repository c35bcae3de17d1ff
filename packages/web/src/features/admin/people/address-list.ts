import { emailKey } from "@holdfast/base";

/** A person to invite. The name may be empty. */
export interface Invitee {
  readonly email: string;
  readonly name: string;
}

/**
 * Reads addresses that were pasted from an e-mail or a spreadsheet, without duplicates. Commas, semicolons and line
 * breaks separate people, and the words beside an address are the name. Text without an address is returned as if it
 * were one, so that a mistyped address is reported instead of skipped.
 */
export function parseAddressList(text: string): readonly Invitee[] {
  const people = (text.match(/(?:"[^"\n]*"|[^,;\n])+/g) ?? []).flatMap((part) => {
    const words = part.match(/[^\s<>"]+/g) ?? [];
    const [email, ...others] = words.filter((word) => word.includes("@"));
    const name = words.filter((word) => !word.includes("@")).join(" ");
    if (email === undefined) return name === "" ? [] : [{ email: name, name: "" }];
    return others.length === 0 ? [{ email, name }] : words.map((word) => ({ email: word, name: "" }));
  });
  return [...Map.groupBy(people, ({ email }) => emailKey(email)).values()].flatMap((same) => same.slice(0, 1));
}
