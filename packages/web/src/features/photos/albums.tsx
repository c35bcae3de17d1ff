import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { Link } from "@tanstack/react-router";
import { Images } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { thumbnailUrl } from "../../lib/addresses.ts";
import { explainFailure } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
import { nameOf } from "../../lib/profile-words.ts";
import { useQuery, useRefetchOnChange } from "../../lib/query.ts";
import { drive } from "../../lib/rpc.ts";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { useThrottled } from "../../ui/hooks/use-throttled.ts";
import { useThumbnailState } from "../../ui/thumbnail.tsx";
import { useDrive } from "../files/drive-store.ts";
import { ListFailure } from "../files/list/list-states.tsx";
import { entryFromWire } from "../files/model/entry.ts";
import styles from "./albums.module.css";
import { useAlbums, type Album } from "./list-albums.ts";
import { photoClient } from "./photo-client.ts";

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
        <EmptyNote title={t("No albums yet")} text={t("Select photos, and choose “Add to album”.")} />
      </div>
    );
  return (
    <ul className={styles.albums} aria-label={t("Albums")}>
      {albums.map((album) => (
        <li key={album.id}>
          <Link to="/photos" search={{ album: album.id } as object}>
            <Card album={album} />
          </Link>
        </li>
      ))}
    </ul>
  );
}

/** Shows an album's latest photo and its size. They are requested only once the cover has been on the screen. */
function Card({ album }: { readonly album: Album }): ReactNode {
  const cover = useRef<HTMLDivElement>(null);
  const [wasVisible, setWasVisible] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((seen) => seen.some((one) => one.isIntersecting) && setWasVisible(true));
    if (cover.current !== null) observer.observe(cover.current);
    return () => observer.disconnect();
  }, []);
  const totals = useQuery({
    queryKey: ["albums", album.id],
    queryFn: async ({ signal }) => (await drive.getEntry({ entryId: BigInt(album.id) }, { signal })).entry,
    enabled: wasVisible,
  });
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(
    { ...totals, isFetching: totals.isFetching || !wasVisible },
    useThrottled(changeCount, reloadEveryMs),
  );
  const { data: page } = useQuery({
    queryKey: ["albumCover", album.id, Number(totals.data?.treeBytes)],
    queryFn: ({ signal }) => photoClient.listPhotos({ folderId: BigInt(album.id), limit: 1 }, { signal }),
    enabled: totals.data !== undefined,
    refetchInterval: ({ state }) => state.data?.indexState === IndexState.FILLING && reloadEveryMs,
  });
  const entry = page?.photos[0]?.entry;
  const url = entry && thumbnailUrl(entryFromWire(entry));
  const isReady = useThumbnailState(url) === "ready";
  const facts = [
    totals.data && t("{count, plural, one {# file} other {# files}}", { count: Number(totals.data.treeFileCount) }),
    album.kind === "received" && nameOf(album.owner),
    album.kind === "folder" && t("Folder"),
  ];
  return (
    <>
      <div ref={cover} className={styles.cover}>
        {isReady ? <img src={url} alt="" draggable={false} /> : <Images size={40} strokeWidth={1.25} aria-hidden />}
      </div>
      <b>{album.name}</b>
      {facts.filter(Boolean).join(" · ")}
    </>
  );
}
