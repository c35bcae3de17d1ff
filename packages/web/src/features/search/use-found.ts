import type { SearchResponse } from "@holdfast/proto/drive/v1/drive";
import { useEffect, useState } from "react";
import { explainFailure, type Failure } from "../../lib/failure.ts";
import { drive } from "../../lib/rpc.ts";
import { delay } from "../../lib/time.ts";

/** Keys that follow each other faster than this cause one request. */
const typingPauseMs = 60;
const againAfterMs = 2000;

interface Found extends Pick<SearchResponse, "entries" | "cursor" | "isIncomplete"> {
  /** What these results are for. They stay until those of a newer text are there. */
  readonly text: string;
  readonly failure?: Failure;
}

const nothing: Found = { text: "", entries: [], cursor: 0n, isIncomplete: false };

/** The matches of a text. It asks again after a failure, and while the answer is incomplete. */
export function useFound(text: string): Found & { readonly showMore: () => void } {
  const [found, setFound] = useState(nothing);
  const [continued, setContinued] = useState(nothing);
  if (continued !== nothing && continued.text !== text) setContinued(nothing);
  useEffect(() => {
    if (text === "") return setFound(nothing);
    const abort = new AbortController();
    const { signal } = abort;
    const ask = async () => {
      for (let waitMs = typingPauseMs; !signal.aborted; waitMs = againAfterMs) {
        try {
          await delay(waitMs, signal);
          const page = await drive.search({ text, cursor: continued.cursor }, { signal });
          signal.throwIfAborted();
          setFound({ ...page, text, entries: [...continued.entries, ...page.entries] });
          if (!page.isIncomplete) return;
        } catch (thrown) {
          if (!signal.aborted) setFound({ ...continued, text, failure: explainFailure(thrown) });
        }
      }
    };
    void ask();
    return () => abort.abort();
  }, [text, continued]);
  return { ...found, showMore: () => setContinued(found) };
}
