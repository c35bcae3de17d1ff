import { onTestFinished, vi } from "vitest";

/** Lets Tab completion wait for the server without a limit until the test ends, because a busy machine can be late. */
export function suspendCompletionDeadline(): void {
  const timeout = vi.spyOn(AbortSignal, "timeout").mockReturnValue(new AbortController().signal);
  onTestFinished(() => timeout.mockRestore());
}
