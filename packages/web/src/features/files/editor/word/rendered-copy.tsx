import { useRef, useState, type ReactNode } from "react";
import { t } from "../../../../lib/i18n.ts";
import { useCapturedKeys } from "../../../../ui/hooks/use-window-event.ts";
import { showToast } from "../../../../ui/toast-store.ts";
import { Opening } from "../../preview/documents/document-controls.tsx";
import { frameUrl } from "../../preview/documents/frame-connection.ts";
import { commandKeyOf, type HiddenContent } from "../../preview/documents/messages.ts";
import { usePrinting } from "../../preview/documents/printing.tsx";
import { useFrame } from "../../preview/documents/use-frame.ts";
import styles from "../editor.module.css";
import type { Autosave } from "./autosave.ts";

/** Holds the state of the hidden content and of printing. `copies` must be rendered on top of the editor's frame. */
export function useRenderedCopies(autosave: Autosave) {
  const [hidden, setHidden] = useState<HiddenContent>();
  const [revealed, setRevealed] = useState<Blob>();
  const [printed, setPrinted] = useState<{ content: Blob; count: number }>();
  const { name } = autosave.store.getState().file;
  const isCovered = revealed !== undefined && hidden?.hasTrackedChanges === true;
  const reveal = (isShown: boolean) => (isShown ? autosave.withLatestContent(setRevealed) : setRevealed(undefined));
  const print = () =>
    autosave.withLatestContent((content) => setPrinted((last) => ({ content, count: (last?.count ?? 0) + 1 })));
  useCapturedKeys((event) => {
    if (commandKeyOf(event) !== "Print") return;
    event.preventDefault();
    print();
  });
  const copies = (
    <>
      {isCovered && <RenderedCopy name={name} content={revealed} hasMarkup />}
      {printed && (
        <RenderedCopy key={printed.count} name={name} content={printed.content} hasMarkup={isCovered} isForPrinting />
      )}
    </>
  );
  return { hidden, setHidden, isRevealed: revealed !== undefined, reveal, print, copies, isCovered };
}

interface Props {
  readonly name: string;
  readonly content: Blob;
  readonly hasMarkup: boolean;
  /** If this is set, the pages are printed instead of being shown. */
  readonly isForPrinting?: boolean;
}

/**
 * Renders the edited document as the viewer would, because the free parts of the editor's library can neither print nor
 * show deleted text. Later changes to the props are ignored.
 */
function RenderedCopy({ name, content, hasMarkup, isForPrinting = false }: Props): ReactNode {
  const frame = useRef<HTMLIFrameElement>(null);
  const [isOpen, setOpen] = useState(false);
  const isStarted = useRef(false);
  const send = useFrame(frame, { format: "docx", source: content }, (event): void => {
    if (event.kind === "failed" || event.kind === "error") {
      setOpen(true);
      showToast(t("The pages could not be drawn. Download the document and open it in another app."), {
        isError: true,
      });
    } else if (event.kind === "shown" && !isStarted.current) {
      isStarted.current = true;
      setOpen(true);
      send({ kind: "reveal", isRevealed: hasMarkup });
      if (isForPrinting) printing.start?.();
    } else printing.onEvent(event);
  });
  const printing = usePrinting(send, "docx");
  return (
    <>
      <div className={isForPrinting ? styles.unseen : styles.copy} inert={isForPrinting}>
        <iframe ref={frame} src={frameUrl} sandbox="allow-scripts" title={name} />
      </div>
      {!isOpen && <Opening entry={{ kind: "file", name }} />}
      {printing.progress}
    </>
  );
}
