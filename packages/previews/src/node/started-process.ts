import type { ChildProcess } from "node:child_process";

/**
 * Returns the child if the system has created its process, and throws otherwise. Node reports some failures, such as a
 * lack of file descriptors, only in a later event, and such a child has no pipes.
 */
export function requireStarted(child: ChildProcess): ChildProcess {
  if (child.pid !== undefined) return child;
  // Without a listener, the event would end this process.
  child.on("error", () => undefined);
  throw new Error("The system could not create a process. The limit on open files or processes may have been reached.");
}
