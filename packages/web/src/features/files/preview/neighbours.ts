import { useEffect } from "react";
import { contentUrl } from "../../../lib/addresses.ts";
import { entriesOf, useDrive } from "../drive-store.ts";
import { idsInRange, type Rows } from "../model/rows.ts";
import type { RowSource } from "../row-source.ts";
import { viewerOf } from "./viewer.ts";

/** The files next to the open one, in display order. */
export interface Neighbours {
  /** The visible part of the strip, including the open file. */
  readonly ids: readonly number[];
  readonly previousId: number | undefined;
  readonly nextId: number | undefined;
}

const sideMax = 6;

/** Finds the neighbours of the open file and preloads the next pictures. */
export function useNeighbours({ rows, loadIds }: RowSource, openId: number): Neighbours {
  const row = rows.rowOf(openId);
  const ids = row === undefined ? [openId] : filesAround(rows, row);
  const position = ids.indexOf(openId);
  const previousId = ids[position - 1];
  const nextId = position < 0 ? undefined : ids[position + 1];
  useEffect(() => {
    if (row !== undefined) void loadIds(Math.max(0, row - sideMax), Math.min((rows.count ?? 1) - 1, row + sideMax));
  }, [row]);
  useEffect(() => {
    const { entries } = useDrive.getState();
    for (const id of [nextId, previousId]) {
      const entry = id === undefined ? undefined : entries.get(id);
      if (entry !== undefined && viewerOf(entry) === "picture") new Image().src = contentUrl(entry, true);
    }
  }, [nextId, previousId]);
  return { ids, previousId, nextId };
}

function filesAround(rows: Rows, row: number): readonly number[] {
  const around = entriesOf(idsInRange(rows, Math.max(0, row - sideMax), row + sideMax));
  return around.filter(({ kind }) => kind === "file").map(({ id }) => id);
}
