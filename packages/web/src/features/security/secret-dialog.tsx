import { Check, Copy } from "lucide-react";
import { useRef, useState, type ReactNode } from "react";
import { copyText } from "../../lib/copy-text.ts";
import { t } from "../../lib/i18n.ts";
import { Button } from "../../ui/button.tsx";
import { Modal } from "../../ui/modal.tsx";
import styles from "./dialogs.module.css";

interface SecretDialogProps {
  readonly title: string;
  readonly text: string;
  readonly lines: readonly string[];
  /** The label of the button that closes the dialog. */
  readonly done: string;
  readonly onClose: () => void;
  /** If set, only the button closes the dialog, because losing the secret can lock the user out. */
  readonly mustBeSaved?: boolean;
  /** Shown below the secret. */
  readonly children?: ReactNode;
}

/** Shows a new secret, which can't be seen again, with a button that copies it. */
export function SecretDialog(props: SecretDialogProps): ReactNode {
  const { title, text, lines, done, onClose, mustBeSaved = false, children } = props;
  const [isCopied, setCopied] = useState<boolean | undefined>(undefined);
  const copyButton = useRef<HTMLButtonElement>(null);
  const copy = async (button: Element) => setCopied(await copyText(lines.join("\n"), button));
  return (
    <Modal
      title={title}
      text={text}
      onClose={() => mustBeSaved || onClose()}
      initialFocus={copyButton}
      footer={
        <Button look="primary" onClick={onClose}>
          {done}
        </Button>
      }
    >
      <code className={styles.secret} data-testid="secret" tabIndex={0}>
        {lines.map((line) => (
          <span key={line} className={styles.line}>
            {line}
          </span>
        ))}
      </code>
      <div className={styles.row}>
        <Button ref={copyButton} onClick={(event) => void copy(event.currentTarget)}>
          {isCopied === true ? <Check size={16} aria-hidden /> : <Copy size={16} aria-hidden />}
          {t("Copy")}
        </Button>
        <span className={styles.muted} role="status">
          {isCopied !== undefined && (isCopied ? t("Copied") : t("Select the text and press Ctrl+C"))}
        </span>
      </div>
      {children}
    </Modal>
  );
}
