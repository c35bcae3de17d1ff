import { Dialog } from "@base-ui/react/dialog";
import { secondMs } from "@holdfast/base";
import type { OpenDocumentResponse } from "@holdfast/proto/office/v1/office";
import { useRouter } from "@tanstack/react-router";
import { ArrowLeft, TriangleAlert } from "lucide-react";
import { useEffect, useId, useRef, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { officeClient } from "../../../lib/office-client.ts";
import { problemOf, useQuery } from "../../../lib/query.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import editorStyles from "../editor/editor.module.css";
import { focusTarget } from "../grid/use-list-focus.ts";
import frameStyles from "../preview/preview.module.css";
import styles from "./office-editor.module.css";

const checkIntervalMs = 30 * secondMs;

/** Shows the office server's editor in the full window. The office server saves the file, even after this has closed. */
export function OfficeEditor({ entryId }: { readonly entryId: number }): ReactNode {
  const { data: opened, error } = useOpenDocument(entryId);
  const { history } = useRouter();
  useEffect(() => history.subscribe(({ action }) => action.type !== "REPLACE" && closeDialog()), [history]);
  if (opened === undefined) {
    if (error === null) return <div className={frameStyles["preview"]} aria-busy />;
    const footer = <Button onClick={closeDialog}>{t("Close")}</Button>;
    return <Modal title={t("This file can’t be edited here")} text={problemOf(error)} onClose={closeDialog} footer={footer} />;
  }
  return (
    <Dialog.Root open disablePointerDismissal>
      <Dialog.Portal>
        <Dialog.Popup
          className={`${frameStyles["preview"]} ${editorStyles["editor"]}`}
          finalFocus={() => focusTarget() ?? true}
        >
          <header className={`${frameStyles["head"]} ${editorStyles["head"]}`}>
            <IconButton label={t("Close the editor")} onClick={closeDialog}>
              <ArrowLeft size={20} />
            </IconButton>
            <div className={frameStyles["words"]}>
              <Dialog.Title className={frameStyles["title"] ?? ""}>{opened.name}</Dialog.Title>
            </div>
          </header>
          {error !== null && (
            <div className={editorStyles["trouble"]} role="alert">
              <TriangleAlert size={18} aria-hidden />
              <p>
                <b>{t("Your changes may not be saved. To keep them, download a copy from the editor’s File menu.")}</b>{" "}
                {problemOf(error)}
              </p>
            </div>
          )}
          <Frame key={opened.accessToken} opened={opened} />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/**
 * Opens a file, and then checks regularly that it can still be saved, because ONLYOFFICE saves only after the editor
 * has closed. The file is opened again when its token is old. Timers stop while a laptop sleeps, so the date decides.
 */
function useOpenDocument(entryId: number) {
  const last = useRef<OpenDocumentResponse & { readonly renewAtMs: number }>(undefined);
  return useQuery({
    queryKey: ["office", entryId],
    async queryFn() {
      const request = { entryId: BigInt(entryId) };
      if (last.current !== undefined && nowMs() < last.current.renewAtMs) await officeClient.checkDocument(request);
      else {
        const opened = await officeClient.openDocument(request);
        last.current = { ...opened, renewAtMs: nowMs() + opened.renewAfterMs };
      }
      return last.current;
    },
    refetchInterval: ({ state }) => state.data !== undefined && checkIntervalMs,
    refetchIntervalInBackground: true,
    refetchOnWindowFocus: true,
  });
}

/** Loads the editor by posting a form, which keeps the token out of the browser's history. */
function Frame({ opened }: { readonly opened: OpenDocumentResponse }): ReactNode {
  const name = useId();
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.submit(), []);
  return (
    <>
      <form ref={form} hidden method="post" action={opened.editorUrl} target={name}>
        <input type="hidden" name="access_token" value={opened.accessToken} />
        <input type="hidden" name="access_token_ttl" value={String(opened.expiresAtMs)} />
      </form>
      <iframe
        name={name}
        title={t("Office editor")}
        className={styles["frame"]}
        allow="clipboard-read *; clipboard-write *; fullscreen *"
        onLoad={({ currentTarget }) => currentTarget.focus()}
      />
    </>
  );
}
