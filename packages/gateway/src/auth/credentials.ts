import { emailBytesMax, HoldfastError, passwordCharactersMin, phrase, utf8Length, type Phrase } from "@holdfast/base";
import { checkCommonPassword } from "@holdfast/runtime/weak-passwords";

/** Checks a new account password. Errors: invalidArgument. */
export function requirePassword(
  password: string,
  { email, mayBeCommon = false }: { readonly email: string; readonly mayBeCommon?: boolean },
): void {
  const problem = checkPassword(password) ?? (mayBeCommon ? undefined : checkCommonPassword(password, email));
  if (problem !== undefined) throw new HoldfastError("invalidArgument", problem);
}

/** Checks an e-mail address. Errors: invalidArgument. */
export function requireEmail(email: string): void {
  const problem = checkEmail(email);
  if (problem !== undefined) throw new HoldfastError("invalidArgument", problem);
}

const passwordCharactersMax = 256;

/**
 * Returns the reason why a password is not allowed, or undefined if it is allowed. Only the password's length is
 * checked. Source: OWASP ASVS 6.2.1 to 6.2.12.
 */
export function checkPassword(password: string): Phrase | undefined {
  const characters = Array.from(password).length;
  if (characters < passwordCharactersMin)
    return phrase("The password must have at least {min} characters.", { min: passwordCharactersMin });
  if (characters > passwordCharactersMax)
    return phrase("The password can have at most {max} characters.", { max: passwordCharactersMax });
  return undefined;
}

/**
 * Returns the reason why a string is not a valid e-mail address, or undefined if it looks valid. Only obvious mistakes
 * are refused.
 */
export function checkEmail(email: string): Phrase | undefined {
  const trimmed = email.trim();
  if (utf8Length(trimmed) > emailBytesMax) return phrase("The e-mail address is too long.");
  if (!/^[^\s@]+@[^\s@]+$/.test(trimmed) || hasControlCharacter(trimmed))
    return phrase("This is not a valid e-mail address.");
  return undefined;
}

function hasControlCharacter(text: string): boolean {
  return Array.from(text).some((character) => character < " " || character === "\u007f");
}
