import { Minus, Plus } from "lucide-react";
import { useState, type CSSProperties, type ReactNode } from "react";
import { IconButton } from "../../../ui/button.tsx";
import { contentUrl, thumbnailUrl } from "../../../lib/addresses.ts";
import type { DriveEntry } from "../model/entry.ts";
import { useThumbnail, useThumbnailState } from "../../../ui/thumbnail.tsx";
import { TypeTile } from "../../../ui/type-tile.tsx";
import { NotDecoded } from "./not-decoded.tsx";
import styles from "./picture-view.module.css";
import { useTags } from "./use-tags.ts";
import { useZoom, zoomStep } from "./use-zoom.ts";

interface PictureViewProps {
  readonly entry: DriveEntry;
  readonly isConverted: boolean;
}

/**
 * Shows a zoomable image, with its thumbnail as a placeholder while it loads. For formats that the browser does not
 * support, it shows the server's large thumbnail.
 */
export function PictureView({ entry, isConverted }: PictureViewProps): ReactNode {
  const [usesThumbnail, setUsesThumbnail] = useState(isConverted);
  const large = thumbnailUrl(entry, "large");
  const largeState = useThumbnailState(usesThumbnail ? large : undefined);
  const [isReady, setReady] = useState(false);
  const { stage, picture, zoom, realScale, zoomBy, toggle, handlers } = useZoom();
  const standIn = useThumbnail(entry);
  if (usesThumbnail && largeState === "none")
    return <NotDecoded entry={entry} otherwise="The picture is in a format that can’t be read here." />;
  const source = !usesThumbnail ? contentUrl(entry, true) : largeState === "ready" ? large : undefined;
  const transform = `translate(${zoom.x}px, ${zoom.y}px) scale(${zoom.scale})`;
  const onUndrawable = () => {
    setReady(false);
    setUsesThumbnail(true);
  };
  return (
    <div className={styles["view"]}>
      <div ref={stage} className={`${styles["stage"]} ${zoom.scale > 1 ? styles["large"] : ""}`} {...handlers}>
        <div className={styles["picture"]} style={{ transform, "--scale": zoom.scale } as CSSProperties}>
          {!isReady &&
            (standIn === undefined ? (
              <TypeTile entry={entry} className={styles["waiting"]} />
            ) : (
              <img src={standIn} alt="" className={styles["standIn"]} />
            ))}
          {source !== undefined && (
            <img
              key={source}
              ref={picture}
              src={source}
              alt={entry.name}
              draggable={false}
              className={isReady ? styles["ready"] : styles["coming"]}
              // A damaged picture may load and still have nothing to draw.
              onLoad={(event) => event.currentTarget.decode().then(() => setReady(true), onUndrawable)}
              onError={onUndrawable}
            />
          )}
        </div>
      </div>
      {usesThumbnail && <Shortfall entry={entry} />}
      <div className={styles["zoom"]} role="group" aria-label="Zoom">
        <IconButton label="Smaller" shortcut="-" onClick={() => zoomBy(1 / zoomStep)}>
          <Minus size={18} />
        </IconButton>
        <button type="button" onClick={() => toggle()} title={zoom.scale === 1 ? "Real size" : "Fit the picture"}>
          {zoom.scale === 1 ? "Fits" : `${Math.round((100 * zoom.scale) / realScale)} %`}
        </button>
        <IconButton label="Larger" shortcut="+" onClick={() => zoomBy(zoomStep)}>
          <Plus size={18} />
        </IconButton>
      </div>
    </div>
  );
}

/** The longer side of the server's large thumbnail. */
const convertedPxMax = 2048;

/** Warns if the thumbnail shows only the first page of the file, or has a lower resolution. */
function Shortfall({ entry }: { readonly entry: DriveEntry }): ReactNode {
  const { pageCount = 1, widthPx = 0, heightPx = 0 } = useTags(entry);
  const isReduced = Math.max(widthPx, heightPx) > convertedPxMax;
  if (pageCount <= 1 && !isReduced) return null;
  return (
    <p className={styles["shortfall"]} role="status">
      {pageCount > 1 ? `Page 1 of ${pageCount}. Download it to see all.` : "Shown smaller than it is"}
    </p>
  );
}
