import { execFile } from "node:child_process";
import { ignoreSystemError } from "@holdfast/base";

let sending = Promise.resolve();

/**
 * Sets the line that `systemctl status` shows, and does nothing outside systemd. Node.js cannot write to systemd's
 * datagram socket itself. Failures are ignored, because the journal has the same information.
 */
export function showServiceStatus(status: string): void {
  if (process.env["NOTIFY_SOCKET"] === undefined) return;
  const send = () =>
    new Promise<void>((resolve) => {
      execFile("systemd-notify", [`--status=${status.replaceAll("\n", " ")}`], { timeout: 5000 }, () => resolve());
    });
  sending = sending.then(send).catch(ignoreSystemError);
}
