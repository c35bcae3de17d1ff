import { safeInteger } from "@holdfast/base";
import type { Rewind } from "@holdfast/proto/rewind/v1/model";
import { useRef } from "react";
import { isRetryable } from "../../../lib/failure.ts";
import { useMutation } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { useChrome } from "../../../ui/chrome-store.ts";
import { openDialog } from "../../../ui/overlay-store.ts";
import { rewinds } from "../history/rewind-client.ts";
import { describeRewind } from "./rewind-words.ts";

const retriesMax = 5;
const retry = (count: number, thrown: Error) => count < retriesMax && isRetryable(thrown);

/**
 * Returns a mutation that starts a rewind. It is repeated after temporary errors, such as a change of leader. The request
 * id stays the same until the input changes or the request succeeds, so that a repetition never starts a second rewind.
 */
export function useStart<Input>(
  send: (requestId: string, input: Input) => Promise<{ readonly rewindId: bigint }>,
  onStarted: (rewindId: number) => void,
) {
  const last = useRef<{ readonly input: Input; readonly requestId: string }>(undefined);
  return useMutation({
    mutationFn: (input: Input) => {
      if (last.current === undefined || last.current.input !== input) last.current = { input, requestId: randomHex() };
      return send(last.current.requestId, input);
    },
    retry,
    onSuccess: ({ rewindId }) => {
      last.current = undefined;
      onStarted(safeInteger(rewindId));
    },
  });
}

/**
 * Returns a mutation that undoes a rewind. `onStarted` receives the id of the new rewind. If the undo would change who
 * has access, `onClose` is called instead, and the Undo dialog shows the changes.
 */
export function useUndo(onStarted: (rewindId: number) => void, onClose: () => void) {
  const start = useStart((requestId, rewindId: bigint) => rewinds.undoRewind({ requestId, rewindId }), onStarted);
  const check = useMutation({
    mutationFn: ({ rewindId }: Rewind) => rewinds.previewRewind({ undoRewindId: rewindId }, { timeoutMs: 60_000 }),
    retry,
    onSuccess: ({ accessChanges }, rewind) => {
      if (accessChanges.length === 0) return start.mutate(rewind.rewindId);
      onClose();
      const text = describeRewind(rewind, useChrome.getState().email);
      openDialog({ kind: "rewind", line: { who: "", text, atMs: rewind.startedAtMs, undoRewindId: rewind.rewindId } });
    },
  });
  return { mutate: check.mutate, isPending: check.isPending || start.isPending, error: check.error ?? start.error };
}
