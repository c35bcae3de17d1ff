import { expect, test } from "vitest";
import { createAuthority } from "./authority.ts";
import { deriveEncryptionKeys } from "./encryption-keys.ts";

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
