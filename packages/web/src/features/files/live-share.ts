import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { WatchResponseSchema } from "@holdfast/proto/drive/v1/drive";
import { inOneTab } from "../../lib/tab-lock.ts";
import { every } from "../../lib/time.ts";
import { useDrive, type Connection } from "./drive-store.ts";
import { followFeed, type FeedMessage } from "./follow-feed.ts";
import { takeMessage } from "./live.ts";

/** Messages between tabs. `hello` asks the tab that reads the change feed for its state. */
type TabMessage =
  | { readonly kind: "hello" }
  | { readonly kind: "state"; readonly connection: Connection; readonly index: number }
  | { readonly kind: "feed"; readonly bytes: Uint8Array; readonly isStart: boolean };

const stateEveryMs = 2000;

/**
 * Reads the change feed in only one browser tab, because browsers limit HTTP/1.1 to six connections per host. The tab
 * that holds the lock forwards the changes to the other tabs. When that tab closes, another tab takes over and resumes
 * the feed from the last index received.
 */
export function followChanges(account: string): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  const name = `holdfast.feed.${account}`;
  const channel = new BroadcastChannel(name);
  const broadcast = (message: TabMessage) => {
    if (!signal.aborted) channel.postMessage(message);
  };
  let isLeader = false;
  let hasReceived = false;
  const broadcastState = () =>
    broadcast({ kind: "state", connection: useDrive.getState().connection, index: useDrive.getState().liveIndex });
  channel.onmessage = (event: MessageEvent<TabMessage>) => {
    if (event.data.kind === "hello" && isLeader) broadcastState();
    else if (!isLeader && event.data.kind !== "hello") {
      receive(event.data, !hasReceived);
      hasReceived = true;
    }
  };
  broadcast({ kind: "hello" });
  const lead = async (leading: AbortSignal) => {
    isLeader = true;
    const stopBroadcasting = every(stateEveryMs, broadcastState);
    const stopConnection = useDrive.subscribe((state, before) => {
      if (state.connection !== before.connection) broadcastState();
    });
    await followFeed(leading, (message) => {
      takeMessage(message);
      broadcast({ kind: "feed", bytes: toBytes(message), isStart: message.isStart });
    });
    stopBroadcasting();
    stopConnection();
    isLeader = false;
  };
  void inOneTab(name, signal, lead);
  signal.addEventListener("abort", () => channel.close(), { once: true });
  return () => stopped.abort();
}

/** Handles a message from the tab that reads the feed. Data loaded before the first message may be outdated. */
function receive(message: Exclude<TabMessage, { kind: "hello" }>, isFirst: boolean): void {
  if (message.kind === "feed") {
    const { index, isReset, changes } = fromBinary(WatchResponseSchema, message.bytes);
    takeMessage({ index: Number(index), isReset, changes, isStart: message.isStart || isFirst });
  } else {
    if (isFirst) takeMessage({ index: message.index, isReset: false, isStart: true, changes: [] });
    useDrive.setState({ connection: message.connection });
  }
}

function toBytes({ index, isReset, changes }: FeedMessage): Uint8Array {
  const wire = create(WatchResponseSchema, { index: BigInt(index), isReset, changes: [...changes] });
  return toBinary(WatchResponseSchema, wire);
}
