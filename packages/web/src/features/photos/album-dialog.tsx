import { AccessConsent } from "@holdfast/proto/model/v1/model";
import { useNavigate } from "@tanstack/react-router";
import { useRef, useState, type ReactNode } from "react";
import { explainFailure, failureText, needsConsent } from "../../lib/failure.ts";
import { submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { problemOf, queryClient, useMutation } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { showFailure } from "../../ui/failure-toast.ts";
import { FormButtons, Modal } from "../../ui/modal.tsx";
import { closeDialog } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { askConsent } from "../files/ask-consent.ts";
import styles from "../files/dialogs/drive-overlays.module.css";
import { nameProblem, normalizeName } from "../files/model/entry-name.ts";
import { collections } from "../sharing/collection-client.ts";
import { formatItemNames } from "../sharing/model/names.ts";
import { useAlbums, type Album } from "./list-albums.ts";

/** Returns a function that adds photos to the album with a name or to a new one, and reports the result in a toast. */
function useAddToAlbum(ids: readonly number[], albums: readonly Album[]) {
  const navigate = useNavigate();
  return async (name: string, consent: AccessConsent) => {
    const target = { collectionId: BigInt(albums.find((album) => album.name === name)?.id ?? 0), name };
    const { collectionId, addedCount, withheldEntries } = await collections.addToCollection(
      { requestId: randomHex(), ...target, entryIds: ids.map(BigInt), consent },
      { timeoutMs: 0 },
    );
    void queryClient.invalidateQueries({ queryKey: ["albums"] });
    const search: object = { album: Number(collectionId) };
    const onSelect = () => void navigate({ to: "/photos", search });
    const text =
      addedCount === 0
        ? t("The album “{name}” already contains these files", { name })
        : t("Added {count, plural, one {# file} other {# files}} to the album “{name}”", { count: addedCount, name });
    const withheld = withheldEntries.length > 0 && {
      detail: t(
        "Withheld from at least one person or link, because you may not share them or their access was revoked: {names}",
        {
          names: formatItemNames(withheldEntries),
        },
      ),
    };
    showToast(text, { ...withheld, action: { label: t("Open"), onSelect } });
  };
}

/** Adds photos to an existing or a new album. */
export function AlbumDialog({ ids }: { readonly ids: readonly number[] }): ReactNode {
  const { data, error } = useAlbums();
  const own = data?.filter(({ kind }) => kind === "own") ?? [];
  const albums = [...new Set(own.map((album) => album.name))];
  const [typed, setTyped] = useState("");
  const [problem, setProblem] = useState<string>();
  const input = useRef<HTMLInputElement>(null);
  const add = useAddToAlbum(ids, own);
  const { mutate, isPending } = useMutation({
    mutationFn: (name: string) => add(name, AccessConsent.NONE),
    onSuccess: closeDialog,
    onError: (thrown, name) => {
      if (needsConsent(thrown)) askConsent([thrown], (consent) => add(name, consent).catch(showFailure));
      else setProblem(failureText(explainFailure(thrown)));
    },
  });
  const name = normalizeName(typed);
  const submit = submitHandler(() => {
    setProblem(nameProblem(name));
    if (nameProblem(name) === undefined) mutate(name);
  });
  const verb = albums.includes(name) ? t("Add to album") : t("Create album");
  return (
    <Modal
      title={t("Add to album")}
      text={t("The photos stay in their folders, and an album uses no storage.")}
      onClose={closeDialog}
      initialFocus={input}
      footer={
        <FormButtons
          formId="album-form"
          verb={verb}
          isDisabled={isPending || data === undefined}
          onCancel={closeDialog}
        />
      }
    >
      <form id="album-form" onSubmit={submit}>
        <input
          ref={input}
          className={styles.input}
          aria-label={t("Album name")}
          placeholder={t("Album name")}
          aria-invalid={problem !== undefined}
          value={typed}
          onChange={({ target }) => setTyped(target.value)}
        />
        <p role="alert" className={styles.problem}>
          {problem ?? problemOf(error)}
        </p>
        {albums.length > 0 && (
          <div role="group" aria-label={t("Your albums")} className={`${styles.folders} ${styles.albums}`}>
            {albums.map((album) => (
              <button
                key={album}
                type="button"
                className={styles.hit}
                aria-pressed={album === name}
                onClick={() => setTyped(album)}
              >
                {album}
              </button>
            ))}
          </div>
        )}
      </form>
    </Modal>
  );
}
