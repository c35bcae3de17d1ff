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
import { useZoom } from "./use-zoom.ts";

/**
 * Shows a picture that can be enlarged; its thumbnail until it is loaded. For formats that the browser does not
 * support, the server's large thumbnail is used.
 */
export function PictureView({
  entry,
  isConverted,
}: {
  readonly entry: DriveEntry;
  readonly isConverted: boolean;
}): ReactNode {
  const [isUnknownHere, setUnknownHere] = useState(isConverted);
  const large = thumbnailUrl(entry, "large");
  const largeState = useThumbnailState(isUnknownHere ? large : undefined);
  const [isReady, setReady] = useState(false);
  const { stage, picture, zoom, realScale, zoomBy, toggle, handlers } = useZoom();
  const standIn = useThumbnail(entry);
  if (isUnknownHere && largeState === "none")
    return <NotDecoded entry={entry} otherwise="The picture is in a format that can’t be read here." />;
  const source = !isUnknownHere ? contentUrl(entry, true) : largeState === "ready" ? large : undefined;
  const onUndrawable = () => {
    setReady(false);
    setUnknownHere(true);
  };
  return (
    <div className={styles["view"]}>
      <div ref={stage} className={`${styles["stage"]} ${zoom.scale > 1 ? styles["large"] : ""}`} {...handlers}>
        <div
          className={styles["picture"]}
          style={
            {
              transform: `translate(${zoom.x}px, ${zoom.y}px) scale(${zoom.scale})`,
              "--scale": zoom.scale,
            } as CSSProperties
          }
        >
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
      {isUnknownHere && <Shortfall entry={entry} />}
      <div className={styles["zoom"]} role="group" aria-label="Zoom">
        <IconButton label="Smaller" shortcut="-" onClick={() => zoomBy(1 / 1.5)}>
          <Minus size={18} />
        </IconButton>
        <button type="button" onClick={() => toggle()} title={zoom.scale === 1 ? "Real size" : "Fit the picture"}>
          {zoom.scale === 1 ? "Fits" : `${Math.round((100 * zoom.scale) / realScale)} %`}
        </button>
        <IconButton label="Larger" shortcut="+" onClick={() => zoomBy(1.5)}>
          <Plus size={18} />
        </IconButton>
      </div>
    </div>
  );
}

/** The longer side of the server's large thumbnail. */
const convertedPxMax = 2048;

/** Says what a converted picture lacks of its file. */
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
