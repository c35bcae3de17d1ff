import { createRequire } from "node:module";
import { phrase, type Phrase } from "@holdfast/base";
import type * as commonLanguage from "@zxcvbn-ts/language-common";

const require = createRequire(import.meta.url);

/** The list is loaded on first use, because most processes never check a new password. */
let commonPasswords: ReadonlySet<string> | undefined;

/**
 * Returns a message for the user if a password is easy to guess, and undefined otherwise. The check ignores case. It
 * rejects the 49,000 most common passwords, the product's name and the account's e-mail address, even if they are
 * followed by up to four digits or symbols. It also rejects short repeated patterns. See NIST SP 800-63B, section
 * 3.1.1.2.
 */
export function checkCommonPassword(password: string, email: string): Phrase | undefined {
  commonPasswords ??= loadCommonPasswords();
  const plain = password.normalize("NFKC").toLowerCase();
  const address = email.trim().toLowerCase();
  const guessableWords = ["holdfast", address, address.split("@")[0]];
  const suffixLength = /[\d\p{P}\p{S}]{0,4}$/u.exec(plain)?.[0].length ?? 0;
  const stems = Array.from({ length: suffixLength + 1 }, (_, cut) => plain.slice(0, plain.length - cut));
  const isCommon =
    /^(.{1,4})\1+$/u.test(plain) || stems.some((stem) => commonPasswords?.has(stem) || guessableWords.includes(stem));
  return isCommon ? phrase("This password is too common or too easy to guess. Try a few unrelated words.") : undefined;
}

function loadCommonPasswords(): ReadonlySet<string> {
  const { dictionary } = require("@zxcvbn-ts/language-common") as typeof commonLanguage;
  return new Set(dictionary["passwords-common"]);
}
