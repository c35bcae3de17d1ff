import type { PreviewRewindResponse } from "@holdfast/proto/rewind/v1/rewind";
import { useId, useMemo, useState, type ReactNode } from "react";
import { formatMoment } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";
import { problemOf, useQuery } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useChrome } from "../../../ui/chrome-store.ts";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog, openDialog, type OpenDialog, type RewindChoice } from "../../../ui/overlay-store.ts";
import { folderName } from "../drive-store.ts";
import {
  changerField,
  changerOptions,
  keyOf,
  type ChangerOption,
  type ChosenChanger,
} from "../history/model/changers.ts";
import { rewinds } from "../history/rewind-client.ts";
import { useChanges } from "../history/use-changes.ts";
import { useEntry } from "../preview/use-entry.ts";
import {
  AccessChanges,
  Caution,
  ChangeList,
  CountTiles,
  InexactNote,
  LossNote,
  SideEffectNotes,
} from "./rewind-effect.tsx";
import { RewindProgress } from "./rewind-progress.tsx";
import { changedCountOf } from "./rewind-words.ts";
import styles from "./rewind.module.css";
import { UndoDialog } from "./undo-dialog.tsx";
import { useStart } from "./use-rewinds.ts";

const showProgress = (rewindId: number) => openDialog({ kind: "rewind", rewindId });

/** Shows the Rewind dialog, or the progress of a rewind, on top of any page. History keeps both in its URL instead. */
export function RewindOverlay({ dialog }: { readonly dialog: Extract<OpenDialog, { kind: "rewind" }> }): ReactNode {
  if ("line" in dialog) return <UndoDialog line={dialog.line} onStarted={showProgress} />;
  if (dialog.rewindId === undefined) return <NamedRewindDialog choice={dialog.terms} />;
  const rewindId = Number(dialog.rewindId);
  return <RewindProgress key={rewindId} rewindId={rewindId} onStarted={showProgress} onClose={closeDialog} />;
}

function NamedRewindDialog({ choice }: Pick<RewindDialogProps, "choice">): ReactNode {
  const name = useEntry(choice.entryId).entry === undefined ? t("Folder") : folderName(choice.entryId);
  return <RewindDialog choice={choice} name={name} onStarted={showProgress} onClose={closeDialog} />;
}

interface RewindDialogProps {
  readonly choice: RewindChoice;
  /** The folder's name. */
  readonly name: string;
  readonly onStarted: (rewindId: number) => void;
  readonly onClose: () => void;
}

