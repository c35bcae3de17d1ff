import type { Socket } from "node:net";
import type { Timer, Timers } from "@holdfast/runtime";

/**
 * The timeout for the TCP handshake alone, which the server's kernel answers however busy the server is. It allows for
 * one lost packet, which is sent again after a second. It is short because the former address of a restarted container
 * drops all packets, and its DNS name can refer to that address for a while. Every attempt resolves the name again.
 */
const tcpHandshakeMsMax = 1_500;

/** Destroys a socket whose TCP handshake takes too long. The time that DNS takes is not counted. */
export function limitHandshake(socket: Socket, timers: Timers): void {
  let overdue: Timer | undefined;
  const giveUp = (): void => void socket.destroy(new Error("the address does not answer"));
  const end = (): void => overdue?.cancel();
  // A name with several addresses causes one attempt for each.
  socket.on("connectionAttempt", () => {
    end();
    // If this process was busy, the answer may have arrived already. The second timer lets the event loop read it.
    overdue = timers.after(tcpHandshakeMsMax, () => (overdue = timers.after(1, giveUp)));
  });
  socket.once("connect", end).once("close", end);
}
