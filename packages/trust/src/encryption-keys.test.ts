import { expect, test } from "vitest";
import { createAuthority, isKeyOf, openAuthority } from "./authority.ts";
import { deriveEncryptionKeys, retireSecrets } from "./encryption-keys.ts";

test("encryption keys are derived from the cluster's secrets, and older keys remain after an authority is added", () => {
  const authority = createAuthority("0123456789abcdef0123456789abcdef");
  const joinSecret = "the secret of this cluster, long enough";
  const [before] = deriveEncryptionKeys({ authority: "", joinSecret });
  expect(before).toHaveLength(32);
  const keys = deriveEncryptionKeys({ authority, joinSecret });
  expect(keys).toEqual(deriveEncryptionKeys({ authority, joinSecret }));
  expect([keys.length, keys[1]]).toEqual([2, before]);
  expect(deriveEncryptionKeys({ authority: "", joinSecret: "" })).toEqual([]);
});

test("a new authority encrypts with a new key, and keeps the keys of all retired secrets for decryption", () => {
  const clusterId = "0123456789abcdef0123456789abcdef";
  let secrets = { added: `${"a".repeat(64)}\n`, authority: createAuthority(clusterId), joinSecret: "first" };
  for (const joinSecret of ["second", "third"]) {
    const before = deriveEncryptionKeys(secrets);
    const fresh = createAuthority(clusterId);
    secrets = { added: "", authority: fresh + retireSecrets(secrets), joinSecret };
    expect(deriveEncryptionKeys(secrets)).toEqual([
      ...deriveEncryptionKeys({ authority: fresh, joinSecret }),
      ...before,
    ]);
    expect(openAuthority(secrets.authority).certificate).toBe(openAuthority(fresh).certificate);
    expect(isKeyOf(secrets.authority, secrets.authority)).toBe(true);
  }
});
