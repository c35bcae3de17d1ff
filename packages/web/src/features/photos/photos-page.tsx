import { sharedWithMeId, teamFoldersId } from "@holdfast/base";
import { useNavigate } from "@tanstack/react-router";
import { useEffect, type ReactNode } from "react";
import { tryStorage } from "../../lib/browser-storage.ts";
import { t } from "../../lib/i18n.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { Switch } from "../../ui/switch.tsx";
import { isGuest, useSession } from "../auth/session.ts";
import { AlbumPage } from "./album-page.tsx";
import { Albums } from "./albums.tsx";
import { Timeline } from "./timeline.tsx";
import { useParameter } from "./use-date-address.ts";

/** The key under which a tab remembers the `source` and `date` of its latest timeline. */
const storageKey = "holdfast.photos";

/** The page at `/photos`. Its URL has the `source` of a timeline, `view=albums`, or the id of an `album`. */
export function PhotosPage(): ReactNode {
  const navigate = useNavigate();
  const [albumId, source] = [Number(useParameter("album")), useParameter("source")];
  const view = useParameter("view") === "albums" ? "albums" : "photos";
  if (Number.isSafeInteger(albumId)) return <AlbumPage key={albumId} albumId={albumId} />;
  const views = (
    <Switch
      label={t("View")}
      value={view}
      options={[
        { value: "photos", label: t("Timeline") },
        { value: "albums", label: t("Albums") },
      ]}
      onChange={(chosen) => {
        const search: object = chosen === "albums" ? { view: chosen } : {};
        void navigate({ to: "/photos", search });
      }}
    />
  );
  const timeline = source === undefined ? <ReturnToTimeline /> : <FilteredTimeline key={source} source={source} />;
  return (
    <Sheet title={pageTitle(t("Photos"))} lead={<SheetTitle>{t("Photos")}</SheetTitle>} actions={!isGuest() && views}>
      {view === "albums" ? <Albums /> : timeline}
    </Sheet>
  );
}

/** Completes a URL without a `source`, such as the one in the sidebar, so that it leads to the latest timeline. */
function ReturnToTimeline(): ReactNode {
  const navigate = useNavigate();
  useEffect(() => {
    const latest = JSON.parse(tryStorage(() => sessionStorage.getItem(storageKey)) ?? "{}") as object;
    const search = (given: object): object => ({ source: "all", ...latest, ...given });
    void navigate({ to: "/photos", search, replace: true });
  }, [navigate]);
  return null;
}

function FilteredTimeline({ source }: { readonly source: string }): ReactNode {
  const navigate = useNavigate();
  const rootId = useSession((state) => state.signedIn?.rootId);
  const date = useParameter("date");
  useEffect(
    () => tryStorage(() => sessionStorage.setItem(storageKey, JSON.stringify({ source, date }))),
    [source, date],
  );
  if (isGuest()) return <Timeline />;
  const sources = [
    { value: "all", label: t("All photos"), folderId: undefined },
    { value: "own", label: t("My files"), folderId: rootId },
    { value: "shared", label: t("Shared with me"), folderId: sharedWithMeId },
    { value: "teams", label: t("Team folders"), folderId: teamFoldersId },
  ];
  const filter = (
    <select
      aria-label={t("Show photos from")}
      value={source}
      onChange={({ target }) =>
        void navigate({ to: "/photos", search: (before) => ({ ...before, source: target.value }) })
      }
    >
      {sources.map(({ value, label }) => (
        <option key={value} value={value}>
          {label}
        </option>
      ))}
    </select>
  );
  return <Timeline folderId={sources.find(({ value }) => value === source)?.folderId} filter={filter} />;
}
