/** The reasons why a folder copy can stop early. */
import { joinSentences, phrase, type Phrase } from "@holdfast/base";
import type { RunningCopy } from "../../changes/entries/running-copies.ts";
import type { EventOf } from "../../kernel/events.ts";

/**
 * The texts for each failure. `stored` is written to the `CopyEnded` event, and must not change because existing rows
 * contain it. `explanation` is shown to users.
 */
const failures = {
  diskFull: {
    stored: "the leading master's disk is nearly full",
    explanation: phrase("A disk on the server is nearly full."),
  },
  accountDisabled: {
    stored: "the account that started it was disabled or removed",
    explanation: phrase("The account that started the copy was disabled or deleted."),
  },
  signedOut: {
    stored: "the session or app password that started it was revoked",
    explanation: phrase("The device that started the copy was signed out or disconnected."),
  },
  sourceUnshared: {
    stored: "the original is no longer shared with you",
    explanation: phrase("The original is no longer shared with you."),
  },
  metadataLimit: {
    stored: "the account has reached its limit of metadata",
    explanation: phrase("The account has reached its metadata limit."),
  },
  quota: {
    stored: "the account's quota is used up, or its limit of files and folders",
    explanation: phrase("The account has reached its storage quota or its limit of files and folders."),
  },
  tooBusy: {
    stored: "too many new files wait for the nodes",
    explanation: phrase("Too many new files were waiting to be written to the storage nodes."),
  },
  copyDeleted: {
    stored: "it was deleted meanwhile",
    explanation: phrase("The copy was deleted before it was complete."),
  },
  tooDeep: {
    stored: "its folders would be nested too deeply",
    explanation: phrase("Its folders would be nested too deeply."),
  },
  restrictedPath: {
    stored: "one of its folders would take the place of a restricted folder",
    explanation: phrase("One of its folders would take the place of a restricted folder."),
  },
  sourceChanged: {
    stored: "something in the original was moved or deleted meanwhile",
    explanation: phrase("An item in the original was moved or deleted during the copy."),
  },
  sourceNotDeletable: {
    stored: "you may no longer delete the original",
    explanation: phrase("You are no longer allowed to delete the original."),
  },
  sourceEdited: {
    stored: "the original got new content while it was being moved",
    explanation: phrase("The original was changed while it was being moved."),
  },
  sourceLocked: {
    stored: "something in the original was locked while it was being moved",
    explanation: phrase("An item in the original was locked while it was being moved."),
  },
} as const;

export type CopyFailure = keyof typeof failures;

/** Returns the event that ends a copy. Without a failure, the copy is complete. */
export function copyEnded({ entryId }: RunningCopy, failure?: CopyFailure): EventOf<"copyEnded"> {
  return { kind: "copyEnded", entryId, failure: failure === undefined ? "" : failures[failure].stored };
}

/** Explains to a user why the copy with this name is incomplete. `stored` is the `failure` of its row. */
export function explainFailure(name: string, stored: string): Phrase {
  const summary = phrase('The copy "{name}" is incomplete. The original is unchanged.', { name });
  const known = Object.values(failures).find((failure) => failure.stored === stored);
  // A later release may have stored a failure reason that this release does not recognise.
  return joinSentences(summary, known?.explanation ?? `Reason: ${stored}.`);
}
