import { Minus, Plus } from "lucide-react";
import { useRef, useState, type PointerEvent, type ReactNode, type WheelEvent } from "react";
import { IconButton } from "../../../ui/button.tsx";
import { contentUrl, thumbnailUrl } from "../../../lib/addresses.ts";
import type { DriveEntry } from "../model/entry.ts";
import { useThumbnail, useThumbnailState } from "../../../ui/thumbnail.tsx";
import { TypeTile } from "../../../ui/type-tile.tsx";
import { fields, isWithin, useWindowEvent } from "../../../ui/use-window-event.ts";
import { NotDecoded } from "./not-decoded.tsx";
import styles from "./picture-view.module.css";
import { fitted, movedBy, zoomedBy, type Zoom } from "./zoom.ts";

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
  const [zoom, setZoom] = useState<Zoom>(fitted);
  const standIn = useThumbnail(entry);
  const stage = useRef<HTMLDivElement>(null);
  const grab = useRef<{ readonly x: number; readonly y: number } | undefined>(undefined);

  useWindowEvent("keydown", (event) => {
    if (isWithin(event, fields)) return;
    if (event.key === "+" || event.key === "=") setZoom((known) => zoomedBy(known, 1.5));
    if (event.key === "-") setZoom((known) => zoomedBy(known, 1 / 1.5));
    if (event.key === "0") setZoom(fitted);
  });

  if (isUnknownHere && largeState === "none")
    return <NotDecoded entry={entry} otherwise="The picture is in a format that can’t be read here." />;
  const source = !isUnknownHere ? contentUrl(entry, true) : largeState === "ready" ? large : undefined;
  const onUndrawable = () => {
    setReady(false);
    setUnknownHere(true);
  };
  const onWheel = (event: WheelEvent) => {
    const box = stage.current?.getBoundingClientRect();
    if (box === undefined) return;
    const at = { x: event.clientX - box.left - box.width / 2, y: event.clientY - box.top - box.height / 2 };
    setZoom((known) => zoomedBy(known, event.deltaY < 0 ? 1.2 : 1 / 1.2, at));
  };
  const onPointerMove = (event: PointerEvent) => {
    const { current } = grab;
    if (current === undefined) return;
    grab.current = { x: event.clientX, y: event.clientY };
    setZoom((known) => movedBy(known, event.clientX - current.x, event.clientY - current.y));
  };
  const onPointerDown = (event: PointerEvent) => {
    if (zoom.scale === 1) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    grab.current = { x: event.clientX, y: event.clientY };
  };
  return (
    <div className={styles["view"]}>
      <div
        ref={stage}
        className={`${styles["stage"]} ${zoom.scale > 1 ? styles["large"] : ""}`}
        onWheel={onWheel}
        onPointerDown={onPointerDown}
        onPointerMove={onPointerMove}
        onPointerUp={() => (grab.current = undefined)}
        onDoubleClick={() => setZoom((known) => (known.scale === 1 ? zoomedBy(known, 2.5) : fitted))}
      >
        <div
          className={styles["picture"]}
          style={{ transform: `translate(${zoom.x}px, ${zoom.y}px) scale(${zoom.scale})` }}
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
              src={source}
              alt={entry.name}
              draggable={false}
              className={isReady ? "" : styles["coming"]}
              // A damaged picture may load and still have nothing to draw.
              onLoad={(event) => event.currentTarget.decode().then(() => setReady(true), onUndrawable)}
              onError={onUndrawable}
            />
          )}
        </div>
      </div>
      <div className={styles["zoom"]} role="group" aria-label="Zoom">
        <IconButton label="Smaller" shortcut="-" onClick={() => setZoom((known) => zoomedBy(known, 1 / 1.5))}>
          <Minus size={18} />
        </IconButton>
        <button type="button" onClick={() => setZoom(fitted)} title="Fit the picture">
          {zoom.scale === 1 ? "Fits" : `× ${zoom.scale.toFixed(1)}`}
        </button>
        <IconButton label="Larger" shortcut="+" onClick={() => setZoom((known) => zoomedBy(known, 1.5))}>
          <Plus size={18} />
        </IconButton>
      </div>
    </div>
  );
}
