import { emailBytesMax, isContactChannel, isPhoneNumber, phrase, utf8Length, type Phrase } from "@holdfast/base";
import { isSha256 } from "../../store/key-codec.ts";

const passwordHashLengthMax = 512;
/** Matches control characters, and the bidirectional overrides that would reverse the rest of a line in a list. */
const unshowable = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;

/** Whether a text is well-formed and has neither control characters nor bidirectional overrides. */
export function isShowable(text: string): boolean {
  return text.isWellFormed() && !unshowable.test(text);
}

/** Returns an error message if a normalised e-mail address is invalid. */
export function checkEmail(email: string): Phrase | undefined {
  // Require exactly one "@" with text on both sides. The mail server checks the rest.
  const hasValidForm = isShowable(email) && /^[^@\s]+@[^@\s]+$/u.test(email);
  if (!hasValidForm) return phrase("Enter a valid e-mail address.");
  return utf8Length(email) > emailBytesMax ? phrase("The e-mail address is too long.") : undefined;
}

/**
 * Matches a single mailbox at a host. It excludes invisible characters, and every character with which a mail server
 * would find a second recipient or a display name in the address.
 */
const mailboxPattern = /^[^\s\p{Cf}@<>()[\]\\,;:"]+@(?:[\p{L}\p{M}\p{N}-]+\.)*[\p{L}\p{M}\p{N}-]+$/u;

/** Like `checkEmail`, but also requires that an invitation could be sent to the address. */
export function checkMailbox(email: string): Phrase | undefined {
  return checkEmail(email) ?? (mailboxPattern.test(email) ? undefined : phrase("Enter a valid e-mail address."));
}

const personNameBytesMax = 200;

/** Returns an error message if a user's name is invalid. An empty name is valid. */
export function checkPersonName(name: string): Phrase | undefined {
  if (!isShowable(name)) return phrase("The name contains characters that can't be displayed.");
  return utf8Length(name) > personNameBytesMax ? phrase("The name is too long. Choose a shorter name.") : undefined;
}

/** Returns an error message if a password hash is invalid. The message never contains the hash. */
export function checkPasswordHash(hash: string): string | undefined {
  if (hash.length > passwordHashLengthMax)
    return `The password hash is longer than ${passwordHashLengthMax} characters.`;
  return /^\$[a-z0-9-]+\$[\x21-\x7e]+$/.test(hash) ? undefined : "The password hash is not a PHC string.";
}

/** Returns an error message if a phone number, or the list of channels for sign-in codes, is invalid. */
export function checkContact(phone: string, channels: readonly string[]): string | undefined {
  if (phone !== "" && !isPhoneNumber(phone)) return "The phone number must have the form +123456789.";
  if (!channels.every(isContactChannel)) return 'Each channel must be "email" or "sms".';
  if (new Set(channels).size !== channels.length) return "Each channel can be listed only once.";
  return undefined;
}

/** Returns an error message if the hash of a token is invalid. */
export function checkToken(tokenSha256: Uint8Array): string | undefined {
  return isSha256(tokenSha256) ? undefined : "The SHA-256 of a token must be 32 bytes long.";
}

/** Truncates a text to at most `bytesMax` bytes of UTF-8, and replaces control characters with spaces. */
export function cutText(text: string, bytesMax: number): string {
  let cut = "";
  let bytes = 0;
  for (const symbol of text.toWellFormed().replace(/\p{Cc}/gu, " ")) {
    bytes += utf8Length(symbol);
    if (bytes > bytesMax) break;
    cut += symbol;
  }
  return cut;
}

/** Whether untrusted text can be stored as part of a table's key. */
export function isKeyText(text: string): boolean {
  return text !== "" && text.isWellFormed() && !text.includes("\0");
}
