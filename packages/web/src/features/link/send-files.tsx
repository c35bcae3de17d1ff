import { create } from "@bufbuild/protobuf";
import { formatBytes, handledElsewhere } from "@holdfast/base";
import { EntryKind, EntrySchema } from "@holdfast/proto/model/v1/model";
import { Check, Upload } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { formatItems } from "../../lib/format.ts";
import { chooseFiles, defaultPartSizeBytes, onUploadOffered } from "../../lib/upload-port.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { useMedia } from "../../ui/use-media.ts";
import form from "../auth/auth.module.css";
import { storeEntries } from "../files/drive-store.ts";
import { entryFromWire } from "../files/model/entry.ts";
import { WindowDrop } from "../files/window-drop.tsx";
import { InterruptedUploads } from "../upload/interrupted-uploads.tsx";
import { changeItems, takeOffer, uploadQueue, useUploads } from "../upload/upload-engine.ts";
import { UploadProgress } from "../upload/upload-panel.tsx";
import { LinkHeading } from "./link-heading.tsx";
import styles from "./link.module.css";
import { checkLink, sendVisit, useVisit, type OpenLink } from "./visit.ts";

/** The page of an upload-only link. The visitor uploads into a folder, and sees only its name. */
export function SendFiles({ link }: { readonly link: OpenLink }): ReactNode {
  const { entryId, name } = link;
  const uploader = { account: `link to ${entryId}`, partSizeBytes: defaultPartSizeBytes };
  const nameInput = useRef<HTMLInputElement>(null);
  const [firstName] = useState(link.senderName);
  const isEmpty = useUploads((view) => view.summary.total === 0 && view.preparing === undefined);
  // If this request fails, the uploads fail for the same reason and report it.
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
    <main className={styles["send"]}>
      <div className={styles["column"]}>
        <LinkHeading link={link} facts={`Room for ${formatBytes(link.uploadBytesLeft)}`}>
          <h1>{link.sharerName === "" ? `Send files to “${name}”` : name}</h1>
        </LinkHeading>
        <div className={form["field"]}>
          <label htmlFor="sender">Your name (optional)</label>
          <input
            ref={nameInput}
            id="sender"
            autoComplete="name"
            maxLength={100}
            defaultValue={firstName}
            onBlur={({ target }) => target.value.trim() !== link.senderName && void saveSenderName()}
          />
        </div>
        <DropPlace link={link} />
        <InterruptedUploads {...uploader} />
        {!isEmpty && <UploadProgress />}
        <p className={form["hint"]}>
          You can’t see what is in this folder, and what you send replaces nothing. Its owner sees your name, your IP
          address and your browser.
          {link.placesLeft !== undefined &&
            ` This link is for a limited number of senders: your first file takes a place (${link.placesLeft} left).`}
        </p>
      </div>
      <WindowDrop folderId={undefined} rootId={entryId} />
    </main>
  );
}

/** The drop area with its buttons. It thanks the visitor once all files are uploaded. */
function DropPlace({ link }: { readonly link: OpenLink }): ReactNode {
  const { summary, preparing } = useUploads();
  const isTouch = useMedia("(hover: none)");
  const target = { parentId: link.entryId, folderName: link.name };
  const isDone = preparing === undefined && summary.total > 0 && summary.done === summary.total;
  const Icon = isDone ? Check : Upload;
  const arrived = `${formatItems(summary.done, "file")} (${formatBytes(summary.totalBytes)}) ${summary.done === 1 ? "has" : "have"} arrived`;
  return (
    <div className={`${styles["place"]} ${isDone ? styles["thanks"] : summary.total > 0 ? styles["busy"] : ""}`}>
      <span className={styles["symbol"]}>
        <Icon size={24} strokeWidth={1.75} aria-hidden />
      </span>
      <div role="status">
        <h2>{isDone ? "Thank you" : isTouch ? "Choose what to send" : "Drop files or folders here"}</h2>
        <p>
          {isDone ? `${arrived}. You can close this page, or send more.` : "Keep this page open until all has arrived."}
        </p>
      </div>
      <div className={styles["choices"]}>
        <Button look={isDone ? "plain" : "primary"} size="large" onClick={() => chooseFiles(target, "files")}>
          Choose files
        </Button>
        <Button size="large" onClick={() => chooseFiles(target, "folder")}>
          Choose a folder
        </Button>
      </div>
    </div>
  );
}

/**
 * Checks the link and its remaining space whenever uploads stop or fail. If the link no longer works, the page
 * unmounts; this hook then cancels the uploads and reports how many arrived.
 */
function useLinkChecks(): void {
  const isIdle = useUploads(({ summary }) => summary.total > 0 && summary.moving === 0);
  const hasFailed = useUploads(({ summary }) => summary.failed > 0);
  useEffect(() => void ((isIdle || hasFailed) && checkLink()), [isIdle, hasFailed]);
  useEffect(
    () => () => {
      const { total, done } = useUploads.getState().summary;
      if (useVisit.getState().visit.step !== "gone" || total === 0) return;
      changeItems(uploadQueue().items.values(), "cancel");
      showToast(`${done} of your ${formatItems(total, "file")} arrived before the link ended`, { isError: true });
    },
    [],
  );
}
