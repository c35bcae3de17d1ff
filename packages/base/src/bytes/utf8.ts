// Domain code may not use host APIs such as `TextEncoder`, so this module implements UTF-8 itself.

/**
 * Returns the length of a text in UTF-8 bytes. An unpaired surrogate counts as U+FFFD, which replaces it when the text
 * is encoded.
 */
export function utf8Length(text: string): number {
  let length = 0;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (isSurrogatePair(text, index)) {
      length += 4;
      index += 1;
    } else length += 3;
  }
  return length;
}

/** Writes a text at `offset` and returns the offset after it. The target must have `utf8Length(text)` bytes left. */
export function writeUtf8(text: string, target: Uint8Array, offset: number): number {
  let at = offset;
  for (let index = 0; index < text.length; index++) {
    let point = text.charCodeAt(index);
    if (point < 0x80) {
      target[at++] = point;
      continue;
    }
    if (point < 0x800) {
      target[at++] = 0xc0 | (point >> 6);
      target[at++] = 0x80 | (point & 0x3f);
      continue;
    }
    if (isSurrogatePair(text, index)) {
      point = 0x10000 + ((point - 0xd800) << 10) + (text.charCodeAt(index + 1) - 0xdc00);
      index += 1;
      target[at++] = 0xf0 | (point >> 18);
      target[at++] = 0x80 | ((point >> 12) & 0x3f);
    } else {
      if (point >= 0xd800 && point <= 0xdfff) point = 0xfffd;
      target[at++] = 0xe0 | (point >> 12);
    }
    target[at++] = 0x80 | ((point >> 6) & 0x3f);
    target[at++] = 0x80 | (point & 0x3f);
  }
  return at;
}

/** The UTF-8 bytes of a text. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text));
  writeUtf8(text, bytes, 0);
  return bytes;
}

/**
 * ASCII text of these lengths is decoded with one call of `String.fromCharCode`. Shorter text is faster to concatenate,
 * and longer text could exceed the limit on the number of arguments.
 */
const inOnePieceBytes = { min: 5, max: 1024 } as const;

/** Decodes bytes that `writeUtf8` has written. Invalid UTF-8 results in arbitrary characters, but never in an error. */
export function decodeUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string {
  const length = end - start;
  if (length < inOnePieceBytes.min || length > inOnePieceBytes.max) return decodeByCharacter(bytes, start, end);
  // oxlint-disable-next-line unicorn/no-new-array
  const units = new Array<number>(length);
  for (let at = 0; at < length; at++) {
    const byte = bytes[start + at] ?? 0;
    if (byte >= 0x80) return decodeByCharacter(bytes, start, end);
    units[at] = byte;
  }
  return String.fromCharCode.apply(undefined, units);
}

const codePointMax = 0x10ffff;

function decodeByCharacter(bytes: Uint8Array, start: number, end: number): string {
  let text = "";
  let at = start;
  while (at < end) {
    const lead = bytes[at++] ?? 0;
    if (lead < 0x80) text += String.fromCharCode(lead);
    else if (lead < 0xe0) text += String.fromCharCode(((lead & 0x1f) << 6) | tail(bytes, at++));
    else if (lead < 0xf0) {
      text += String.fromCharCode(((lead & 0x0f) << 12) | (tail(bytes, at) << 6) | tail(bytes, at + 1));
      at += 2;
    } else {
      const point = ((lead & 0x07) << 18) | (tail(bytes, at) << 12) | (tail(bytes, at + 1) << 6) | tail(bytes, at + 2);
      text += point > codePointMax ? "\ufffd" : String.fromCodePoint(point);
      at += 3;
    }
  }
  return text;
}

/** Returns the six payload bits of a continuation byte. */
function tail(bytes: Uint8Array, at: number): number {
  return (bytes[at] ?? 0) & 0x3f;
}

function isSurrogatePair(text: string, index: number): boolean {
  const high = text.charCodeAt(index);
  if (high < 0xd800 || high > 0xdbff) return false;
  const low = text.charCodeAt(index + 1);
  return low >= 0xdc00 && low <= 0xdfff;
}
