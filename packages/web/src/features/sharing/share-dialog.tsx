import { Dialog } from "@base-ui/react/dialog";
import { isHoldfastError, listFewWords, must, roles } from "@holdfast/base";
import type { Profile, Role } from "@holdfast/proto/model/v1/model";
import { X } from "lucide-react";
import { useRef, useState, type FormEvent, type ReactNode, type RefObject } from "react";
import { formatItems } from "../../lib/format.ts";
import { formatRole, nameOf } from "../../lib/profile-words.ts";
import { problemOf, useMutation, useQuery } from "../../lib/query.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { shares } from "../../lib/share-client.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { closeDialog } from "../../ui/overlay-store.ts";
import overlay from "../../ui/overlay.module.css";
import { SmallThumbnail } from "../../ui/thumbnail.tsx";
import { entriesOf } from "../files/drive-store.ts";
import { entryFromWire, formatSize, type DriveEntry } from "../files/model/entry.ts";
import { AccessList } from "./access-list.tsx";
import { AccessReview } from "./access-review.tsx";
import { GranteeField, withGrantees, type Chosen, type Grantee } from "./grantee-field.tsx";
import { CarriedLinks, LinkSection } from "./link-section.tsx";
import { noRole, type Access } from "./model/access.ts";
import { RoleMenu } from "./role-menu.tsx";
import styles from "./share-dialog.module.css";
import { Ownership } from "./team-folders.tsx";
import { reloadAccess, useAccess } from "./use-access.ts";

/** The maximum number of grantees in one request. */
const granteesAtOnceMax = 100;

