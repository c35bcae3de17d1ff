import { formatBytes } from "@holdfast/base";
import { ChevronDown } from "lucide-react";
import { useState, type MouseEvent, type ReactNode } from "react";
import { formatCount, formatItems, formatWhen } from "../../lib/format.ts";
import { Button } from "../../ui/button.tsx";
import { openMenu } from "../../ui/overlay-store.ts";
import { Switch } from "../../ui/switch.tsx";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { useNow } from "../../ui/use-now.ts";
import styles from "./conflict-table.module.css";
import { LocalThumbnail } from "./local-thumbnail.tsx";
import { answerFor, answersFor, type Answer } from "./model/conflict-answers.ts";
import { describeDifference } from "./model/difference.ts";
import type { UploadItem } from "./model/upload-item.ts";
import { changeUploads, existingOf, fileOf, uploadQueue, useUploads } from "./upload-engine.ts";

/** Rows differ in height and cannot be virtualised, so a long list is shown in steps of this many rows. */
const rowsAtOnce = 30;

/**
 * Lists the files whose names exist already with other content, both versions side by side. Other uploads continue
 * meanwhile. It keeps its answers while it is hidden.
 */
export function ConflictTable({ isHidden }: { readonly isHidden: boolean }): ReactNode {
  const { moving, comparing } = useUploads((view) => view.summary);
  const [answers, setAnswers] = useState<ReadonlyMap<number, Answer>>(new Map());
  const [shownCount, setShownCount] = useState(rowsAtOnce);
  const items = [...uploadQueue().items.values()].filter((item) => item.status === "asking");
  const answerOf = (item: UploadItem) => answerFor(existingOf(item), answers.get(item.id));
  const answer = (some: readonly UploadItem[], value: Answer) =>
    setAnswers((known) => new Map([...known, ...some.map(({ id }) => [id, value] as const)]));
  const decide = (choose: (item: UploadItem) => Answer) =>
    changeUploads((queue) => {
      for (const item of items) queue.choose(item.id, choose(item));
    });
  const chooseForAll = (event: MouseEvent<HTMLButtonElement>) =>
    openMenu({
      label: "Same choice for all",
      anchor: event.currentTarget,
      align: "end",
      items: answersFor(items.map(existingOf)).map(({ value, label }) => ({
        label,
        onSelect: () => answer(items, value),
      })),
    });
  const uploadCount = items.filter((item) => answerOf(item) !== "skip").length;
  return (
    <section className={styles["conflicts"]} aria-label="Names that are taken" hidden={isHidden}>
      <header className={styles["head"]}>
        <div>
          <h2>{`${formatItems(items.length, "name")} ${items.length === 1 ? "is" : "are"} already here`}</h2>
          {moving > 0 && <p>Everything else goes on meanwhile.</p>}
        </div>
        {items.length > 1 && (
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
      <ul className={styles["rows"]}>
        {items.slice(0, shownCount).map((item) => (
          <ConflictRow key={item.id} item={item} answer={answerOf(item)} onAnswer={(value) => answer([item], value)} />
        ))}
        {items.length > shownCount && (
          <li className={styles["more"]}>
            <Button onClick={() => setShownCount(shownCount + rowsAtOnce)}>Show more</Button>
          </li>
        )}
      </ul>
      <footer className={styles["foot"]}>
        <p>Replace keeps the old file as a version.</p>
        <Button look="quiet" onClick={() => decide(() => "skip")}>
          {items.length === 1 ? "Skip it" : `Skip all ${formatCount(items.length)}`}
        </Button>
        <Button look="primary" disabled={comparing > 0} onClick={() => decide(answerOf)}>
          {comparing > 0 ? "Comparing…" : uploadCount === 0 ? "Done" : `Upload ${formatItems(uploadCount, "file")}`}
        </Button>
      </footer>
    </section>
  );
}

interface ConflictRowProps {
  readonly item: UploadItem;
  readonly answer: Answer;
  readonly onAnswer: (answer: Answer) => void;
}

/** Compares a new file with the stored one. On a narrow screen, a one-line summary replaces the two columns. */
function ConflictRow({ item, answer, onAnswer }: ConflictRowProps): ReactNode {
  const nowMs = useNow();
  const file = fileOf(item);
  const existing = existingOf(item);
  const difference =
    existing === undefined
      ? "No file to compare with"
      : existing.isLost
        ? "The stored file is lost"
        : describeDifference({ sizeBytes: file.size, modifiedAtMs: file.lastModified }, existing);
  return (
    <li className={styles["row"]}>
      <p className={styles["name"]}>
        {item.name}
        {item.folderPath !== "" && <small>in {item.folderPath}</small>}
        {existing?.isLocked === true && <small>It is locked, and can’t be replaced.</small>}
        <small className={styles["difference"]}>{difference}</small>
      </p>
      <span className={styles["side"]}>
        <LocalThumbnail file={file} className={styles["picture"]} />
        <span className={styles["facts"]}>
          {formatBytes(file.size)}
          <small>{formatWhen(file.lastModified, nowMs)}</small>
        </span>
      </span>
      <span className={styles["side"]}>
        {existing === undefined ? (
          <small className={styles["facts"]}>{difference}</small>
        ) : (
          <>
            <SmallThumbnail entry={existing} className={styles["picture"]} />
            <span className={styles["facts"]}>
              {existing.isLost ? "Lost" : formatBytes(existing.sizeBytes)}
              <small>{formatWhen(existing.modifiedAtMs, nowMs)}</small>
            </span>
          </>
        )}
      </span>
      <span className={styles["choice"]}>
        <Switch
          label={`What to do with ${item.name}`}
          value={answer}
          options={answersFor([existing])}
          onChange={onAnswer}
        />
      </span>
    </li>
  );
}
