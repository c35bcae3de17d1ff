import { ChevronDown } from "lucide-react";
import { useState, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { useMutation, useQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { showFailure } from "../../../ui/failure-toast.ts";
import { HelpLink } from "../../../ui/help-link.tsx";
import { useSession } from "../../auth/session.ts";
import { AppDataExplanation, setAppData } from "../../devices/app-data.tsx";
import { devices } from "../../devices/device-client.ts";
import { findNoMediaFiles, hideFromPhotos, showInPhotos } from "../../photos/hidden-folders.ts";
import { useDrive } from "../drive-store.ts";
import { useMay } from "../permissions.ts";
import styles from "./details-panel.module.css";

/** Lets the owner of a folder choose what happens to the files that apps store, overwrite and delete in it. */
export function FolderSettings({ folderId }: { readonly folderId: number }): ReactNode {
  const isOwnRoot = useSession((state) => state.signedIn?.rootId === folderId);
  if (isOwnRoot) return null;
  return (
    <Setting title={t("Application data")}>
      <AppData entryId={BigInt(folderId)} />
    </Setting>
  );
}

/** Shows whether a folder is hidden from Photos, and lets its editors change that. */
export function PhotosSetting({ folderId }: { readonly folderId: number }): ReactNode {
  return (
    <Setting title={t("Photos")}>
      <HideFromPhotos folderId={folderId} />
    </Setting>
  );
}

function HideFromPhotos({ folderId }: { readonly folderId: number }): ReactNode {
  const mayChange = useMay("add", folderId);
  const query = useQuery({ queryKey: ["nomedia", folderId], queryFn: () => findNoMediaFiles(folderId) });
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(query, changeCount);
  const change = useMutation({
    mutationFn: async (isOn: boolean) => {
      await (isOn ? hideFromPhotos(folderId) : showInPhotos(folderId));
      await query.refetch();
    },
  });
  if (query.data === undefined) return <p>{query.isError ? t("This setting could not be loaded.") : "…"}</p>;
  const { ownId, isInherited } = query.data;
  return (
    <>
      <label>
        <input
          type="checkbox"
          checked={change.isPending ? change.variables : ownId !== undefined || isInherited}
          disabled={!mayChange || (isInherited && ownId === undefined)}
          onChange={(event) => change.mutate(event.target.checked)}
        />
        {t("Hide from Photos")}
      </label>
      {isInherited && <p>{t("This setting is turned on for a folder above this one.")}</p>}
      <p>{t("This applies to all subfolders and to everyone with access. It adds a file named .nomedia.")}</p>
    </>
  );
}

function Setting({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className={styles.setting} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary className={styles.summary}>
        {title}
        <ChevronDown size={14} aria-hidden />
      </summary>
      {isOpen && children}
    </details>
  );
}

function AppData({ entryId }: { readonly entryId: bigint }): ReactNode {
  const { data, isError, refetch } = useQuery({
    queryKey: ["app-data", String(entryId)],
    queryFn: ({ signal }) => devices.getAppData({ entryId }, { signal }),
    staleTime: 0,
  });
  const change = useMutation({
    mutationFn: async (isOn: boolean) => {
      await setAppData(entryId, isOn);
      await refetch();
    },
    onError: showFailure,
  });
  if (data === undefined) return <p>{isError ? t("This setting could not be loaded.") : "…"}</p>;
  return (
    <>
      <label>
        <input
          type="checkbox"
          checked={change.isPending ? change.variables : data.isOn || data.isInherited}
          disabled={data.isInherited && !data.isOn}
          onChange={(event) => change.mutate(event.target.checked)}
        />
        {t("Mark this folder as application data")}
      </label>
      {data.isInherited && <p>{t("This setting is turned on for a folder above this one.")}</p>}
      <p>
        <AppDataExplanation /> <HelpLink page="how-to/store-application-data">{t("Learn more")}</HelpLink>
      </p>
    </>
  );
}