/** Who has access to a file or folder. Its owner and its managers change that here; others only read it. */
export function ShareDialog({ entryId }: { readonly entryId: number }): ReactNode {
  const entry = useEntry(entryId);
  const { data, error } = useAccess(entryId);
  // After this error, the previous response is no longer true.
  const isGone = isHoldfastError(error, "notFound");
  const access = isGone ? undefined : data;
  const input = useRef<HTMLInputElement>(null);
  const popup = useRef<HTMLDivElement>(null);
  const mayShare = !isGone && (access?.role ?? entry?.role ?? roles.owner) >= roles.manager;
  const { change, outcome, showOutcome, formerManager } = useShareChange(entryId);
  return (
    <Dialog.Root open onOpenChange={(isOpen) => !isOpen && closeDialog()}>
      <Dialog.Portal>
        <Dialog.Backdrop className={overlay["backdrop"] ?? ""} />
        <Dialog.Popup
          ref={popup}
          className={`${overlay["dialog"]} ${styles["dialog"]}`}
          // A phone's keyboard would cover the list.
          initialFocus={() => (matchMedia("(hover: none)").matches ? null : input.current) ?? popup.current}
        >
          <Head entry={entry} verb={mayShare ? "Share" : "Access to"} />
          <div className={styles["body"]} aria-busy={data === undefined && error === null}>
            {mayShare && <AddForm entryId={entryId} input={input} onShared={showOutcome} />}
            {outcome}
            {mayShare && <AccessReview entryId={entryId} formerManager={formerManager} />}
            {error !== null && (
              <p role="alert" className={styles["problem"]}>
                {isGone ? "You no longer have access to it, or it was deleted." : problemOf(error)}
              </p>
            )}
            {access !== undefined && <AccessList access={access} onChange={mayShare ? change : undefined} />}
            {access !== undefined && mayShare && (
              <p className={styles["status"]}>
                Editors and managers can see the version history. Viewers see only the current version.
              </p>
            )}
            {access !== undefined && !mayShare && (
              <p className={styles["status"]}>Only its owner and its managers can share it.</p>
            )}
          </div>
          {mayShare && entry !== undefined && <LinkSection entry={entry} />}
          {!mayShare && access?.hasCarriedLinks === true && <CarriedLinks entryId={entryId} popup={popup} />}
          {access !== undefined && <Ownership entryId={entryId} isInFolder={(entry?.parentId ?? 0) !== 0} />}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/** Returns the entry from the store, or loads it if it is missing, as the parent folder of a search result can be. */
function useEntry(entryId: number): DriveEntry | undefined {
  const [known] = useState(() => entriesOf([entryId])[0]);
  const { data } = useQuery({
    queryKey: ["entry to share", entryId],
    queryFn: async () =>
      entryFromWire(must((await drive.getEntry({ entryId: BigInt(entryId) })).entry, "it was found")),
    enabled: known === undefined,
  });
  return known ?? data;
}

function Head({ entry, verb }: { readonly entry: DriveEntry | undefined; readonly verb: string }): ReactNode {
  const fileCount = entry?.below?.fileCount ?? 0;
  return (
    <div className={styles["head"]}>
      {entry !== undefined && <SmallThumbnail entry={entry} className={styles["picture"]} />}
      <div className={styles["words"]}>
        <Dialog.Title>{entry === undefined ? verb : `${verb} “${entry.name}”`}</Dialog.Title>
        <small>
          {fileCount > 0 && `${formatItems(fileCount, "file")} · `}
          {entry && formatSize(entry)}
        </small>
      </div>
      <IconButton label="Close" onClick={closeDialog}>
        <X size={18} />
      </IconButton>
    </div>
  );
}

/**
 * Gives grantees a role, in batches. If a grantee is unknown, its batch fails, and only the earlier batches take
 * effect.
 */
async function setShares(entryId: number, grantees: readonly Grantee[], role: Role): Promise<void> {
  for (let first = 0; first < grantees.length; first += granteesAtOnceMax) {
    const some = grantees.slice(first, first + granteesAtOnceMax);
    await shares.setShares({
      requestId: randomHex(),
      entryId: BigInt(entryId),
      granteeIds: some.flatMap((one) => (typeof one === "string" ? [] : one.id)),
      granteeNames: some.filter((one) => typeof one === "string"),
      role,
    });
  }
}

interface AddFormProps {
  readonly entryId: number;
  readonly input: RefObject<HTMLInputElement | null>;
  readonly onShared: (message: string) => void;
}

function AddForm({ entryId, input, onShared }: AddFormProps): ReactNode {
  const [chosen, setChosen] = useState<Chosen>({ grantees: [], text: "" });
  const [role, setRole] = useState<Role>(roles.viewer);
  const { mutate, isPending, error, reset } = useMutation({
    mutationFn: (grantees: readonly Grantee[]) => setShares(entryId, grantees, role),
    onSuccess: (_answer, grantees) => {
      setChosen((now) => ({ ...now, grantees: now.grantees.filter((one) => !grantees.includes(one)) }));
      const names = grantees.map((one) => (typeof one === "string" ? one : nameOf(one)));
      onShared(`Shared with ${listFewWords(names)}.`);
    },
    onSettled: () => void reloadAccess(),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const all = withGrantees(chosen);
    setChosen(all);
    input.current?.focus();
    if (all.grantees.length > 0 && !isPending) mutate(all.grantees);
  };
  const edit = (edited: Chosen) => {
    setChosen(edited);
    if (error !== null) reset();
  };
  // The standard advice for `notFound` is about files, so only the server's message about the grantee is shown.
  const problem = isHoldfastError(error, "notFound") ? error.message : problemOf(error);
  return (
    <form onSubmit={submit}>
      <GranteeField chosen={chosen} onChange={edit} problem={problem} input={input}>
        <div className={styles["giving"]}>
          <RoleMenu label="Their role" role={role} onChange={setRole} />
          <Button look="primary" type="submit" aria-busy={isPending}>
            Share
          </Button>
        </div>
      </GranteeField>
      <p role="alert" className={styles["problem"]}>
        {problem}
      </p>
    </form>
  );
}

/**
 * Changes or removes a share. `outcome` is the status line for the last change, with a focused Undo button after a
 * removal.
 */
function useShareChange(entryId: number) {
  const [lastChange, setLastChange] = useState<{ readonly text: string; readonly ended?: Access }>({ text: "" });
  const [formerManager, setFormerManager] = useState<Profile>();
  const line = useRef<HTMLDivElement>(null);
  const { mutate, error, reset } = useMutation({
    mutationFn: async ({ one: { grantee }, role }: { one: Access; role: Role }) => {
      if (role !== noRole) await setShares(entryId, [grantee], role);
      else await shares.removeShare({ requestId: randomHex(), entryId: BigInt(entryId), granteeId: grantee.id });
    },
    onSuccess: (_answer, { one, role }) => {
      const name = nameOf(one.grantee);
      if (role === roles.manager) setFormerManager((known) => (known?.id === one.grantee.id ? undefined : known));
      else if (one.ownRole === roles.manager) setFormerManager(one.grantee);
      setLastChange(
        role === noRole
          ? { text: `The share with ${name} has ended.`, ended: one }
          : { text: `${name} ${formatRole(role)} now.` },
      );
    },
    onSettled: () => void reloadAccess(),
  });
  const undo = (one: Access) => {
    line.current?.focus();
    mutate({ one, role: one.ownRole });
  };
  const { text, ended } = lastChange;
  const outcome = (
    <div ref={line} tabIndex={-1} className={error === null ? styles["status"] : styles["problem"]}>
      <span role="status">{problemOf(error) || text}</span>
      {ended !== undefined && error === null && (
        <button key={ended.grantee.id} type="button" autoFocus onClick={() => undo(ended)}>
          Undo
        </button>
      )}
    </div>
  );
  const showOutcome = (message: string) => {
    reset();
    setLastChange({ text: message });
  };
  return { outcome, showOutcome, formerManager, change: (one: Access, role: Role) => mutate({ one, role }) };
}
