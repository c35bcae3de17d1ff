import { timingSafeEqual } from "node:crypto";
import { emailKey, encodeUtf8, ignoringPrecondition, toHex } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import type { Encryptor } from "./encryptor.ts";

const purpose = "device";
const nonceBytes = 16;

/**
 * Returns a token that a browser keeps after signing in. The browser's later attempts are counted separately, so that
 * attackers elsewhere cannot lock the owner out. The token grants no access. Returns undefined if the cluster has no
 * secret. Source: OWASP, "Slow down online guessing attacks with device cookies".
 */
export async function issueDeviceToken(
  { random, encryptor }: { readonly random: Random; readonly encryptor: Encryptor },
  email: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const nonce = toHex(random.bytes(nonceBytes));
  const mac = await encryptor.mac(purpose, [emailKey(email), nonce], signal).catch(ignoringPrecondition("NoUsableKey"));
  return mac && `${nonce}.${toHex(mac)}`;
}

/** Whether `deviceToken` was issued for this account, which means that the browser has signed in to it before. */
export async function ownsDevice(
  { encryptor }: { readonly encryptor: Encryptor },
  { email, deviceToken }: { readonly email: string; readonly deviceToken: string },
  signal: AbortSignal,
): Promise<boolean> {
  const [, nonce, mac] = /^([0-9a-f]{32})\.([0-9a-f]{64})$/.exec(deviceToken) ?? [];
  if (nonce === undefined || mac === undefined) return false;
  const expected = await encryptor
    .mac(purpose, [emailKey(email), nonce], signal)
    .catch(ignoringPrecondition("NoUsableKey"));
  return expected !== undefined && timingSafeEqual(encodeUtf8(toHex(expected)), encodeUtf8(mac));
}
