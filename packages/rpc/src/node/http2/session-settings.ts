import type { Http2Session, Settings } from "node:http2";
import { restHeartbeatMs, untilRestTickMs, type Timer, type Timers } from "@holdfast/runtime";
import { createNodeClock } from "@holdfast/runtime/node";

/**
 * The HTTP/2 settings for both clients and servers. The window size limits the amount of unread data on each stream.
 */
export const http2Settings: Settings = {
  initialWindowSize: 4 * 1024 * 1024,
  maxFrameSize: 256 * 1024,
  enablePush: false,
};
/** The limit on unread data across all streams of a connection. */
const sessionWindowBytes = 32 * 1024 * 1024;
/**
 * The memory limit of an HTTP/2 session, in MB. Node's default of 10 MB is smaller than the flow-control windows that
 * are set here.
 */
export const sessionMemoryMb = 512;

const pingTimeoutMs = 5000;
const clock = createNodeClock();
const untilPingMs = {
  // These moments are among those of the heartbeats at rest, so the pings wake no machine.
  client: () => untilRestTickMs(clock, 2 * restHeartbeatMs),
  // A server pings only when the client's pings stay away.
  server: () => 3 * restHeartbeatMs,
};

/**
 * Sets a connection's flow-control window, and starts pinging the peer. The connection is closed if a ping is not
 * answered in time.
 */
export function configureSession(session: Http2Session, side: "client" | "server", timers: Timers): void {
  // Node emits "connect" even if the session was destroyed at the same moment.
  if (session.destroyed) return;
  session.setLocalWindowSize(sessionWindowBytes);
  let timer: Timer | undefined;
  const planPing = (): void => {
    timer?.cancel();
    if (!session.destroyed) timer = timers.after(untilPingMs[side](), ping);
  };
  const ping = (): void => {
    if (session.closed || session.destroyed) return;
    timer = timers.after(pingTimeoutMs, () => session.destroy(new Error("the other side does not answer pings")));
    session.ping(planPing);
  };
  planPing();
  session.on("ping", planPing);
  session.on("close", () => timer?.cancel());
}
