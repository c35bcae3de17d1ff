import { createHash } from "node:crypto";
import type { PasswordHasher } from "./password-hasher.ts";

const prefix = "$memory$";

/** A fast, deterministic and insecure hasher for tests and the simulator. */
export function createMemoryPasswordHasher(): PasswordHasher {
  const hashOf = (password: string): string =>
    prefix + createHash("sha256").update(password.normalize("NFC")).digest("hex");
  return {
    hash: async (password) => hashOf(password),
    verify: async (password, phc) => phc === hashOf(password),
    dummyHash: `${prefix}nobody`,
  };
}
