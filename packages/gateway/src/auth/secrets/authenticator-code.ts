import { Secret, TOTP } from "otpauth";

/** Codes from the previous and next time steps are also accepted, to allow for clock differences. */
const toleratedSteps = 1;

/** These are the only TOTP parameters (RFC 6238) that every authenticator app supports. */
const parameters = { issuer: "Holdfast", algorithm: "SHA1", digits: 6, period: 30 } as const;

/** The length of a new TOTP seed. */
export const authenticatorSeedBytes = 20;

/** Returns the time step of a six-digit code, or undefined if the code is wrong at the Unix time `atMs`. */
export function stepOfCode(seed: Uint8Array, code: string, atMs: number): number | undefined {
  const totp = new TOTP({ ...parameters, secret: secretOf(seed) });
  const offset = totp.validate({ token: code, timestamp: atMs, window: toleratedSteps });
  return offset === null ? undefined : totp.counter({ timestamp: atMs }) + offset;
}

/** Returns a seed as the text that users type into their app, and as the URI for a QR code. */
export function shownSeed(seed: Uint8Array, email: string): { readonly secret: string; readonly uri: string } {
  const secret = secretOf(seed);
  return { secret: secret.base32, uri: new TOTP({ ...parameters, label: email, secret }).toString() };
}

/** Parses the `secret` of `shownSeed`. Returns undefined if the text is malformed. */
export function parseSeed(text: string): Uint8Array | undefined {
  const plain = text.replaceAll(/\s/g, "").toUpperCase();
  if (!/^[A-Z2-7]{32}$/.test(plain)) return undefined;
  return new Uint8Array(Secret.fromBase32(plain).bytes);
}

function secretOf(seed: Uint8Array): Secret {
  return new Secret({ buffer: Uint8Array.from(seed).buffer });
}

/** The `Encryptor` purpose of TOTP seeds. */
export const seedPurpose = "authenticator";
