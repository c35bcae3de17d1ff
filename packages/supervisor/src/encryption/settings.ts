import type { SettingsTable } from "@holdfast/runtime/node";

/** The settings for encryption at rest. */
export const encryptionSettings = {
  encrypt: {
    heading: "Encryption at rest",
    type: "boolean",
    default: false,
    help: "encrypt the data folder at the first start, and refuse to use one that is not encrypted",
  },
  noEncrypt: {
    type: "boolean",
    default: false,
    help: "join a cluster that uses encryption without encrypting this machine",
  },
  unlockCommand: {
    type: "text",
    default: "",
    isSecret: true,
    help: "a shell command that prints the backup key, so that this machine can unlock itself",
  },
} as const satisfies SettingsTable;
