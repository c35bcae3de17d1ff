/**
 * The text in the editor while it is not saved. It is kept in the tab's session storage, so it outlasts a reload and a new
 * sign-in, and no other tab has it. The editor only closes by saving or discarding it.
 */
import { parseObject } from "@holdfast/base";
import { tryStorage } from "../../../lib/browser-storage.ts";
import { after } from "../../../lib/time.ts";
import type { TextFormat } from "./text-format.ts";

/** A text with everything that is needed to save it, even after its file was deleted. */
export interface Draft {
  readonly entryId: number;
  readonly parentId: number;
  readonly name: string;
  /** The version that the text was made from. */
  readonly versionId: number;
  readonly format: TextFormat;
  readonly text: string;
  /** The SHA-256 in hex of a save whose response was lost. A version with this content is not a conflict. */
  readonly sentSha256?: string | undefined;
}

interface Kept {
  readonly account: string;
  readonly draft: Draft;
}

const storageKey = "holdfast.draft";

/** Writing a longer draft at every key would slow the typing. */
const immediateCharactersMax = 100_000;
const pauseMs = 1000;

let kept = readStorage();
let cancelWrite: (() => void) | undefined;

// This listener is global, so that it also protects the draft on the sign-in page after the session has expired.
addEventListener("beforeunload", (event) => {
  if (kept === undefined) return;
  writeStorage();
  event.preventDefault();
});

/** Replaces the tab's draft; undefined erases it. */
export function keepDraft(account: string, draft: Draft | undefined): void {
  kept = draft && { account, draft };
  cancelWrite?.();
  if (draft !== undefined && draft.text.length > immediateCharactersMax) cancelWrite = after(pauseMs, writeStorage);
  else writeStorage();
}

/** If the storage is full or forbidden, the draft stays in memory, and the browser asks before a reload. */
function writeStorage(): void {
  tryStorage(() => {
    if (kept === undefined) sessionStorage.removeItem(storageKey);
    else sessionStorage.setItem(storageKey, JSON.stringify(kept));
  });
}

/** Returns the tab's draft. If it belongs to another account, it is erased instead. */
export function draftOf(account: string): Draft | undefined {
  if (kept !== undefined && kept.account !== account) keepDraft(account, undefined);
  return kept?.draft;
}

function readStorage(): Kept | undefined {
  return parseObject(tryStorage(() => sessionStorage.getItem(storageKey)) ?? "") as Kept | undefined;
}
