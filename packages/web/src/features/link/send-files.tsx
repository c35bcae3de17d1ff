import { create } from "@bufbuild/protobuf";
import { handledElsewhere, senderNameLengthMax } from "@holdfast/base";
import { EntryKind, EntrySchema } from "@holdfast/proto/model/v1/model";
import { Check, Upload } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { formatSize } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { chooseFiles, defaultPartSizeBytes, onUploadOffered } from "../../lib/upload-port.ts";
import { Button } from "../../ui/button.tsx";
import { useMedia } from "../../ui/hooks/use-media.ts";
import { showToast } from "../../ui/toast-store.ts";
import form from "../auth/auth.module.css";
import { storeEntries } from "../files/drive-store.ts";
import { entryFromWire } from "../files/model/entry.ts";
import { WindowDrop } from "../files/window-drop.tsx";
import { takeOffer } from "../upload/add-uploads.ts";
import { InterruptedUploads } from "../upload/interrupted-uploads.tsx";
import { changeItems, uploadQueue } from "../upload/upload-engine.ts";
import { UploadProgress } from "../upload/upload-panel.tsx";
import { useUploads } from "../upload/upload-view.ts";
import { LinkHeading } from "./link-heading.tsx";
import styles from "./link.module.css";
import { checkLink, sendVisit, useVisit, type OpenLink } from "./visit.ts";

/** Returns the settings with which the visitor of a link uploads. */
export function uploaderOf({ entryId }: OpenLink) {
  return { account: `link to ${entryId}`, partSizeBytes: defaultPartSizeBytes };
}

/**
 * The page for an upload-only link. The visitor can upload files to a folder and see its name, but cannot see its
 * contents.
 */
export function SendFiles({ link }: { readonly link: OpenLink }): ReactNode {
  const { entryId, name } = link;
  const uploader = uploaderOf(link);
  const nameInput = useRef<HTMLInputElement>(null);
  const [initialName] = useState(link.senderName);
  const isEmpty = useUploads((view) => view.summary.total === 0 && view.preparing === undefined);
  // An error is not shown here, because the uploads would fail for the same reason and show the error themselves.
  const saveSenderName = () => sendVisit({ senderName: nameInput.current?.value.trim() ?? "" }).catch(handledElsewhere);
  useEffect(() => onUploadOffered((offer) => void saveSenderName().then(() => takeOffer(offer, uploader))));
  // The drop overlay looks up the name of its target folder in the store.
  useEffect(
    () =>
      storeEntries([entryFromWire(create(EntrySchema, { entryId: BigInt(entryId), name, kind: EntryKind.FOLDER }))]),
    [entryId, name],
  );
  useLinkChecks();
  return (
    <main className={styles.send}>
      <div className={styles.column}>
        <LinkHeading link={link} facts={t("You can upload up to {size}", { size: formatSize(link.uploadBytesLeft) })}>
          <h1>{link.sharerName === "" ? t("Send files to “{name}”", { name }) : name}</h1>
        </LinkHeading>
        <div className={form.field}>
          <label htmlFor="sender">{t("Your name (optional)")}</label>
          <input
            ref={nameInput}
            id="sender"
            autoComplete="name"
            maxLength={senderNameLengthMax}
            defaultValue={initialName}
            onBlur={({ target }) => target.value.trim() !== link.senderName && void saveSenderName()}
          />
        </div>
        <DropArea link={link} />
        <InterruptedUploads {...uploader} />
        {!isEmpty && <UploadProgress />}
        <p className={form.hint}>
          {t(
            "You can’t see the contents of this folder, and your uploads never replace existing files. The owner can see your name, your IP address and which browser you use.",
          )}{" "}
          {link.placesLeft !== undefined &&
            t(
              "This link accepts {count, plural, one {# more sender} other {# more senders}}. You count as a sender once you upload a file.",
              { count: link.placesLeft },
            )}
        </p>
      </div>
      <WindowDrop folderId={undefined} rootId={entryId} />
    </main>
  );
}

/** The drop area with its buttons. It thanks the visitor once all files are uploaded. */
function DropArea({ link }: { readonly link: OpenLink }): ReactNode {
  const { summary, preparing, earlierCount } = useUploads();
  const isTouch = useMedia("(hover: none)");
  const target = { parentId: link.entryId, folderName: link.name };
  const isDone = preparing === undefined && summary.total > 0 && summary.done === summary.total;
  const Icon = isDone ? Check : Upload;
  const prompt = isTouch ? t("Choose files to send") : t("Drop files or folders here");
  const busyClass = summary.total > 0 ? styles.busy : "";
  return (
    <div className={`${styles.place} ${isDone ? styles.thanks : busyClass}`}>
      <span className={styles.symbol}>
        <Icon size={24} strokeWidth={1.75} aria-hidden />
      </span>
      <div role="status">
        <h2>{isDone ? t("Thank you") : prompt}</h2>
        {earlierCount > 0 && (
          <p>
            {t("{count, plural, one {# file was} other {# files were}} uploaded before the interruption.", {
              count: earlierCount,
            })}
          </p>
        )}
        <p>
          {isDone
            ? t(
                "{count, plural, one {# file ({size}) was uploaded.} other {# files ({size}) were uploaded.}} You can close this page or send more files.",
                { count: summary.done, size: formatSize(summary.totalBytes) },
              )
            : t("Keep this page open until all uploads have finished.")}
        </p>
      </div>
      <div className={styles.choices}>
        <Button look={isDone ? "plain" : "primary"} size="large" onClick={() => chooseFiles(target, "files")}>
          {t("Choose files")}
        </Button>
        <Button size="large" onClick={() => chooseFiles(target, "folder")}>
          {t("Choose a folder")}
        </Button>
      </div>
    </div>
  );
}

/**
 * Checks the link and its remaining space whenever uploads stop or fail. If the link no longer works, the page
 * unmounts. This hook then cancels the uploads and reports how many files were uploaded.
 */
export function useLinkChecks(): void {
  const isIdle = useUploads(({ summary }) => summary.total > 0 && summary.moving === 0);
  const hasFailed = useUploads(({ summary }) => summary.failed > 0);
  useEffect(() => void ((isIdle || hasFailed) && checkLink()), [isIdle, hasFailed]);
  useEffect(
    () => () => {
      const { total, done } = useUploads.getState().summary;
      if (useVisit.getState().visit.step !== "gone" || total === 0) return;
      changeItems(uploadQueue().items.values(), "cancel");
      showToast(
        t(
          "The link stopped working after {done, number} of {total, plural, one {# file} other {# files}} had been uploaded",
          { done, total },
        ),
        { isError: true },
      );
    },
    [],
  );
}
