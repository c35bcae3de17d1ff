import { useEffect, useState } from "react";
import type { UploadItem } from "./model/upload-item.ts";
import { findExisting, type ExistingFile } from "./existing-files.ts";
import { changeUploads, isResumed, sourceOf, uploadQueue, useUploads } from "./upload-engine.ts";

export type ConflictAnswer = "keepBoth" | "replace" | "skip";

/** A file whose name exists already. */
export interface Conflict {
  readonly item: UploadItem;
  readonly file: File;
  /** Undefined while it is loading. */
  readonly existing: ExistingFile | undefined;
  readonly answer: ConflictAnswer;
}

const lookUpsMax = 4;

/** Returns all files whose names exist already. */
export function useConflicts(): {
  readonly conflicts: readonly Conflict[];
  readonly setAnswers: (ids: readonly number[], answer: ConflictAnswer) => void;
} {
  useUploads((view) => view.tick);
  const [answers, setAnswers] = useState<ReadonlyMap<number, ConflictAnswer>>(new Map());
  const [existing, setExisting] = useState<ReadonlyMap<number, ExistingFile | undefined>>(new Map());
  const asking = [...uploadQueue().items.values()].filter((item) => item.status === "asking");
  const key = asking.length;
  useEffect(() => {
    let isStopped = false;
    const waiting = asking.filter((item) => !existing.has(item.id));
    const lane = async (): Promise<void> => {
      for (let item = waiting.shift(); item !== undefined && !isStopped; item = waiting.shift()) {
        const { id } = item;
        const found = await findExisting(item, sourceOf(item)).catch(() => undefined);
        setExisting((known) => new Map(known).set(id, found));
        if (found?.isSame === true && isResumed(item)) changeUploads((queue) => queue.choose([id], "skip", false));
      }
    };
    for (let count = 0; count < lookUpsMax; count++) void lane();
    return () => {
      isStopped = true;
    };
  }, [key]);
  return {
    conflicts: asking.map((item) => {
      const found = existing.get(item.id);
      const answer = answers.get(item.id) ?? defaultAnswer(found);
      return { item, file: sourceOf(item).file, existing: found, answer };
    }),
    setAnswers: (ids, answer) =>
      setAnswers((known) => {
        const next = new Map(known);
        for (const id of ids) next.set(id, answer);
        return next;
      }),
  };
}

function defaultAnswer(existing: ExistingFile | undefined): ConflictAnswer {
  if (existing?.isLost === true) return "replace";
  return existing?.isSame === true ? "skip" : "keepBoth";
}
