import { Images } from "lucide-react";
import { isLinkPage } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { isGuest } from "../auth/session.ts";
import { downloadAction, entryActions } from "../files/actions.ts";
import type { EntryAction, RowSource } from "../files/list/row-source.ts";

function pairedIdsOf(ids: readonly number[], { infoOf }: RowSource): number[] {
  return ids.flatMap((id) => infoOf?.(id)?.pairedId ?? []);
}

/** Returns two forms of an action. The one with `label` is offered if the selection contains a pair. */
function withLabelForPairs(action: EntryAction, label: string): EntryAction[] {
  return [false, true].map((hasPairs) => ({
    ...action,
    label: hasPairs ? label : action.label,
    appliesTo: (single, source, ids) =>
      pairedIdsOf(ids, source).length > 0 === hasPairs && (action.appliesTo?.(single, source, ids) ?? true),
  }));
}

/** Returns the forms of an action that a timeline offers. */
function forTimeline(action: EntryAction): EntryAction[] {
  const values = { action: action.label };
  const run: EntryAction["run"] = (ids, list) => {
    const pairedIds = pairedIdsOf(ids, list.source);
    // A tile has no room for a name field.
    const rename = (entryId: number) => openDialog({ kind: "rename", entryId, pairedId: pairedIds[0] });
    return action.run(action.isForPairs === true ? [...ids, ...pairedIds] : ids, { ...list, rename });
  };
  // The viewer has its own button for downloads.
  const adapted = { ...action, run, isListOnly: action.isListOnly ?? action === downloadAction };
  if (action.isForPairs === true) return withLabelForPairs(adapted, t("{action} (with paired files)", values));
  if (action.isForOneHalf === true) return withLabelForPairs(adapted, t("{action} (image only)", values));
  return [adapted];
}

const addToAlbum: EntryAction = {
  label: t("Add to album…"),
  isForPairs: true,
  isRare: true,
  icon: Images,
  barWord: t("Add to album"),
  appliesTo: () => !isGuest(),
  run: (ids) => openDialog({ kind: "album", ids }),
};

/** The actions for the tiles of a timeline. */
export const photoActions = entryActions
  .flatMap((action) => (action === downloadAction ? [action, addToAlbum] : action))
  .filter(({ isForVisitors }) => isForVisitors === true || !isLinkPage)
  .flatMap(forTimeline);
