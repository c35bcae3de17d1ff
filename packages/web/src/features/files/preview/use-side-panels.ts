import { useCommentAddress, type CommentAddress } from "../../comments/use-comment-address.ts";
import type { DriveEntry } from "../model/entry.ts";
import { toggleDetails, useSelection } from "../selection-store.ts";

export interface SidePanels {
  readonly comments: CommentAddress;
  readonly details: { readonly isOpen: boolean; readonly toggle: () => void };
}

/** Returns the state of the viewer's two panels. They share one place, so opening one of them hides the other. */
export function useSidePanels(entry: DriveEntry | undefined): SidePanels {
  const comments = useCommentAddress(entry);
  const areDetailsWanted = useSelection((state) => state.isDetailsOpen);
  const toggle = () => {
    if (comments.isOpen) comments.close();
    if (!comments.isOpen || !areDetailsWanted) toggleDetails();
  };
  return { comments, details: { isOpen: areDetailsWanted && !comments.isOpen, toggle } };
}
