import { isLinkPage } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { downloadAction, entryActions } from "../files/actions.ts";
import type { EntryAction, RowSource } from "../files/list/row-source.ts";

function pairedIdsOf(ids: readonly number[], { infoOf }: RowSource): number[] {
  return ids.flatMap((id) => infoOf?.(id)?.pairedId ?? []);
}

/** Returns an action that includes the other halves of pairs, and a second form of it whose label says so. */
function withPairs(action: EntryAction): EntryAction[] {
  return [false, true].map((hasPairs) => ({
    ...action,
    label: hasPairs ? t("{action} (with paired files)", { action: action.label }) : action.label,
    // The viewer has its own button for downloads.
    isListOnly: action.isListOnly ?? action === downloadAction,
    appliesTo: (single, source, ids) =>
      pairedIdsOf(ids, source).length > 0 === hasPairs && (action.appliesTo?.(single, source, ids) ?? true),
    run: (ids, list) => action.run([...ids, ...pairedIdsOf(ids, list.source)], list),
  }));
}

/** A tile has no room for a name field. */
const rename = (entryId: number) => openDialog({ kind: "rename", entryId });

/** The actions for the tiles of a timeline. */
export const photoActions = entryActions
  .filter(({ isForVisitors }) => isForVisitors === true || !isLinkPage)
  .flatMap((action): EntryAction[] =>
    action.isForPairs === true
      ? withPairs(action)
      : [{ ...action, run: (ids, list) => action.run(ids, { ...list, rename }) }],
  );
