/**
 * Compares e-mail addresses. An international address has several spellings: its domain can be written in Unicode or
 * in Punycode ("xn--"), and an accent can be part of a letter or a separate character. An account keeps the spelling
 * with which it was created, and is found by all of them.
 */

/** DNS does not allow a longer part of a domain name. */
const labelLengthMax = 63;

/** Returns an e-mail address in its stored form, which is trimmed and in lower case. */
export function normaliseEmail(email: string): string {
  return email.trim().toLowerCase();
}

/**
 * Returns a text that is equal for all spellings of an address. It is in lower case and Unicode NFC, and its domain is
 * in Punycode. Addresses that only look similar, such as those with "ß" and "ss", have different keys.
 */
export function emailKey(email: string): string {
  const address = normaliseEmail(email).normalize("NFC");
  const domainStart = address.lastIndexOf("@") + 1;
  if (domainStart === 0) return address;
  return address.slice(0, domainStart) + address.slice(domainStart).split(".").map(asciiLabelOf).join(".");
}

/** Whether two texts are spellings of the same e-mail address. */
export function isSameEmail(left: string, right: string): boolean {
  return emailKey(left) === emailKey(right);
}

/**
 * Returns the accounts that an address refers to. Version 0.1.0 allowed a separate account for each spelling, so an
 * account with exactly this spelling is returned alone. Several results mean that the address is ambiguous.
 */
export function matchEmail<Account extends { readonly email: string }>(
  accounts: readonly Account[],
  email: string,
): readonly Account[] {
  const [spelling, key] = [normaliseEmail(email), emailKey(email)];
  const exact = accounts.find((account) => account.email === spelling);
  return exact === undefined ? accounts.filter((account) => emailKey(account.email) === key) : [exact];
}

/** Returns the account that an address refers to, or undefined if there is none or the address is ambiguous. */
export function findByEmail<Account extends { readonly email: string }>(
  accounts: readonly Account[],
  email: string,
): Account | undefined {
  const matches = matchEmail(accounts, email);
  return matches.length === 1 ? matches[0] : undefined;
}

/** The parameters of Punycode. Source: RFC 3492 section 5. */
const punycode = { base: 36, tMin: 1, tMax: 26, skew: 38, damp: 700, firstBias: 72, firstCodePoint: 0x80 } as const;

/**
 * Encodes one part of a domain name as in RFC 3492 section 6.3. `URL` is not used, because it also replaces characters
 * according to tables that differ between runtimes.
 */
function asciiLabelOf(label: string): string {
  if (/^\p{ASCII}*$/u.test(label)) return label;
  const codePoints = Array.from(label, (character) => character.codePointAt(0) ?? 0);
  if (codePoints.length > labelLengthMax) return label;
  const ascii = label.replaceAll(/\P{ASCII}/gu, "");
  const others = new Set(codePoints.filter((codePoint) => codePoint >= punycode.firstCodePoint));
  let encoded = ascii === "" ? "xn--" : `xn--${ascii}-`;
  let next: number = punycode.firstCodePoint;
  let bias: number = punycode.firstBias;
  let [delta, doneCount] = [0, ascii.length];
  for (const current of [...others].sort((left, right) => left - right)) {
    delta += (current - next) * (doneCount + 1);
    for (const codePoint of codePoints) {
      if (codePoint < current) delta++;
      if (codePoint !== current) continue;
      encoded += digitsOf(delta, bias);
      bias = adaptBias(delta, doneCount + 1, doneCount === ascii.length);
      [delta, doneCount] = [0, doneCount + 1];
    }
    [delta, next] = [delta + 1, current + 1];
  }
  return encoded;
}

function digitsOf(delta: number, bias: number): string {
  const { base, tMin, tMax } = punycode;
  const alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";
  let [digits, rest] = ["", delta];
  for (let position = base; ; position += base) {
    const threshold = Math.min(Math.max(position - bias, tMin), tMax);
    if (rest < threshold) return digits + alphabet.charAt(rest);
    digits += alphabet.charAt(threshold + ((rest - threshold) % (base - threshold)));
    rest = Math.floor((rest - threshold) / (base - threshold));
  }
}

function adaptBias(delta: number, count: number, isFirst: boolean): number {
  const { base, tMin, tMax, skew, damp } = punycode;
  let rest = Math.floor(delta / (isFirst ? damp : 2));
  rest += Math.floor(rest / count);
  let bias = 0;
  for (; rest > ((base - tMin) * tMax) / 2; bias += base) rest = Math.floor(rest / (base - tMin));
  return bias + Math.floor(((base - tMin + 1) * rest) / (rest + skew));
}
