import { FolderPlus } from "lucide-react";
import { useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { submitHandler } from "../../../lib/form-text.ts";
import { formatFolderPath, formatItems } from "../../../lib/format.ts";
import { problemOf, useMutation, useQuery } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { useThrottled } from "../../../ui/use-throttled.ts";
import { isComposing } from "../../../ui/use-window-event.ts";
import { copyEntries } from "../copy-entries.ts";
import { folderName } from "../drag.ts";
import styles from "./drive-overlays.module.css";
import { entriesOf, storeEntries } from "../drive-store.ts";
import { FolderTree } from "../folder-tree.tsx";
import { loadPage } from "../load-folder.ts";
import { nameProblem } from "../model/entry-name.ts";
import { entryFromWire } from "../model/entry.ts";
import { moveEntries } from "../move-entries.ts";
import { createFolder } from "../operations.ts";
import { may } from "../permissions.ts";

const typingMs = 100;

interface MoveDialogProps {
  readonly ids: readonly number[];
  /**
   * The folder that the entries are moved from, or 0 if they are in several. If it is absent, they are copied instead.
   */
  readonly fromId?: number;
  readonly rootId: number;
}

/** Moves or copies entries without dragging. The target is chosen in the tree, found by its name, or made on the spot. */
export function MoveDialog({ ids, fromId, rootId }: MoveDialogProps): ReactNode {
  const [targetId, setTargetId] = useState(fromId ?? rootId);
  const verb = fromId === undefined ? "Copy" : "Move";
  const [typed, setTyped] = useState("");
  const field = useRef<HTMLInputElement>(null);
  const folders = useRef<HTMLDivElement>(null);
  const moveButton = useRef<HTMLButtonElement>(null);
  const what = ids.length === 1 ? `“${entriesOf(ids)[0]?.name ?? ""}”` : formatItems(ids.length, "item");
  const move = () => {
    closeDialog();
    void (fromId === undefined ? copyEntries : moveEntries)(ids, targetId);
  };
  /** Chooses a folder, and focuses the main button so that Enter confirms. */
  const settleOn = (id: number) => {
    setTargetId(id);
    // Loading the folder also loads its ancestors, which the tree needs to expand to it.
    void loadPage(id, 0);
    requestAnimationFrame(() => moveButton.current?.focus());
  };
  const onFieldKey = (event: KeyboardEvent) => {
    if (isComposing(event)) return;
    const first = folders.current?.querySelector<HTMLElement>("button, [tabindex='0']");
    if (event.key === "ArrowDown") first?.focus();
    if (event.key === "Enter" && typed.trim() !== "") first?.click();
  };
  return (
    <Modal
      title={`${verb} ${what}`}
      onClose={closeDialog}
      // A phone's keyboard would cover the tree.
      initialFocus={matchMedia("(hover: none)").matches ? folders : field}
      footer={
        <>
          <Button onClick={closeDialog}>Cancel</Button>
          <Button ref={moveButton} look="primary" disabled={targetId === fromId} onClick={move}>
            {targetId === fromId ? "Choose a folder" : `${verb} to ${folderName(targetId)}`}
          </Button>
        </>
      }
    >
      <input
        ref={field}
        type="search"
        className={styles["input"]}
        aria-label="Search folders"
        placeholder="Search folders"
        maxLength={255}
        spellCheck={false}
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
        onKeyDown={onFieldKey}
      />
      <div ref={folders} className={styles["folders"]} tabIndex={-1}>
        {typed.trim() === "" ? (
          <FolderTree rootId={rootId} currentId={targetId || undefined} onChoose={setTargetId} disabledIds={ids} />
        ) : (
          <FoundFolders typed={typed.trim()} targetId={targetId} movedIds={ids} onChoose={settleOn} />
        )}
      </div>
      <AddFolder
        parentId={targetId || rootId}
        onMade={(id) => {
          setTyped("");
          settleOn(id);
        }}
      />
    </Modal>
  );
}

interface FoundFoldersProps {
  readonly typed: string;
  readonly targetId: number;
  readonly movedIds: readonly number[];
  readonly onChoose: (id: number) => void;
}

function FoundFolders({ typed, targetId, movedIds, onChoose }: FoundFoldersProps): ReactNode {
  const text = useThrottled(typed, typingMs);
  const { data, error } = useQuery({
    queryKey: ["folders named", text],
    queryFn: async ({ signal }) => {
      const page = await drive.search({ text, filter: { kinds: ["folder"] } }, { signal });
      const hits = page.entries
        .flatMap(({ entry, folderPath }) => (entry === undefined ? [] : { ...entryFromWire(entry), folderPath }))
        .filter(({ id }) => !movedIds.includes(id));
      storeEntries(hits);
      return { hits: hits.filter(({ id }) => may("add", id)), hasMore: page.cursor !== 0n };
    },
    placeholderData: (previous) => previous,
  });
  const note =
    data?.hasMore === true
      ? "There are more. Type more of the name."
      : data?.hits.length === 0 && "No folder has such a name.";
  return (
    <>
      {data?.hits.map(({ id, name, folderPath }) => (
        <button
          key={id}
          type="button"
          className={styles["hit"]}
          aria-pressed={id === targetId}
          onClick={() => onChoose(id)}
        >
          {name}
          <small>{formatFolderPath(folderPath)}</small>
        </button>
      ))}
      <p role="status">{problemOf(error) || note}</p>
    </>
  );
}

interface AddFolderProps {
  readonly parentId: number;
  readonly onMade: (id: number) => void;
}

/** A button that turns into the field for a new folder's name. */
function AddFolder({ parentId, onMade }: AddFolderProps): ReactNode {
  const [name, setName] = useState<string>();
  const [problem, setProblem] = useState("");
  const { mutate, isPending } = useMutation({
    mutationFn: (chosen: string) => createFolder(parentId, chosen),
    onSuccess: (id) => {
      setName(undefined);
      onMade(id);
    },
    onError: (thrown) => setProblem(problemOf(thrown)),
  });
  if (name === undefined)
    return (
      <div className={styles["adding"]}>
        <Button look="quiet" onClick={() => setName("")}>
          <FolderPlus size={18} strokeWidth={1.75} aria-hidden />
          New folder
        </Button>
      </div>
    );
  const submit = submitHandler(() => {
    setProblem(nameProblem(name));
    if (nameProblem(name) === "") mutate(name.trim().normalize("NFC"));
  });
  const label = `New folder in ${folderName(parentId)}`;
  return (
    <form onSubmit={submit}>
      <div className={styles["adding"]}>
        <input
          autoFocus
          className={styles["input"]}
          aria-label={label}
          aria-invalid={problem !== ""}
          placeholder={label}
          spellCheck={false}
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
        <Button type="submit" disabled={isPending}>
          Create
        </Button>
      </div>
      {problem !== "" && (
        <p role="alert" className={styles["problem"]}>
          {problem}
        </p>
      )}
    </form>
  );
}