/** Asks whose changes to undo, and previews the rewind. It can be started only after its preview has been shown. */
export function RewindDialog({ choice, name, onStarted, onClose }: RewindDialogProps): ReactNode {
  const { entryId, fromMs, toMs = 0 } = choice;
  const { changer, options, mayRewindAll, mayRewindOwn, setChanger, isReady, error } = useChangerChoice(choice);
  const { keepsNew, setKeepsNew, notePreview } = useKeepsNew(keyOf(changer));
  const key = [entryId, fromMs, toMs, keyOf(changer), keepsNew];
  const terms = useMemo(
    () => ({
      entryId: BigInt(entryId),
      fromMs: BigInt(fromMs),
      toMs: BigInt(toMs),
      keepsNew,
      ...changerField(changer),
    }),
    key,
  );
  const hasNoChoice = isReady && !mayRewindAll && changer === undefined;
  const preview = useQuery({
    queryKey: ["rewind preview", ...key],
    queryFn: ({ signal }) => rewinds.previewRewind({ terms }, { signal, timeoutMs: 60_000 }),
    enabled: isReady && !hasNoChoice,
  });
  notePreview(preview.data);
  // A confirmation applies only to the preview for which it was given.
  const [confirmed, setConfirmed] = useState<PreviewRewindResponse | null>(null);
  const mayPublish = confirmed === preview.data;
  const start = useStart(
    (requestId, given: typeof terms) => rewinds.startRewind({ requestId, terms: given, mayPublish }),
    onStarted,
  );
  const hasWork = changedCountOf(preview.data?.counts) > 0 || preview.data?.isPartial === true;
  const problem = problemOf(start.error ?? preview.error ?? error);
  const time = formatMoment(fromMs);
  return (
    <Modal
      isWide
      title={t("Rewind “{name}”", { name })}
      text={
        toMs === 0
          ? t("Undo the changes made since {time}.", { time })
          : t("Undo the changes made between {time} and {end}.", { time, end: formatMoment(toMs) })
      }
      onClose={onClose}
      footer={
        <>
          <p className={styles.promise}>{t("Nothing is deleted permanently, and you can undo the rewind.")}</p>
          <Button onClick={onClose}>{t("Cancel")}</Button>
          <Button look="primary" disabled={!hasWork || start.isPending} onClick={() => start.mutate(terms)}>
            {t("Rewind")}
          </Button>
        </>
      }
    >
      <div className={styles.stack}>
        {isReady && !hasNoChoice && (
          <WhoseChanges changer={changer} options={options} mayRewindAll={mayRewindAll} onChoose={setChanger} />
        )}
        <label className={styles.choice}>
          <input type="checkbox" checked={keepsNew} onChange={({ target }) => setKeepsNew(target.checked)} />
          {t("Keep files that were added since")}
          <small>{t("Otherwise they are moved to the trash.")}</small>
        </label>
        {problem !== "" && (
          <p className={styles.problem} role="alert">
            {problem}
            {preview.isError && <Button onClick={() => void preview.refetch()}>{t("Try again")}</Button>}
          </p>
        )}
        {hasNoChoice ? (
          <p>
            {mayRewindOwn
              ? t("You haven’t changed anything in this folder since that time.")
              : t("Only the folder’s owner, managers and editors can rewind it.")}
          </p>
        ) : (
          !preview.isError &&
          error === null && <Preview preview={preview.data} mayPublish={mayPublish} onConfirm={setConfirmed} />
        )}
      </div>
    </Modal>
  );
}

/**
 * Holds whether new files are kept. Until the user chooses, they are kept if the preview for the selected changer reports
 * lost files, because the new files may have replaced those.
 */
function useKeepsNew(changerKey: string) {
  const [chosen, setKeepsNew] = useState<boolean>();
  const [keyWithLosses, setKeyWithLosses] = useState<string>();
  const notePreview = (preview: PreviewRewindResponse | undefined): void => {
    const hasLosses = preview !== undefined && (preview.lostCount > 0 || preview.isLostCountPartial);
    if (hasLosses && keyWithLosses !== changerKey) setKeyWithLosses(changerKey);
  };
  return { keepsNew: chosen ?? keyWithLosses === changerKey, setKeepsNew, notePreview };
}

/** Loads the people and devices whose changes the user may undo, and holds the user's choice. */
function useChangerChoice({ entryId, fromMs, toMs, changer: given }: RewindChoice) {
  const email = useChrome((chrome) => chrome.email);
  const { data, error } = useChanges({ folderId: entryId, fromMs, toMs, count: 1 });
  const [chosen, setChanger] = useState(given);
  const mayRewindAll = data?.mayRewindAll ?? false;
  const mayRewindOwn = mayRewindAll || data?.mayRewindOwn === true;
  const options = changerOptions(mayRewindOwn ? (data?.changers ?? []) : [], { email, mayRewindAll }, given);
  const isOffered = options.some(({ changer }) => keyOf(changer) === keyOf(chosen));
  // A changer from the URL is never replaced with everybody, which would undo more than the user asked for.
  if (mayRewindAll && chosen !== undefined && !isOffered)
    options.push({ changer: chosen, name: t("The selected person or device"), changeCount: 0 });
  const own = options.findLast(({ changer }) => changer.deviceId === undefined) ?? options[0];
  const changer = mayRewindAll || isOffered ? chosen : own?.changer;
  return { changer, options, mayRewindAll, mayRewindOwn, setChanger, isReady: data !== undefined, error };
}

