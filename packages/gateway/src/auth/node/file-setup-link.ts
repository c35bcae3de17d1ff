import { rm } from "node:fs/promises";
import { join } from "node:path";
import { normaliseEmail, runFolderNames } from "@holdfast/base";
import { writeFileDurably } from "@holdfast/runtime/node";
import type { AccountRecovery, SetupLink } from "../first-accounts.ts";

/**
 * Writes the setup link to `<runDirectory>/setup-url`, which only the file's owner can read. The file is deleted when
 * the link is no longer needed.
 */
export function createFileSetupLink(runDirectory: string, origin: string): SetupLink {
  const path = join(runDirectory, runFolderNames.setupLink);
  return {
    publish: (token) => writeFileDurably(path, `${origin}/setup?token=${token}\n`),
    withdraw: () => rm(path, { force: true }),
  };
}

/** Writes an account's recovery link to `<runDirectory>/recovery-url`, which only the file's owner can read. */
export function createFileRecovery(runDirectory: string, origin: string, email: string): AccountRecovery {
  return {
    email: normaliseEmail(email),
    publish: (token) => writeFileDurably(join(runDirectory, runFolderNames.recoveryLink), `${origin}/reset#${token}\n`),
  };
}
