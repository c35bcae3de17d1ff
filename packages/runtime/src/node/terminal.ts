import { isatty } from "node:tty";

/**
 * Returns whether this process is attached to a terminal, and should therefore exit on SIGHUP. The check is needed to
 * support `nohup`: `nohup` tells a process to ignore SIGHUP, but Node resets that setting. Call this function at
 * startup, before the terminal can be closed.
 */
export function isShownInTerminal(): boolean {
  return [0, 1, 2].some((descriptor) => isatty(descriptor));
}
