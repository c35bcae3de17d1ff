import { useNavigate } from "@tanstack/react-router";
import { Info, LayoutGrid, List } from "lucide-react";
import { lazy, Suspense, useEffect, useState, type ReactNode } from "react";
import { after } from "../../lib/time.ts";
import { IconButton } from "../../ui/button.tsx";
import { Sheet } from "../../ui/sheet.tsx";
import { Switch } from "../../ui/switch.tsx";
import { ActionRow } from "./action-row.tsx";
import { Breadcrumbs } from "./breadcrumbs.tsx";
import { usePasteKey } from "./clipboard.ts";
import styles from "./drive-page.module.css";
import { folderName } from "./drag.ts";
import { useDrive } from "./drive-store.ts";
import { FileGrid } from "./file-grid.tsx";
import { FolderFailure, FolderSkeleton } from "./folder-states.tsx";
import { ensureRows } from "./load-folder.ts";
import { usePreviewAddress } from "./use-preview-address.ts";
import { enterFolder, toggleDetails, useSelection } from "./selection-store.ts";
import { changeView, useFolderView } from "./view-store.ts";

const DetailsPanel = lazy(() => import("./details-panel.tsx").then((module) => ({ default: module.DetailsPanel })));
const Preview = lazy(() => import("./preview/preview.tsx").then((module) => ({ default: module.Preview })));
const patienceMs = 150;

/** `/` and `/f/:folderId`. */
export function DrivePage({
  folderId: wantedId,
  rootId,
}: {
  readonly folderId: number;
  readonly rootId: number;
}): ReactNode {
  const folderId = useShownFolder(wantedId);
  usePasteKey(wantedId);
  const navigate = useNavigate();
  const isKnown = useDrive((state) => state.folders.get(folderId)?.totalCount !== undefined);
  const failure = useDrive((state) => state.failures.get(folderId));
  const name = useDrive(
    (state) => (state.entries.get(folderId)?.name ?? "") || (folderId === rootId ? "My files" : "Folder"),
  );
  const isDetailsOpen = useSelection((state) => state.isDetailsOpen);

  const openFolder = (id: number) =>
    void (id === rootId ? navigate({ to: "/" }) : navigate({ to: "/f/$folderId", params: { folderId: String(id) } }));
  const open = (id: number) => {
    if (useDrive.getState().entries.get(id)?.kind === "folder") openFolder(id);
    else openPreview(id);
  };
  const { previewId, openPreview, closePreview } = usePreviewAddress();
  const goUp = () => {
    const parentId = useDrive.getState().ancestors.get(folderId)?.at(-1);
    if (parentId !== undefined) openFolder(parentId);
  };

  return (
    <Sheet
      title={`${name} · Drive`}
      lead={<Breadcrumbs folderId={folderId} rootId={rootId} />}
      actions={<ViewButtons folderId={folderId} />}
    >
      <ActionRow folderId={folderId} />
      <div className={styles["content"]}>
        <div className={styles["list"]}>
          {isKnown ? (
            <FileGrid key={folderId} folderId={folderId} folderName={folderName(folderId)} onOpen={open} onUp={goUp} />
          ) : failure !== undefined ? (
            <FolderFailure folderId={folderId} failure={failure} />
          ) : (
            <PatientSkeleton />
          )}
        </div>
        <Suspense fallback={null}>{isDetailsOpen && <DetailsPanel folderId={folderId} />}</Suspense>
        <Suspense fallback={null}>
          {previewId !== undefined && (
            <Preview folderId={folderId} openId={previewId} onOpen={openPreview} onClose={closePreview} />
          )}
        </Suspense>
      </div>
    </Sheet>
  );
}

function ViewButtons({ folderId }: { readonly folderId: number }): ReactNode {
  const { layout } = useFolderView(folderId);
  const isDetailsOpen = useSelection((state) => state.isDetailsOpen);
  return (
    <>
      <Switch
        label="View"
        value={layout}
        options={[
          { value: "list", label: "List", icon: List },
          { value: "grid", label: "Grid", icon: LayoutGrid },
        ]}
        onChange={(chosen) => changeView(folderId, { layout: chosen })}
      />
      <IconButton
        label={isDetailsOpen ? "Hide details" : "Show details"}
        shortcut="Alt+Enter"
        aria-pressed={isDetailsOpen}
        onClick={toggleDetails}
      >
        <Info size={18} />
      </IconButton>
    </>
  );
}

/** Keeps showing the previous folder until the new one is loaded. */
function useShownFolder(wantedId: number): number {
  const [shownId, setShownId] = useState(wantedId);
  const isReady = useDrive(
    (state) => state.folders.get(wantedId)?.totalCount !== undefined || state.failures.has(wantedId),
  );
  useEffect(() => ensureRows(wantedId, 0, 60), [wantedId]);
  useEffect(() => {
    if (shownId === wantedId) return undefined;
    if (isReady) return setShownId(wantedId);
    return after(patienceMs, () => setShownId(wantedId));
  }, [isReady, shownId, wantedId]);
  useEffect(() => enterFolder(shownId), [shownId]);
  return isReady ? wantedId : shownId;
}

function PatientSkeleton(): ReactNode {
  const [isShown, setShown] = useState(false);
  useEffect(() => after(patienceMs, () => setShown(true)), []);
  return isShown ? <FolderSkeleton /> : null;
}
