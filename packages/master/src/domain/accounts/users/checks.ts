import { isContactChannel, isPhoneNumber, utf8Length } from "@holdfast/base";
import { isSha256 } from "../../store/key-codec.ts";

/** The stored form of an e-mail address: trimmed, lower case. */
export function normaliseEmail(email: string): string {
  return email.trim().toLowerCase();
}

/** Matches control characters, and the bidirectional overrides that would reverse the rest of a line in a list. */
const unshowable = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;

/** Describes what is wrong with a normalised e-mail address; undefined if it is valid. */
export function checkEmail(email: string): string | undefined {
  if (!email.isWellFormed()) return "the e-mail address is not valid Unicode";
  if (utf8Length(email) > 254) return "the e-mail address is longer than 254 bytes";
  // Requires exactly one "@" with text on both sides. The mail server checks the rest.
  return /^[^@\s]+@[^@\s]+$/u.test(email) && !unshowable.test(email) ? undefined : "the e-mail address is not one";
}

const personNameBytesMax = 200;

/** Describes what is wrong with a person's name; undefined if it is valid. It can be empty. */
export function checkPersonName(name: string): string | undefined {
  if (!name.isWellFormed() || unshowable.test(name)) return "the name holds characters that can't be shown";
  return utf8Length(name) > personNameBytesMax ? `the name is longer than ${personNameBytesMax} bytes` : undefined;
}

/** Describes what is wrong with a password hash, without quoting it. */
export function checkPasswordHash(hash: string): string | undefined {
  if (hash.length > 512) return "the password hash is longer than 512 characters";
  return /^\$[a-z0-9-]+\$[\x21-\x7e]+$/.test(hash) ? undefined : "the password hash is not a PHC string";
}

/** Describes what is wrong with a telephone number, or with the channels for one-time codes. */
export function checkContact(phone: string, channels: readonly string[]): string | undefined {
  if (phone !== "" && !isPhoneNumber(phone)) return "the telephone number is not in the form +123456789";
  if (!channels.every(isContactChannel)) return 'a channel is "email" or "sms"';
  if (new Set(channels).size !== channels.length) return "a channel is named twice";
  return undefined;
}

/** Describes what is wrong with the hash of a token. */
export function checkToken(tokenSha256: Uint8Array): string | undefined {
  return isSha256(tokenSha256) ? undefined : "the SHA-256 of a token has 32 bytes";
}

/** The longest prefix of a text that fits into `bytesMax` bytes of UTF-8. Control characters become spaces. */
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
