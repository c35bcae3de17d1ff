import { expect, test } from "vitest";
import { signatureOf } from "./signature.ts";

test.each([
  ["%PDF-1.5\r%\xe2\xe3\xcf\xd3\r\n", "pdf"],
  ["%PDF-1.7\n1 0 obj <<", "pdf"],
  ["%PDF-1.7 is the first line of every PDF.", undefined],
  ["%!PS-Adobe-3.0 EPSF-3.0\n", "postScript"],
  ["\xc5\xd0\xd3\xc6\x20\0\0\0", "postScript"],
  ["%!PS-AdobeFont-1.0: Times", undefined],
  ["", undefined],
])("a file that begins with %j has the signature %s", (start, signature) => {
  expect(signatureOf(Uint8Array.from(start, (letter) => letter.charCodeAt(0)))).toBe(signature);
});
