import { expect, test } from "vitest";
import { parseAddressList } from "./address-list.ts";

test.each([
  ["a@x.org, b@x.org;\r\n\nc@x.org d@x.org, A@X.org", ["a@x.org", "b@x.org", "c@x.org", "d@x.org"]],
  ['"Berg, Jonna" <j@x.org>; Ada Byron <a@x.org>', ["j@x.org Berg, Jonna", "a@x.org Ada Byron"]],
  ["Ada\tByron\ta@x.org\nb.x.org", ["a@x.org Ada Byron", "b.x.org"]],
  ["Eva Eck,e@x.org\nf@x.org;Fay", ["e@x.org Eva Eck", "f@x.org Fay"]],
  ["a@x.org, b.x.org", ["a@x.org", "b.x.org"]],
  ["a@x.org, bob, c@x.org", ["a@x.org", "bob", "c@x.org"]],
  ["'q@x.org', Bob (b@x.org), mailto:m@x.org", ["q@x.org", "b@x.org Bob", "m@x.org"]],
  ["o'd@x.org., z@x.org\u200B", ["o'd@x.org", "z@x.org"]],
  ["Ann <a@x.org<mailto:a@x.org>>", ["a@x.org Ann"]],
  ["Ozoux, Pierre <p@x.org>;", ["p@x.org Ozoux Pierre"]],
  ["Ozoux, Pierre <p@x.org>; Eck, Eva <e@x.org>", ["p@x.org Ozoux, Pierre", "e@x.org Eck, Eva"]],
  [" ,\n", []],
])("reads %j", (text, expected) => {
  expect(parseAddressList(text).map(({ email, name }) => `${email} ${name}`.trim())).toEqual(expected);
});
