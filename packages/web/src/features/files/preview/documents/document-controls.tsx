/**
 * The controls that are shown over a document. They are outside the frame, so that a document cannot tamper with them.
 */
import { ChevronDown, ChevronUp, Minus, Plus, Printer, RotateCw, Search, TextAlignStart, X } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formText, submitHandler } from "../../../../lib/form-text.ts";
import { t } from "../../../../lib/i18n.ts";
import { Button, IconButton } from "../../../../ui/button.tsx";
import { TypeTile } from "../../../../ui/type-tile.tsx";
import type { DriveEntry } from "../../model/entry.ts";
import styles from "./documents.module.css";
import type { Format, PageMessage, Position } from "./messages.ts";

interface ControlsProps {
  readonly position: Position;
  readonly format: Format;
  readonly send: (message: PageMessage) => void;
  readonly onFind: () => void;
  readonly onPrint: (() => void) | undefined;
  readonly onText: (() => void) | undefined;
}

/** The toolbar with the page number, the zoom and the commands for the document. */
export function Controls({ position, format, send, onFind, onPrint, onText }: ControlsProps): ReactNode {
  const { page, pageCount, scale } = position;
  const [typed, setTyped] = useState<string>();
  const labels =
    format === "pptx"
      ? {
          previous: t("Previous slide"),
          next: t("Next slide"),
          field: t("Slide number (1 to {pageCount})", { pageCount }),
        }
      : {
          previous: t("Previous page"),
          next: t("Next page"),
          field: t("Page number (1 to {pageCount})", { pageCount }),
        };
  const goTo = (to: number) => send({ kind: "goTo", page: Math.max(1, Math.min(pageCount, to)) });
  const onSubmit = submitHandler(() => {
    if (/^\d+$/.test(typed ?? "")) goTo(Number(typed));
    setTyped(undefined);
  });
  return (
    <div className={styles.controls} role="group" aria-label={t("Pages and zoom")}>
      {pageCount > 1 && (
        <form onSubmit={onSubmit}>
          <IconButton label={labels.previous} onClick={() => goTo(page - 1)}>
            <ChevronUp size={18} />
          </IconButton>
          <input
            aria-label={labels.field}
            inputMode="numeric"
            value={typed ?? page}
            onChange={({ target }) => setTyped(target.value)}
            onFocus={({ target }) => target.select()}
            onBlur={() => setTyped(undefined)}
          />
          <span>{t("of {pageCount}", { pageCount })}</span>
          <IconButton label={labels.next} onClick={() => goTo(page + 1)}>
            <ChevronDown size={18} />
          </IconButton>
        </form>
      )}
      <IconButton label={t("Zoom out")} shortcut="-" onClick={() => send({ kind: "zoom", step: "out" })}>
        <Minus size={18} />
      </IconButton>
      <button type="button" title={t("Fit to window")} onClick={() => send({ kind: "zoom", step: "fit" })}>
        {t("{scale, number, percent}", { scale })}
      </button>
      <IconButton label={t("Zoom in")} shortcut="+" onClick={() => send({ kind: "zoom", step: "in" })}>
        <Plus size={18} />
      </IconButton>
      {format === "pdf" && (
        <IconButton label={t("Rotate")} onClick={() => send({ kind: "rotate" })}>
          <RotateCw size={18} />
        </IconButton>
      )}
      {format !== "dxf" && (
        <IconButton label={t("Find in document")} shortcut="Ctrl+F" onClick={onFind}>
          <Search size={18} />
        </IconButton>
      )}
      {onPrint !== undefined && (
        <IconButton label={t("Print")} shortcut="Ctrl+P" onClick={onPrint}>
          <Printer size={18} />
        </IconButton>
      )}
      {onText !== undefined && (
        <IconButton label={t("Show text only")} onClick={onText}>
          <TextAlignStart size={18} />
        </IconButton>
      )}
    </div>
  );
}

interface OpeningProps {
  readonly entry: Pick<DriveEntry, "kind" | "name">;
  /** The fraction that has been downloaded. It is undefined if no download is in progress. */
  readonly fraction?: number | undefined;
  /** Says what the server is doing. */
  readonly text?: string;
  readonly onText?: (() => void) | undefined;
}

/** The placeholder that is shown while a document loads. After a delay, it offers to show only the text. */
export function Opening({ entry, fraction, text, onText }: OpeningProps): ReactNode {
  return (
    <div className={styles.cover}>
      <TypeTile entry={entry} className={styles.tile} />
      <progress value={fraction} aria-label={t("Opening {name}", { name: entry.name })} />
      {text !== undefined && <p role="status">{text}</p>}
      {onText !== undefined && (
        <Button look="quiet" className={styles.late ?? ""} onClick={onText}>
          {t("Show text only")}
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
    <form className={styles.cover} onSubmit={submit}>
      <TypeTile entry={entry} className={styles.tile} />
      <h2>{t("This file is password-protected")}</h2>
      <p role="status">
        {wasWrong
          ? t("The password is incorrect. Try again.")
          : t("Enter the file’s password. It is not sent to the server.")}
      </p>
      <div>
        <input
          name="filePassword"
          type="password"
          aria-label={t("File password")}
          autoComplete="new-password"
          autoFocus={wasWrong}
          required
        />
        <Button look="primary" type="submit">
          {t("Open")}
        </Button>
      </div>
    </form>
  );
}

/** Shows the URL of a link that was clicked in a document, so that the user can check it before opening it. */
export function LinkQuestion({ url, onClose }: { readonly url: string; readonly onClose: () => void }): ReactNode {
  // Credentials are removed from the URL, because the part before an "@" can imitate another site.
  const { href } = Object.assign(new URL(url), { username: "", password: "" });
  return (
    <div className={styles.link} role="alert">
      <span>{t("Open")}</span>
      <a href={href} target="_blank" rel="noopener noreferrer" onClick={onClose}>
        {href}
      </a>
      <IconButton label={t("Don’t open")} onClick={onClose}>
        <X size={18} />
      </IconButton>
    </div>
  );
}