interface WhoseChangesProps {
  readonly changer: ChosenChanger | undefined;
  readonly options: readonly ChangerOption[];
  readonly mayRewindAll: boolean;
  readonly onChoose: (changer: ChosenChanger | undefined) => void;
}

function WhoseChanges({ changer, options, mayRewindAll, onChoose }: WhoseChangesProps): ReactNode {
  const group = useId();
  const select = changer !== undefined && (
    <select
      className={styles.select}
      aria-label={t("Person or device")}
      value={keyOf(changer)}
      onChange={({ target }) => onChoose(options[target.selectedIndex]?.changer)}
    >
      {options.map(({ changer: one, name, changeCount: count }) => (
        <option key={keyOf(one)} value={keyOf(one)}>
          {t("{name} ({count, plural, one {# change} other {# changes}})", { name, count })}
        </option>
      ))}
    </select>
  );
  if (!mayRewindAll)
    return (
      <div>
        <p>{t("You can undo only your own changes. To undo other people’s changes, ask the folder’s owner.")}</p>
        {select}
      </div>
    );
  return (
    <div>
      <div role="radiogroup" aria-label={t("Changes to undo")} className={styles.cards}>
        <label className={styles.choice}>
          <input type="radio" name={group} checked={changer === undefined} onChange={() => onChoose(undefined)} />
          {t("All changes")}
          <small>{t("The whole folder goes back to how it was.")}</small>
        </label>
        <label className={styles.choice}>
          <input
            type="radio"
            name={group}
            checked={changer !== undefined}
            disabled={options.length === 0}
            onChange={() => onChoose(options[0]?.changer)}
          />
          {t("Only one person or device")}
          <small>{t("Everyone else’s work is kept.")}</small>
        </label>
      </div>
      {select}
    </div>
  );
}

interface PreviewProps {
  readonly preview: PreviewRewindResponse | undefined;
  readonly mayPublish: boolean;
  readonly onConfirm: (preview: PreviewRewindResponse | null) => void;
}

function Preview({ preview, mayPublish, onConfirm }: PreviewProps): ReactNode {
  const { counts, changes = [], accessChanges = [], isPartial = false } = preview ?? {};
  const [count, skipped] = [changedCountOf(counts), counts?.skipped ?? 0];
  const skipsPublic = !mayPublish && accessChanges.some(({ name, isGained }) => name === "" && isGained);
  const listTitle =
    changes.length < count + skipped
      ? t("The first {count, number} changes", { count: changes.length })
      : t("List of changes");
  return (
    <section className={styles.preview} aria-label={t("Preview")}>
      <h3 aria-live="polite">
        {preview === undefined
          ? t("Checking what will change…")
          : isPartial
            ? t("The rewind will make at least {count, plural, one {# change} other {# changes}}", { count })
            : skipsPublic
              ? t("The rewind will make at most {count, plural, one {# change} other {# changes}}", { count })
              : t(
                  "{count, plural, =0 {There is nothing to rewind} one {The rewind will make # change} other {The rewind will make # changes}}",
                  { count },
                )}
      </h3>
      {skipped > 0 && (
        <Caution>
          {t("{count, plural, one {# item can’t be put back} other {# items can’t be put back}}", { count: skipped })}
        </Caution>
      )}
      <LossNote preview={preview} />
      <InexactNote count={counts?.inexact ?? 0} />
      <SideEffectNotes preview={preview} />
      <AccessChanges
        changes={accessChanges}
        mayPublish={mayPublish}
        onMayPublish={(isOn) => onConfirm(isOn && preview ? preview : null)}
      />
      <CountTiles counts={counts} isPartial={isPartial} />
      {changes.length > 0 && (
        <details>
          <summary>{listTitle}</summary>
          <ChangeList changes={changes} label={listTitle} />
        </details>
      )}
    </section>
  );
}
