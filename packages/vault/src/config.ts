/** The file that marks a folder as a vault. It is a JSON Web Token, which is signed with both master keys. */
import { parseObject } from "@holdfast/base";
import { base64urlnopad } from "@scure/base";
import { decoding, VaultError } from "./errors.ts";
import { keyFileName, type MasterKeys } from "./keys.ts";

/** The name of the signed configuration in the top folder of a vault. */
export const configFileName = "vault.cryptomator";

/** The settings of a vault that differ between vaults. */
export interface VaultConfig {
  /** An encrypted name with more characters than this is stored in its shortened form. */
  readonly shorteningThreshold: number;
}

/** The settings of a new vault, and of one whose token names none. */
export const defaultConfig: VaultConfig = { shorteningThreshold: 220 };

const supported = { kid: `masterkeyfile:${keyFileName}`, format: 8, cipherCombo: "SIV_GCM" } as const;
const hashesByAlgorithm = new Map<unknown, string>([
  ["HS256", "SHA-256"],
  ["HS384", "SHA-384"],
  ["HS512", "SHA-512"],
]);
const encoder = new TextEncoder();

/** Returns the text of `vault.cryptomator` for a new vault. `vaultId` is a random UUID. */
export async function writeConfig(keys: MasterKeys, vaultId: string): Promise<string> {
  const { kid, format, cipherCombo } = supported;
  const signed = [
    { kid, typ: "JWT", alg: "HS256" },
    { jti: vaultId, format, cipherCombo, ...defaultConfig },
  ]
    .map((part) => base64urlnopad.encode(encoder.encode(JSON.stringify(part))))
    .join(".");
  const signature = await crypto.subtle.sign("HMAC", await signingKeyOf(keys, "SHA-256"), encoder.encode(signed));
  return `${signed}.${base64urlnopad.encode(new Uint8Array(signature))}`;
}

/**
 * Checks that this package can open a vault, so that nobody is asked for a password in vain. Returns the function that
 * verifies the token once the keys are known. Problems: `damaged` and `unsupported`, and later `wrongSignature`.
 */
export function readConfig(text: string): (keys: MasterKeys) => Promise<VaultConfig> {
  const parts = text.trim().split(".");
  const [header, payload, signature, ...others] = parts.map(decodePart);
  const [claims, settings] = [header, payload].map((part) => parseObject(new TextDecoder().decode(part)));
  if (claims === undefined || settings === undefined || signature === undefined || others.length > 0)
    throw new VaultError("damaged", `${configFileName} is not a token.`);
  const { format, cipherCombo, shorteningThreshold = defaultConfig.shorteningThreshold } = settings;
  const hash = hashesByAlgorithm.get(claims["alg"]);
  const isSupported =
    claims["kid"] === supported.kid && format === supported.format && cipherCombo === supported.cipherCombo;
  if (!isSupported || hash === undefined || typeof shorteningThreshold !== "number")
    throw new VaultError("unsupported", "The vault has another format, cipher or kind of key.");
  return async (keys) => {
    const signed = encoder.encode(parts.slice(0, 2).join("."));
    if (await crypto.subtle.verify("HMAC", await signingKeyOf(keys, hash), signature, signed))
      return { shorteningThreshold };
    throw new VaultError("wrongSignature", `The signature of ${configFileName} is wrong.`);
  };
}

/** pycryptomator 1.15 pads the parts, although a token should have no padding. */
function decodePart(part: string) {
  return decoding(configFileName, () => new Uint8Array(base64urlnopad.decode(part.replace(/={1,2}$/, ""))));
}

function signingKeyOf({ encryptionKey, macKey }: MasterKeys, hash: string) {
  const key = Uint8Array.of(...encryptionKey, ...macKey);
  return crypto.subtle.importKey("raw", key, { name: "HMAC", hash }, false, ["sign", "verify"]);
}
