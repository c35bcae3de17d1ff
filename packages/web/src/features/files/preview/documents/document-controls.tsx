/** The controls on top of a document. They are outside the frame, so that a document cannot tamper with them. */
import { ChevronDown, ChevronUp, Minus, Plus, TextAlignStart, X } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formText, submitHandler } from "../../../../lib/form-text.ts";
import { Button, IconButton } from "../../../../ui/button.tsx";
import { TypeTile } from "../../../../ui/type-tile.tsx";
import type { DriveEntry } from "../../model/entry.ts";
import styles from "./documents.module.css";
import type { Format, PageMessage, Position } from "./messages.ts";

interface ControlsProps {
  readonly position: Position;
  readonly format: Format;
  readonly send: (message: PageMessage) => void;
  readonly onText: (() => void) | undefined;
}

/** The toolbar with the page number and the zoom. */
export function Controls({ position, format, send, onText }: ControlsProps): ReactNode {
  const { page, pageCount, scale } = position;
  const [typed, setTyped] = useState<string>();
  const noun = format === "pptx" ? "Slide" : "Page";
  const goTo = (to: number) => send({ kind: "goTo", page: Math.max(1, Math.min(pageCount, to)) });
  const onSubmit = submitHandler(() => {
    if (/^\d+$/.test(typed ?? "")) goTo(Number(typed));
    setTyped(undefined);
  });
  return (
    <div className={styles["controls"]} role="group" aria-label="Pages and zoom">
      {pageCount > 1 && (
        <form onSubmit={onSubmit}>
          <IconButton label={`Previous ${noun.toLowerCase()}`} onClick={() => goTo(page - 1)}>
            <ChevronUp size={18} />
          </IconButton>
          <input
            aria-label={`${noun}, of ${pageCount}`}
            inputMode="numeric"
            value={typed ?? page}
            onChange={({ target }) => setTyped(target.value)}
            onFocus={({ target }) => target.select()}
            onBlur={() => setTyped(undefined)}
          />
          <span>of {pageCount}</span>
          <IconButton label={`Next ${noun.toLowerCase()}`} onClick={() => goTo(page + 1)}>
            <ChevronDown size={18} />
          </IconButton>
        </form>
      )}
      <IconButton label="Smaller" shortcut="-" onClick={() => send({ kind: "zoom", step: "out" })}>
        <Minus size={18} />
      </IconButton>
      <button type="button" title="Fit the document" onClick={() => send({ kind: "zoom", step: "fit" })}>
        {Math.round(scale * 100)} %
      </button>
      <IconButton label="Larger" shortcut="+" onClick={() => send({ kind: "zoom", step: "in" })}>
        <Plus size={18} />
      </IconButton>
      {onText !== undefined && (
        <IconButton label="Show only the text" onClick={onText}>
          <TextAlignStart size={18} />
        </IconButton>
      )}
    </div>
  );
}

interface OpeningProps {
  readonly entry: DriveEntry;
  /** The downloaded fraction. It is undefined if the remaining wait is not for a download. */
  readonly fraction?: number | undefined;
  readonly onText?: (() => void) | undefined;
}

/** The placeholder while a document loads. If that takes a while, it offers to show only the text. */
export function Opening({ entry, fraction, onText }: OpeningProps): ReactNode {
  return (
    <div className={styles["cover"]}>
      <TypeTile entry={entry} className={styles["tile"]} />
      <progress value={fraction} aria-label={`Opening ${entry.name}`} />
      {onText !== undefined && (
        <Button look="quiet" className={styles["late"] ?? ""} onClick={onText}>
          Show only the text
        </Button>
      )}
    </div>
  );
}

interface PasswordProps {
  readonly entry: DriveEntry;
  readonly wasWrong: boolean;
  readonly onSubmit: (password: string) => void;
}

/**
 * Asks for a file's password. The field is not focused at first, so that the arrow keys still move to the next file.
 */
export function PasswordForm({ entry, wasWrong, onSubmit }: PasswordProps): ReactNode {
  const submit = submitHandler((form) => onSubmit(formText(form, "filePassword")));
  return (
    <form className={styles["cover"]} onSubmit={submit}>
      <TypeTile entry={entry} className={styles["tile"]} />
      <h2>This file is locked</h2>
      <p role="status">
        {wasWrong ? "That is not its password." : "Type the file’s own password. It stays in this browser."}
      </p>
      <div>
        <input
          name="filePassword"
          type="password"
          aria-label="Password of the file"
          autoComplete="new-password"
          autoFocus={wasWrong}
          required
        />
        <Button look="primary" type="submit">
          Open
        </Button>
      </div>
    </form>
  );
}

/** Shows where a link in a document leads, before anything is opened. */
export function LinkQuestion({ url, onClose }: { readonly url: string; readonly onClose: () => void }): ReactNode {
  // Credentials are removed from the URL, because the part before an "@" can imitate another site.
  const { href } = Object.assign(new URL(url), { username: "", password: "" });
  return (
    <div className={styles["link"]} role="alert">
      <span>Open</span>
      <a href={href} target="_blank" rel="noopener noreferrer" onClick={onClose}>
        {href}
      </a>
      <IconButton label="Don’t open" onClick={onClose}>
        <X size={18} />
      </IconButton>
    </div>
  );
}
