/**
 * Stores unsent comments in the browser, so that they survive closing the viewer, a reload and a new sign-in. Each draft
 * has its own key, so tabs do not overwrite each other's drafts. An account sees only its own drafts.
 */
import { parseObject } from "@holdfast/base";
import { create } from "zustand";
import { tryStorage } from "../../lib/browser-storage.ts";
import { castDraft, produce } from "../../lib/produce.ts";
import { randomHex } from "../../lib/random.ts";
import { useChrome } from "../../ui/chrome-store.ts";
import type { Mention } from "./model/mentions.ts";
import type { Pin } from "./model/pins.ts";

/** What a draft will become: a new thread, a reply to the thread with an id, or the new text of a comment. */
export type Slot = "new" | `reply.${bigint}` | `edit.${bigint}`;

export interface Draft {
  readonly text: string;
  /** The people whom the user has chosen from the suggestions. */
  readonly mentions: readonly Mention[];
  /** The place that a new thread is about. "none" means that the user has turned off the pin. */
  readonly pin?: Pin | "none" | undefined;
  /** The version of the file that the user was looking at. */
  readonly versionId?: number | undefined;
  /** It changes only when the draft changes, so sending again after a lost response does not add a second comment. */
  readonly requestId: string;
}

const keyStart = "holdfast.commentDraft.";
const useDrafts = create<ReadonlyMap<string, Draft>>(() => new Map(readStorage()));
/** The keys of the drafts that exist only in memory, because the browser's storage is full or blocked. */
const unstoredKeys = new Set<string>();

addEventListener("beforeunload", (event) => void (unstoredKeys.size > 0 && event.preventDefault()));
addEventListener("storage", ({ key, newValue }) => {
  if (key?.startsWith(keyStart) === true) remember(key, parseDraft(newValue));
});

/** Visitors of a link have no e-mail address, so they share their drafts in one browser. */
function keyOf(entryId: number, slot: Slot | ""): string {
  return `${keyStart}${useChrome.getState().email}/${entryId}/${slot}`;
}

/** Returns a draft, or undefined if there is none. */
export function useDraft(entryId: number, slot: Slot): Draft | undefined {
  return useDrafts((drafts) => drafts.get(keyOf(entryId, slot)));
}

/** Returns the slots of a file that hold unsent text. */
export function useDraftSlots(entryId: number): Slot[] {
  const start = keyOf(entryId, "");
  // The selector returns a string, so that typing does not render the caller again.
  const slots = useDrafts((drafts) =>
    [...drafts]
      .flatMap(([key, { text }]) => (key.startsWith(start) && text !== "" ? key.slice(start.length) : []))
      .join(),
  );
  return slots === "" ? [] : (slots.split(",") as Slot[]);
}

/** Changes a draft, and creates it if necessary. */
export function changeDraft(entryId: number, slot: Slot, change: Partial<Draft>): void {
  const key = keyOf(entryId, slot);
  keep(key, { text: "", mentions: [], ...useDrafts.getState().get(key), ...change, requestId: randomHex() });
}

/** Deletes a draft after it was sent or discarded. */
export function deleteDraft(entryId: number, slot: Slot): void {
  keep(keyOf(entryId, slot), undefined);
}

function keep(key: string, draft: Draft | undefined): void {
  remember(key, draft);
  const hasText = draft !== undefined && draft.text !== "";
  const isStored = tryStorage(() => {
    if (hasText) localStorage.setItem(key, JSON.stringify(draft));
    else localStorage.removeItem(key);
    return true;
  });
  if (hasText && isStored === undefined) unstoredKeys.add(key);
  else unstoredKeys.delete(key);
}

function remember(key: string, draft: Draft | undefined): void {
  const drafts = produce(useDrafts.getState(), (all) => {
    if (draft === undefined) all.delete(key);
    else all.set(key, castDraft(draft));
  });
  useDrafts.setState(drafts, true);
}

function readStorage(): [string, Draft][] {
  const stored = tryStorage(() => Object.entries<string>(localStorage)) ?? [];
  return stored.flatMap(([key, json]): [string, Draft][] => {
    const draft = key.startsWith(keyStart) ? parseDraft(json) : undefined;
    return draft === undefined ? [] : [[key, draft]];
  });
}

function parseDraft(json: string | null): Draft | undefined {
  return parseObject(json ?? "") as Draft | undefined;
}
