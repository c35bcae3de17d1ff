import { formatBytes } from "@holdfast/base";
import { Check, ChevronDown } from "lucide-react";
import { useRef, type MouseEvent, type ReactNode } from "react";
import { formatItems, formatWhen } from "../../lib/format.ts";
import { Button } from "../../ui/button.tsx";
import { openMenu } from "../../ui/overlay-store.ts";
import { Switch } from "../../ui/switch.tsx";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { useNow } from "../../ui/use-now.ts";
import { useVisibleLines } from "../../ui/use-visible-lines.ts";
import styles from "./conflict-table.module.css";
import { LocalThumbnail } from "./local-thumbnail.tsx";
import { changeUploads, useUploads } from "./upload-engine.ts";
import { useConflicts, type Conflict, type ConflictAnswer } from "./use-conflicts.ts";

const choices = [
  { value: "keepBoth", label: "Keep both" },
  { value: "replace", label: "Replace" },
  { value: "skip", label: "Skip" },
] as const;
const rowPx = 64;
const rowsMax = 4;

/** Lists all files whose names exist already, with both versions side by side. Other uploads continue meanwhile. */
export function ConflictTable(): ReactNode {
  const { conflicts, setAnswers } = useConflicts();
  const moving = useUploads((view) => view.summary.moving);
  const scroller = useRef<HTMLDivElement>(null);
  const { drawn } = useVisibleLines(scroller, { count: conflicts.length, lineHeightPx: rowPx, spare: 3 });
  const ids = conflicts.map(({ item }) => item.id);
  const uploaded = conflicts.filter(({ answer }) => answer !== "skip").length;
  const decide = () =>
    changeUploads((queue) => {
      for (const { item, answer } of conflicts) queue.choose([item.id], answer, false);
    });
  const chooseForAll = (event: MouseEvent<HTMLButtonElement>) =>
    openMenu({
      label: "Same choice for all",
      anchor: event.currentTarget,
      align: "end",
      items: choices.map(({ value, label }) => ({ label, onSelect: () => setAnswers(ids, value) })),
    });
  return (
    <section className={styles["conflicts"]} aria-label="Names that are taken">
      <header className={styles["head"]}>
        <div>
          <h2>{`${formatItems(conflicts.length, "name")} ${conflicts.length === 1 ? "is" : "are"} already here`}</h2>
          <p>{moving > 0 ? "Everything else goes on meanwhile." : "Everything else is uploaded."}</p>
        </div>
        {conflicts.length > 1 && (
          <Button aria-haspopup="menu" onClick={chooseForAll}>
            Same choice for all
            <ChevronDown size={16} />
          </Button>
        )}
      </header>
      <div className={styles["columns"]} aria-hidden>
        <span>Name</span>
        <span>New</span>
        <span>Here now</span>
      </div>
      <div
        ref={scroller}
        className={styles["scroller"]}
        style={{ height: Math.min(rowsMax, conflicts.length) * rowPx }}
      >
        <ul className={styles["canvas"]} style={{ height: conflicts.length * rowPx }}>
          {drawn.map((row) => {
            const conflict = conflicts[row];
            return conflict === undefined ? null : (
              <ConflictRow
                key={conflict.item.id}
                conflict={conflict}
                top={row * rowPx}
                onAnswer={(answer) => setAnswers([conflict.item.id], answer)}
              />
            );
          })}
        </ul>
      </div>
      <footer className={styles["foot"]}>
        <p>Replace keeps the old file as an earlier version.</p>
        <Button
          look="quiet"
          onClick={() => changeUploads((queue) => queue.choose(ids, "skip", false))}
        >{`Skip all ${conflicts.length}`}</Button>
        <Button look="primary" onClick={decide}>
          {uploaded === 0 ? "Done" : `Upload ${formatItems(uploaded, "file")}`}
        </Button>
      </footer>
    </section>
  );
}

function ConflictRow({
  conflict,
  top,
  onAnswer,
}: {
  readonly conflict: Conflict;
  readonly top: number;
  readonly onAnswer: (answer: ConflictAnswer) => void;
}): ReactNode {
  const nowMs = useNow();
  const { item, file, existing, answer } = conflict;
  return (
    <li className={styles["row"]} style={{ transform: `translateY(${top}px)` }}>
      <span className={styles["name"]} title={item.folderPath === "" ? item.name : `${item.folderPath}/${item.name}`}>
        {item.name}
      </span>
      {existing?.isSame === true ? (
        <span className={styles["same"]}>
          <Check size={16} aria-hidden />
          Same content. Nothing to upload.
        </span>
      ) : (
        <>
          <span className={styles["side"]}>
            <LocalThumbnail file={file} className={styles["picture"]} />
            <span>
              {formatBytes(file.size)}
              <small>{formatWhen(file.lastModified, nowMs)}</small>
            </span>
          </span>
          <span className={styles["side"]}>
            {existing !== undefined && (
              <>
                <SmallThumbnail entry={existing} className={styles["picture"]} />
                <span>
                  {existing.isLost ? "Lost" : formatBytes(existing.sizeBytes)}
                  <small>{formatWhen(existing.modifiedAtMs, nowMs)}</small>
                </span>
              </>
            )}
          </span>
        </>
      )}
      <span className={styles["choice"]}>
        <Switch label={`What to do with ${item.name}`} value={answer} options={choices} onChange={onAnswer} />
      </span>
    </li>
  );
}
