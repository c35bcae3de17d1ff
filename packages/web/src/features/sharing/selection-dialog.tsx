import { Dialog } from "@base-ui/react/dialog";
import { X } from "lucide-react";
import { useRef, useState, type ReactNode, type RefObject } from "react";
import { submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { demandsOf } from "../../lib/link-words.ts";
import { useMutation } from "../../lib/query.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { closeDialog } from "../../ui/overlay-store.ts";
import overlay from "../../ui/overlay.module.css";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { copyToFolder } from "../files/copy-to-folder.ts";
import { entriesOf } from "../files/drive-store.ts";
import { normalizeName } from "../files/model/entry-name.ts";
import type { DriveEntry } from "../files/model/entry.ts";
import { may } from "../files/permissions.ts";
import { AddForm } from "./add-form.tsx";
import { useLinks } from "./link-client.ts";
import { Problem } from "./link-parts.tsx";
import linkStyles from "./link-section.module.css";
import { LinkSection } from "./link-section.tsx";
import { formatNames } from "./model/names.ts";
import styles from "./share-dialog.module.css";

const namesShownMax = 3;

function namesOf(entries: readonly DriveEntry[]): string {
  return formatNames(
    entries.slice(0, namesShownMax).map(({ name }) => name),
    entries.length,
  );
}

/** Shares several items. People get a share of each item, and a public link opens a new folder with copies of them. */
export function SelectionDialog({ ids }: { readonly ids: readonly number[] }): ReactNode {
  const [{ shared = [], skipped = [] }] = useState(() =>
    Object.groupBy(entriesOf(ids), ({ id }) => (may("link", id) ? "shared" : "skipped")),
  );
  const [first, ...others] = shared;
  const [outcome, setOutcome] = useState("");
  const input = useRef<HTMLInputElement>(null);
  const popup = useRef<HTMLDivElement>(null);
  const linkForm = useRef<HTMLFormElement>(null);
  return (
    <Dialog.Root open onOpenChange={(isOpen) => !isOpen && closeDialog()}>
      <Dialog.Portal>
        <Dialog.Backdrop className={overlay.backdrop ?? ""} />
        <Dialog.Popup
          ref={popup}
          className={`${overlay.dialog} ${styles.dialog}`}
          initialFocus={() => (matchMedia("(hover: none)").matches ? null : input.current) ?? popup.current}
        >
          <div className={styles.head}>
            {first !== undefined && <SmallThumbnail entry={first} className={styles.picture} />}
            <div className={styles.words}>
              <Dialog.Title>
                {t("{count, plural, one {Share # item} other {Share # items}}", { count: shared.length })}
              </Dialog.Title>
              <small>{namesOf(shared)}</small>
            </div>
            <HelpLink page="how-to/share-several-items">{t("Help")}</HelpLink>
            <IconButton label={t("Close")} onClick={closeDialog}>
              <X size={18} />
            </IconButton>
          </div>
          <div className={styles.rights}>
            {skipped.length > 0 && (
              <p className={styles.problem}>
                {t("Not included, because only the owner and managers can share them: {names}", {
                  names: namesOf(skipped),
                })}
              </p>
            )}
            {first !== undefined && (
              <AddForm
                entryIds={[first.id, ...others.map(({ id }) => id)]}
                isForGuests={shared.some(({ id }) => !may("share", id))}
                input={input}
                onPublicLink={() => linkForm.current?.requestSubmit()}
                onShared={setOutcome}
              />
            )}
            <p role="status" className={styles.status}>
              {outcome || t("People get access to each item, and one notification.")}
            </p>
          </div>
          {first !== undefined && <LinkToCopies firstId={first.id} entries={shared} form={linkForm} />}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

interface LinkToCopiesProps {
  readonly firstId: number;
  readonly entries: readonly DriveEntry[];
  readonly form: RefObject<HTMLFormElement | null>;
}

/** Offers to create the folder with the copies. Afterwards, it shows the ordinary link settings of that folder. */
function LinkToCopies({ firstId, entries, form }: LinkToCopiesProps): ReactNode {
  const policy = useLinks(firstId).data?.policy;
  const [name, setName] = useState("");
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: () =>
      copyToFolder(
        entries.map(({ id }) => id),
        { name: normalizeName(name) },
      ),
  });
  const hasStarted = useRef(false);
  const startOnce = (makePublic: (() => void) | null) => {
    if (makePublic === null || hasStarted.current) return;
    hasStarted.current = true;
    makePublic();
  };
  if (data !== undefined)
    return (
      <>
        <p role="status" className={`${styles.rights} ${linkStyles.note}`}>
          {t("The link opens the new folder “{name}” in My files. Its copies use no additional disk space.", {
            name: data.folder.name,
          })}
        </p>
        <LinkSection entry={data.folder} seesAllLinks makePublic={startOnce} />
      </>
    );
  return (
    <section className={linkStyles.section} aria-label={t("Public links")}>
      <form ref={form} className={linkStyles.card} onSubmit={submitHandler(() => isPending || mutate())}>
        <p>{t("Share with a public link")}</p>
        <p className={linkStyles.note}>
          {t(
            "The link opens a new folder in My files with copies of these items. The copies use no additional disk space, but they count towards your storage quota and don’t follow later changes.",
          )}
        </p>
        {policy?.isForbidden === true ? (
          <p className={linkStyles.obstacle}>{demandsOf(policy)}</p>
        ) : (
          <div className={styles.naming}>
            <input
              aria-label={t("Folder name (optional)")}
              placeholder={t("Folder name (optional)")}
              value={name}
              onChange={({ target }) => setName(target.value)}
            />
            <Button type="submit" aria-busy={isPending}>
              {t("Create link")}
            </Button>
          </div>
        )}
        <Problem error={error} />
      </form>
    </section>
  );
}
