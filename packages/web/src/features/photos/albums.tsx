import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { Link, useNavigate } from "@tanstack/react-router";
import { ArrowLeft, FolderOpen, Images } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { thumbnailUrl } from "../../lib/addresses.ts";
import { explainFailure } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { pageTitle } from "../../ui/brand.tsx";
import { IconButton } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { useThrottled } from "../../ui/hooks/use-throttled.ts";
import { Sheet, SheetTitle } from "../../ui/sheet.tsx";
import { useThumbnailState } from "../../ui/thumbnail.tsx";
import { useDrive } from "../files/drive-store.ts";
import { ListFailure } from "../files/list/list-states.tsx";
import { entryFromWire, type DriveEntry } from "../files/model/entry.ts";
import { useEntry } from "../files/preview/use-entry.ts";
import { ShareButton } from "../sharing/access-summary.tsx";
import styles from "./albums.module.css";
import { useAlbums } from "./list-albums.ts";
import { photoClient } from "./photo-client.ts";
import { Timeline } from "./timeline.tsx";

const reloadEveryMs = 1500;

/** Shows the user's albums by name. */
export function Albums(): ReactNode {
  const query = useAlbums();
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(query, useThrottled(changeCount, reloadEveryMs));
  const { data: albums, error, refetch } = query;
  if (albums === undefined) return error && <ListFailure failure={explainFailure(error)} onRetry={refetch} />;
  if (albums.length === 0)
    return (
      <div className={styles.empty}>
        <EmptyNote
          title={t("No albums yet")}
          text={t("Select photos, and choose “Add to album”. Each album is a folder inside “Albums” in My files.")}
        />
      </div>
    );
  return (
    <ul className={styles.albums} aria-label={t("Albums")}>
      {albums.map((album) => (
        <li key={album.id}>
          <Link to="/photos" search={{ album: album.id } as object}>
            <Cover album={album} />
            <b>{album.name}</b>
            {t("{count, plural, one {# file} other {# files}}", { count: album.below?.fileCount ?? album.childCount })}
          </Link>
        </li>
      ))}
    </ul>
  );
}

/** Shows the latest photo of an album. It is requested only once the cover has been on the screen. */
function Cover({ album }: { readonly album: DriveEntry }): ReactNode {
  const cover = useRef<HTMLDivElement>(null);
  const [wasVisible, setWasVisible] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((seen) => seen.some((one) => one.isIntersecting) && setWasVisible(true));
    if (cover.current !== null) observer.observe(cover.current);
    return () => observer.disconnect();
  }, []);
  const { data: page } = useQuery({
    queryKey: ["albumCover", album.id, album.sizeBytes],
    queryFn: ({ signal }) => photoClient.listPhotos({ folderId: BigInt(album.id), limit: 1 }, { signal }),
    enabled: wasVisible,
    refetchInterval: ({ state }) => state.data?.indexState === IndexState.FILLING && reloadEveryMs,
  });
  const entry = page?.photos[0]?.entry;
  const url = entry && thumbnailUrl(entryFromWire(entry));
  const isReady = useThumbnailState(url) === "ready";
  return (
    <div ref={cover} className={styles.cover}>
      {isReady ? <img src={url} alt="" draggable={false} /> : <Images size={40} strokeWidth={1.25} aria-hidden />}
    </div>
  );
}

/** Shows the photos of an album. */
export function AlbumPage({ folderId }: { readonly folderId: number }): ReactNode {
  const navigate = useNavigate();
  const name = useEntry(folderId, undefined).entry?.name ?? t("Album");
  const lead = (
    <div className={styles.lead}>
      <IconButton
        label={t("Back to the albums")}
        onClick={() => void navigate({ to: "/photos", search: { view: "albums" } as object })}
      >
        <ArrowLeft size={20} />
      </IconButton>
      <SheetTitle>{name}</SheetTitle>
    </div>
  );
  const actions = (
    <>
      <ShareButton folderId={folderId} />
      <IconButton
        label={t("Open the album’s folder")}
        onClick={() => void navigate({ to: "/f/$folderId", params: { folderId: String(folderId) } })}
      >
        <FolderOpen size={18} />
      </IconButton>
    </>
  );
  return (
    <Sheet title={pageTitle(name)} lead={lead} actions={actions}>
      <Timeline folderId={folderId} />
    </Sheet>
  );
}
