import type { Http2Session, Settings } from "node:http2";
import type { Timer, Timers } from "@holdfast/runtime";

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

const keepaliveIntervalMs = 10_000;
const keepaliveTimeoutMs = 5_000;

/**
 * Sets a connection's flow-control window, and starts pinging the peer. The connection is closed if a ping is not
 * answered in time.
 */
export function configureSession(session: Http2Session, timers: Timers): void {
  // Node emits "connect" even if the session was destroyed at the same moment.
  if (session.destroyed) return;
  session.setLocalWindowSize(sessionWindowBytes);
  let overdue: Timer | undefined;
  const beat = timers.every(keepaliveIntervalMs, () => {
    if (session.closed || session.destroyed || overdue !== undefined) return;
    overdue = timers.after(keepaliveTimeoutMs, () =>
      session.destroy(new Error("the other side does not answer pings")),
    );
    session.ping(() => {
      overdue?.cancel();
      overdue = undefined;
    });
  });
  session.on("close", () => {
    beat.cancel();
    overdue?.cancel();
  });
}
