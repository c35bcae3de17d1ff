/** The state of offline files, which all tabs share. */
import { create } from "zustand";
import { appPath } from "../../lib/base-path.ts";
import { tryStorage } from "../../lib/browser-storage.ts";

/** What the tab that updates the files tells the others. */
interface UpdateStatus {
  readonly isUpdating: boolean;
  /** Whether the last update skipped a file because the browser's storage is full. */
  readonly isFull: boolean;
}

interface OfflineState extends UpdateStatus {
  /** Whether this browser can keep files, and the server allows it. */
  readonly isAllowed: boolean;
  /** The files and folders that the user has made available offline. */
  readonly chosenIds: readonly number[];
  /** Increases whenever the stored files may have changed. */
  readonly tick: number;
}

/** The choice is in `localStorage`, which Chromium does not evict with the caches, so that it can be downloaded again. */
const key = `holdfast.offline.${appPath}`;
const channel = new BroadcastChannel(key);

/** The store for the state of offline files. */
export const useOffline = create<OfflineState>(() => ({
  isAllowed: false,
  chosenIds: readChosenIds(),
  isUpdating: false,
  isFull: false,
  tick: 0,
}));

addEventListener("storage", (event) => event.key === key && useOffline.setState({ chosenIds: readChosenIds() }));
channel.onmessage = ({ data }: MessageEvent<Partial<UpdateStatus>>) => showStatus(data);

/** Returns the stored choice, which another tab may just have changed. */
export function readChosenIds(): number[] {
  return (tryStorage(() => localStorage.getItem(key))?.match(/\d+/g) ?? []).map(Number);
}

/** Adds items to the choice, or removes them. */
export function setChosen(ids: readonly number[], isChosen: boolean): void {
  const chosenIds = [...readChosenIds().filter((id) => !ids.includes(id)), ...(isChosen ? ids : [])];
  tryStorage(() =>
    chosenIds.length === 0 ? localStorage.removeItem(key) : localStorage.setItem(key, chosenIds.join()),
  );
  useOffline.setState({ chosenIds });
}

/** Tells all tabs how the update is going. */
export function reportStatus(status: Partial<UpdateStatus>): void {
  channel.postMessage(status);
  showStatus(status);
}

function showStatus(status: Partial<UpdateStatus>): void {
  useOffline.setState(({ tick }) => ({ ...status, tick: tick + 1 }));
}
