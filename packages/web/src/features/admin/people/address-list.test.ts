import { expect, test } from "vitest";
import { parseAddressList } from "./address-list.ts";

test.each([
  ["a@x.org, b@x.org;\r\n\nc@x.org d@x.org, A@X.org", ["a@x.org", "b@x.org", "c@x.org", "d@x.org"]],
  ['"Berg, Jonna" <j@x.org>; Ada Byron <a@x.org>', ["j@x.org Berg, Jonna", "a@x.org Ada Byron"]],
  ["Ada\tByron\ta@x.org\nb.x.org", ["a@x.org Ada Byron", "b.x.org"]],
  [" ,\n", []],
])("reads %j", (text, expected) => {
  expect(parseAddressList(text).map(({ email, name }) => `${email} ${name}`.trim())).toEqual(expected);
});
