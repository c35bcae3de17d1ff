import { ignoringInstancesOf } from "@holdfast/base";
import { tryStorage } from "./browser-storage.ts";
import { randomHex } from "./random.ts";
import { delay, every, nowMs } from "./time.ts";

const leaseMs = 5000;
const renewMs = 1000;
/** Time for tabs to see each other's writes to the storage. */
const settleMs = 100;

/** A tab posts null on this channel to ask which names are held, and each holder replies with its name. */
const namesChannel = "holdfast.names";
const answerMs = 2000;

interface Lease {
  readonly tab: string;
  readonly untilMs: number;
}

/**
 * Runs `work` in only one tab of the browser; when that closes, in another one. Browsers only have locks over HTTPS and
 * on localhost. Otherwise tabs use a lease in the local storage, and two may run for a moment. Ends when the signal
 * aborts, and rejects only if `work` does.
 */
export async function inOneTab(
  name: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  if ("locks" in navigator) {
    // Rejects if the signal aborts while waiting.
    await navigator.locks.request(name, { signal }, () => work(signal)).catch(ignoringInstancesOf(DOMException));
    return;
  }
  if (!hasStorage()) return work(signal);
  const tab = randomHex(8);
  // A page keeps running briefly after the user leaves it. If it took the lease again, the next page would have to wait
  // for that lease to expire.
  let isLeft = false;
  const onLeft = (): void => {
    isLeft = true;
    giveUp(name, tab);
  };
  addEventListener("pagehide", onLeft, { signal });
  addEventListener("pageshow", () => (isLeft = false), { signal });
  while (!signal.aborted) {
    const lease = read(name);
    if (isLeft || (lease !== undefined && lease.tab !== tab && lease.untilMs > nowMs())) {
      await changeOf(name, signal);
      continue;
    }
    take(name, tab);
    await delay(settleMs, signal);
    if (read(name)?.tab === tab) await whileHeld({ name, tab, signal }, work);
  }
}

/**
 * Shows other tabs that this page is open, until the returned function is called. Without Web Locks, it replies on
 * `namesChannel`. A lease would not do, because browsers delay timers in background tabs, but not messages.
 */
export function holdName(name: string): () => void {
  if (!("locks" in navigator)) {
    const channel = new BroadcastChannel(namesChannel);
    channel.onmessage = ({ data }) => data === null && channel.postMessage(name);
    return () => channel.close();
  }
  let release: () => void = () => undefined;
  const isReleased = new Promise<void>((resolve) => {
    release = resolve;
  });
  void navigator.locks.request(name, () => isReleased);
  return release;
}

/** Returns the names that any tab holds with `holdName`. Without Web Locks, this takes two seconds. */
export async function heldNames(): Promise<ReadonlySet<string | undefined>> {
  if ("locks" in navigator) return new Set((await navigator.locks.query()).held?.map((lock) => lock.name));
  const names = new Set<string>();
  const channel = new BroadcastChannel(namesChannel);
  channel.onmessage = ({ data }) => typeof data === "string" && names.add(data);
  channel.postMessage(null);
  await delay(answerMs);
  channel.close();
  return names;
}

/** Runs `work` until the signal aborts or another tab has taken the lease because this one was suspended. */
async function whileHeld(
  { name, tab, signal }: { readonly name: string; readonly tab: string; readonly signal: AbortSignal },
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const held = new AbortController();
  const end = (): void => held.abort();
  const check = (): void => {
    if (read(name)?.tab === tab) take(name, tab);
    else end();
  };
  const leave = (): void => {
    end();
    giveUp(name, tab);
  };
  const stopRenewing = every(renewMs, check);
  addEventListener("storage", check);
  addEventListener("pagehide", leave);
  signal.addEventListener("abort", leave, { once: true });
  try {
    await work(held.signal);
  } finally {
    stopRenewing();
    removeEventListener("storage", check);
    removeEventListener("pagehide", leave);
    signal.removeEventListener("abort", leave);
  }
}

/** Waits until another tab releases the lease, or until it is time to check whether that tab still exists. */
async function changeOf(name: string, signal: AbortSignal): Promise<void> {
  const changed = new AbortController();
  const wake = (): void => changed.abort();
  const onStorage = (event: StorageEvent): void => {
    if (event.key === name && event.newValue === null) wake();
  };
  addEventListener("storage", onStorage);
  signal.addEventListener("abort", wake, { once: true });
  await delay(renewMs, changed.signal);
  removeEventListener("storage", onStorage);
  signal.removeEventListener("abort", wake);
}

/** Browsers may forbid storage; then tabs cannot coordinate. */
function hasStorage(): boolean {
  return tryStorage(() => localStorage.length) !== undefined;
}

function take(name: string, tab: string): void {
  localStorage.setItem(name, JSON.stringify({ tab, untilMs: nowMs() + leaseMs } satisfies Lease));
}

function giveUp(name: string, tab: string): void {
  if (read(name)?.tab === tab) localStorage.removeItem(name);
}

function read(name: string): Lease | undefined {
  const text = localStorage.getItem(name);
  return text === null ? undefined : (JSON.parse(text) as Lease);
}
