import { formatBytes, unreadableReason } from "@holdfast/base";
import type { Version } from "@holdfast/proto/model/v1/model";
import { Download, PencilLine, Pin, PinOff, Trash2 } from "lucide-react";
import { useState, type FormEvent, type ReactNode } from "react";
import { versionUrl } from "../../../lib/addresses.ts";
import { formatExactDate } from "../../../lib/format.ts";
import { randomHex } from "../../../lib/random.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { save } from "../download.ts";
import styles from "./versions.module.css";
import { UnreadableBadge } from "../../../ui/unreadable-badge.tsx";

interface VersionRowProps {
  readonly entryId: number;
  readonly version: Version;
  readonly isBusy: boolean;
  /** Gets a request that was just sent. */
  readonly onChange: (change: Promise<unknown>) => void;
  /** The element with the focus is about to vanish. */
  readonly onFormClosed: () => void;
}

/** One version with its actions. Naming and deleting ask in the row itself. */
export function VersionRow({ entryId, version, isBusy, onChange, onFormClosed }: VersionRowProps): ReactNode {
  const [form, setForm] = useState<"name" | "delete">();
  const { versionId, isCurrent, isKept } = version;
  const isLost = unreadableReason(version.unreadable) === "lost";
  const which = () => ({ requestId: randomHex(), entryId: BigInt(entryId), versionId });
  const close = () => {
    onFormClosed();
    setForm(undefined);
  };
  const send = (change: Promise<unknown>) => {
    setForm(undefined);
    onChange(change);
  };
  return (
    <li className={styles["row"]}>
      <Summary version={version} />
      {form === "name" && (
        <NameForm
          before={version.name}
          onCancel={close}
          onName={(name) => send(drive.keepVersion({ ...which(), isKept: true, name }))}
        />
      )}
      {form === "delete" && (
        <div className={styles["form"]}>
          <p>This cannot be undone.</p>
          <Button autoFocus onClick={close}>
            Cancel
          </Button>
          <Button look="danger" onClick={() => send(drive.purgeVersion(which()))}>
            Delete permanently
          </Button>
        </div>
      )}
      {form === undefined && (
        <fieldset className={styles["actions"]} disabled={isBusy}>
          {!isCurrent && !isLost && <Button onClick={() => send(drive.restoreVersion(which()))}>Restore</Button>}
          <IconButton
            label="Download"
            disabled={isLost}
            onClick={() => save(versionUrl({ id: entryId, versionId: Number(versionId) }))}
          >
            <Download size={18} />
          </IconButton>
          <IconButton label="Name and pin" onClick={() => setForm("name")}>
            <PencilLine size={18} />
          </IconButton>
          <IconButton
            label={isKept ? "Unpin" : "Pin"}
            onClick={() => send(drive.keepVersion({ ...which(), isKept: !isKept }))}
          >
            {isKept ? <PinOff size={18} /> : <Pin size={18} />}
          </IconButton>
          <IconButton label="Delete" disabled={isCurrent} onClick={() => setForm("delete")}>
            <Trash2 size={18} />
          </IconButton>
        </fieldset>
      )}
    </li>
  );
}

function Summary({ version }: { readonly version: Version }): ReactNode {
  const [title, ...info] = [
    version.name,
    formatExactDate(Number(version.arrivedAtMs)),
    version.authorEmail || "a removed account",
    formatBytes(Number(version.sizeBytes)),
  ].filter(Boolean);
  return (
    <div className={styles["info"]}>
      <b>{title}</b>
      {version.isCurrent && <span className={styles["badge"]}>Current</span>}
      {version.isKept && <span className={styles["badge"]}>Pinned</span>}
      <UnreadableBadge reason={unreadableReason(version.unreadable)} />
      <p>{info.join(" · ")}</p>
    </div>
  );
}

function NameForm(props: {
  readonly before: string;
  readonly onName: (name: string) => void;
  readonly onCancel: () => void;
}): ReactNode {
  const [name, setName] = useState(props.before);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    props.onName(name.trim());
  };
  return (
    <form className={styles["form"]} onSubmit={submit}>
      <input
        autoFocus
        aria-label="Name of the version"
        placeholder="Name"
        maxLength={100}
        value={name}
        onChange={(event) => setName(event.target.value)}
      />
      <Button onClick={props.onCancel}>Cancel</Button>
      <Button look="primary" type="submit">
        Pin
      </Button>
    </form>
  );
}
