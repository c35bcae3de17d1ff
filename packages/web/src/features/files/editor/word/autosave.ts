import { secondMs } from "@holdfast/base";
import { createStore, type StoreApi } from "zustand";
import { explainFailure } from "../../../../lib/failure.ts";
import { holdName } from "../../../../lib/tab-lock.ts";
import { after, nowMs } from "../../../../lib/time.ts";
import { saveCopy, saveVersion, type SaveChoice, type SaveProblem } from "../edited-file.ts";
import { eraseWordDraft, keepWordDraft, type WordDraft } from "./word-draft.ts";

/** A change is saved after this delay, and a failed save is repeated after it. */
const saveDelayMs = 10 * secondMs;
/** A large document is saved less often, so that its uploads stay below this average rate. */
const bytesPerMsMax = 200;

interface AutosaveState extends WordDraft {
  /** Whether the server has `content`. */
  readonly isStored: boolean;
  /** Whether the editor has changes that are not in `content` yet. */
  readonly isContentStale: boolean;
  readonly problem: SaveProblem | undefined;
}

/** Whether the server has all of the user's changes. */
export function isSaved({ isStored, isContentStale }: AutosaveState): boolean {
  return isStored && !isContentStale;
}

/** Keeps the content of an open document as a draft, and saves it as a new version from time to time. */
export class Autosave {
  readonly store: StoreApi<AutosaveState>;
  /** The time of the user's last change. */
  changedAtMs = nowMs();
  #saving = Promise.resolve();
  #cancelTimer: (() => void) | undefined;
  /** Whether to save the next content without a delay. */
  #isSaveRequested = false;
  #isRunning = false;

  constructor(opened: WordDraft, isStored: boolean) {
    this.store = createStore<AutosaveState>(() => ({ ...opened, isStored, isContentStale: false, problem: undefined }));
  }

  /** Starts saving. Returns a function that stops it, and leaves any draft for the next editor. */
  start(): () => void {
    const stop = new AbortController();
    const releaseName = holdName(this.store.getState().file.editSession);
    const onUnload = (event: Event) => {
      if (!isSaved(this.store.getState())) event.preventDefault();
      this.save();
    };
    addEventListener("beforeunload", onUnload, { signal: stop.signal });
    document.addEventListener("visibilitychange", () => this.save(), { signal: stop.signal });
    this.#isRunning = true;
    this.save();
    return () => {
      this.#isRunning = false;
      stop.abort();
      releaseName();
    };
  }

  /** Records that the user has changed the document. Its content follows in `setContent`. */
  noteChange(): void {
    this.changedAtMs = nowMs();
    this.store.setState({ isContentStale: true });
  }

  /** Accepts the document's content. It is stale if the user has already made more changes. */
  setContent(content: Blob, isContentStale: boolean): void {
    this.#update({ content, isContentStale, isStored: false });
    if (this.#isSaveRequested && !isContentStale) this.save();
  }

  /** Calls `use` as soon as the content includes all of the user's changes. */
  withLatestContent(use: (content: Blob) => void): void {
    const { content, isContentStale } = this.store.getState();
    if (!isContentStale) return use(content);
    const stop = this.store.subscribe(() => {
      stop();
      this.withLatestContent(use);
    });
  }

  /** Saves any changes as soon as the running save has finished. */
  save(choice: SaveChoice = {}): void {
    this.#isSaveRequested = this.store.getState().isContentStale;
    this.#enqueue(choice);
  }

  /** Stops saving, and deletes the draft. */
  discard(): void {
    this.#isRunning = false;
    eraseWordDraft(this.store.getState().file);
  }

  #enqueue(choice: SaveChoice): void {
    this.#saving = this.#saving
      .then(() => this.#upload(choice))
      .catch((thrown: unknown) => this.#update({ problem: { kind: "failure", failure: explainFailure(thrown) } }));
  }

  async #upload({ isCopy = false, overVersionId }: SaveChoice): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const { file, content, isStored } = this.store.getState();
    if (isStored || !this.#isRunning) return;
    const base = { ...file, versionId: overVersionId ?? file.versionId };
    const outcome = await (isCopy
      ? saveCopy(file, content)
      : saveVersion(base, content, (sent) => this.#update({ file: sent })));
    if (outcome.kind !== "saved") return this.#update({ problem: outcome });
    this.#update({ file: outcome.file, isStored: this.store.getState().content === content, problem: undefined });
  }

  /** Changes the state. Content that the server does not have is kept as a draft, and a save is scheduled for it. */
  #update(change: Partial<AutosaveState>): void {
    if (!this.#isRunning) return;
    this.store.setState(change);
    const { account, file, content, isStored } = this.store.getState();
    if (isStored) return eraseWordDraft(file);
    keepWordDraft({ account, file, content });
    this.#cancelTimer ??= after(Math.max(saveDelayMs, content.size / bytesPerMsMax), () => this.#enqueue({}));
  }
}
