import { useNavigate } from "@tanstack/react-router";
import { ArrowLeft, Download, FolderOpen, Pencil, Trash2, UserPlus } from "lucide-react";
import { useMemo, useRef, useState, type ReactNode } from "react";
import { submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { problemOf, queryClient, useMutation } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { Button, IconButton } from "../../ui/button.tsx";
import { showFailure } from "../../ui/failure-toast.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import dialogStyles from "../files/dialogs/drive-overlays.module.css";
import { downloadEntries } from "../files/download.ts";
import { nameProblem, normalizeName } from "../files/model/entry-name.ts";
import { useEntry } from "../files/preview/use-entry.ts";
import { ShareButton } from "../sharing/access-summary.tsx";
import { collections } from "../sharing/collection-client.ts";
import styles from "./albums.module.css";
import { useAlbums, type Album } from "./list-albums.ts";
import { albumActions } from "./photo-actions.ts";
import { Timeline } from "./timeline.tsx";

function useBackToAlbums(): () => void {
  const navigate = useNavigate();
  return () => void navigate({ to: "/photos", search: { view: "albums" } as object });
}

/** Shows the photos of an album. */
export function AlbumPage({ albumId }: { readonly albumId: number }): ReactNode {
  const navigate = useNavigate();
  const back = useBackToAlbums();
  const album = useAlbums().data?.find(({ id }) => id === albumId);
  const { entry } = useEntry(albumId, undefined);
  const name = album?.name ?? entry?.name ?? t("Album");
  const isOwn = album?.kind === "own";
  const photoActions = useMemo(() => (isOwn ? albumActions(albumId) : undefined), [isOwn, albumId]);
  const lead = (
    <div className={styles.lead}>
      <IconButton label={t("Back to the albums")} onClick={back}>
        <ArrowLeft size={20} />
      </IconButton>
      <SheetTitle>{name}</SheetTitle>
    </div>
  );
  const actions =
    album?.kind === "folder" ? (
      <>
        <ShareButton folderId={albumId} />
        <IconButton
          label={t("Open the album’s folder")}
          onClick={() => void navigate({ to: "/f/$folderId", params: { folderId: String(albumId) } })}
        >
          <FolderOpen size={18} />
        </IconButton>
      </>
    ) : (
      <>
        {isOwn && <OwnerButtons album={album} />}
        <IconButton label={t("Download all")} onClick={() => void downloadEntries([albumId])}>
          <Download size={18} />
        </IconButton>
      </>
    );
  return (
    <Sheet title={pageTitle(name)} lead={lead} actions={album && actions}>
      <Timeline folderId={albumId} actions={photoActions} />
    </Sheet>
  );
}

function OwnerButtons({ album }: { readonly album: Album }): ReactNode {
  const back = useBackToAlbums();
  const [isRenaming, setRenaming] = useState(false);
  const remove = async () => {
    await collections.deleteCollection({ requestId: randomHex(), collectionId: BigInt(album.id) }, { timeoutMs: 0 });
    await queryClient.invalidateQueries({ queryKey: ["albums"] });
    back();
  };
  const askToDelete = () =>
    openDialog({
      kind: "confirm",
      title: t("Delete the album “{name}”?", { name: album.name }),
      text: t("The album’s links and shares stop working. Its photos are not deleted."),
      verb: t("Delete album"),
      onConfirm: () => void remove().catch(showFailure),
    });
  return (
    <>
      <Button onClick={() => openDialog({ kind: "collection", collectionId: album.id })}>
        <UserPlus size={16} aria-hidden />
        {t("Share")}
      </Button>
      <IconButton label={t("Rename album")} onClick={() => setRenaming(true)}>
        <Pencil size={18} />
      </IconButton>
      <IconButton label={t("Delete album")} onClick={askToDelete}>
        <Trash2 size={18} />
      </IconButton>
      {isRenaming && <RenameAlbum album={album} onClose={() => setRenaming(false)} />}
    </>
  );
}

function RenameAlbum({ album, onClose }: { readonly album: Album; readonly onClose: () => void }): ReactNode {
  const [typed, setTyped] = useState(album.name);
  const input = useRef<HTMLInputElement>(null);
  const name = normalizeName(typed);
  const { mutate, isPending, error } = useMutation({
    async mutationFn() {
      await collections.renameCollection({ requestId: randomHex(), collectionId: BigInt(album.id), name });
      await queryClient.invalidateQueries({ queryKey: ["albums"] });
    },
    onSuccess: onClose,
  });
  const problem = nameProblem(name);
  return (
    <Modal
      title={t("Rename album")}
      onClose={onClose}
      initialFocus={input}
      footer={<FormButtons formId="album-name" verb={t("Rename")} isDisabled={isPending} onCancel={onClose} />}
    >
      <form id="album-name" onSubmit={submitHandler(() => problem ?? mutate())}>
        <input
          ref={input}
          className={dialogStyles.input}
          aria-label={t("Album name")}
          aria-invalid={problem !== undefined}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <p role="alert" className={dialogStyles.problem}>
          {problem ?? problemOf(error)}
        </p>
      </form>
    </Modal>
  );
}
