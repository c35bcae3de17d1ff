import { useNavigate, useRouter, useSearch } from "@tanstack/react-router";
import { useCallback, useEffect, useRef } from "react";

interface PreviewAddress {
  readonly previewId: number | undefined;
  readonly openPreview: (id: number) => void;
  readonly closePreview: () => void;
}

/**
 * The URL contains the open file. Opening a file adds a history entry, so that Back closes it; moving to the next file
 * does not.
 */
export function usePreviewAddress(): PreviewAddress {
  const { preview: previewId }: { readonly preview?: number } = useSearch({ strict: false });
  const navigate = useNavigate();
  const { history } = useRouter();
  const isOpenedHere = useRef(false);
  const isClosing = useRef(false);
  const wantedNext = useRef<number | undefined>(undefined);
  const isOpen = previewId !== undefined;
  const openPreview = useCallback(
    (id: number) => {
      // `history.back` is asynchronous, so open the next file afterwards.
      if (isClosing.current) {
        wantedNext.current = id;
        return;
      }
      if (!isOpen) isOpenedHere.current = true;
      void navigate({ to: ".", search: (before) => ({ ...before, preview: id }), replace: isOpen });
    },
    [navigate, isOpen],
  );
  const closePreview = useCallback(() => {
    isClosing.current = true;
    if (isOpenedHere.current) history.back();
    else void navigate({ to: ".", search: ({ preview: _closed, ...rest }) => rest, replace: true });
  }, [history, navigate]);
  useEffect(() => {
    if (isOpen) return;
    isClosing.current = false;
    isOpenedHere.current = false;
    const next = wantedNext.current;
    wantedNext.current = undefined;
    if (next !== undefined) openPreview(next);
  }, [isOpen, openPreview]);
  return { previewId, openPreview, closePreview };
}
