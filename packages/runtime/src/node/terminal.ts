import { isatty } from "node:tty";

/**
 * Returns whether this process is attached to a terminal, and so should exit on SIGHUP. This is how `nohup` is
 * detected, because Node resets the signal that `nohup` has set to be ignored. Call it at startup, before the terminal
 * can be closed.
 */
export function isShownInTerminal(): boolean {
  return [0, 1, 2].some((descriptor) => isatty(descriptor));
}
