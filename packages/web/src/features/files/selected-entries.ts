import { HoldfastError } from "@holdfast/base";
import { explainFailure } from "../../lib/failure.ts";
import { openMenu, type OpenMenu } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { useDrive } from "./drive-store.ts";
import { may } from "./permissions.ts";
import type { EntryAction, List, RowSource } from "./row-source.ts";
import { useSelection } from "./selection-store.ts";

/** The actions of a source that apply to these entries. */
export function actionsFor(source: RowSource, ids: readonly number[]): readonly EntryAction[] {
  const single = ids.length === 1 ? useDrive.getState().entries.get(ids[0] ?? 0) : undefined;
  // With all rows selected, the first stands for them.
  const judged = ids.length > 0 ? ids : [source.rows.idAt(0) ?? 0];
  return source.actions.filter(
    ({ needs, appliesTo }) =>
      (needs === undefined || judged.every((id) => may(needs, id))) && (appliesTo?.(single, source, ids) ?? true),
  );
}

export function openSelectionMenu(list: List, place: Omit<OpenMenu, "label" | "items">): void {
  void withSelected(list.source, (ids) => {
    const items = actionsFor(list.source, ids).map((action) => ({
      ...action,
      onSelect: () => action.run(ids, list, "pointer"),
    }));
    openMenu({ label: "Actions", items, ...place });
  });
}

/**
 * Calls `use` with all selected ids, or else the focused one; not at all if there is none. In mode `all` all rows are
 * loaded first; if that fails, nothing is done and the user is told.
 */
export async function withSelected(
  source: RowSource,
  use: (ids: readonly [number, ...number[]]) => unknown,
): Promise<void> {
  try {
    const [first, ...others] = await selectedIds(source);
    if (first !== undefined) use([first, ...others]);
  } catch (thrown) {
    const { title, advice } = explainFailure(thrown);
    showToast("Nothing was done: not everything that is selected could be read", {
      detail: `${title}. ${advice}`,
      isError: true,
    });
  }
}

async function selectedIds(source: RowSource): Promise<readonly number[]> {
  const { mode, ids, focusId } = useSelection.getState().selection;
  if (mode === "some") return (ids.size === 0 && focusId !== undefined ? [focusId] : [...ids]).filter(source.has);
  if (source.whole !== undefined) return (await source.whole.loadIds()).filter((id) => !ids.has(id));
  const count = source.rows.count ?? 0;
  const all = await source.loadIds(0, count - 1);
  if (all.length < count) throw new HoldfastError("unavailable", "Some pages of this folder could not be read.");
  return all.filter((id) => !ids.has(id) && source.has(id));
}
