import { kindOf } from "@holdfast/base";
import { Check, Play } from "lucide-react";
import { memo, type ReactNode } from "react";
import { thumbnailUrl } from "../../lib/addresses.ts";
import { formatDate } from "../../lib/format.ts";
import { locale, t } from "../../lib/i18n.ts";
import { useThumbnailState } from "../../ui/thumbnail.tsx";
import { TypeTile } from "../../ui/type-tile.tsx";
import { useLoadedEntry } from "../files/drive-store.ts";
import { formatPlayingTime } from "../files/model/playing-time.ts";
import { isSelected, toggle } from "../files/model/selection.ts";
import { changeSelection, useSelection } from "../files/selection-store.ts";
import type { Photo } from "./loaded-photos.ts";
import styles from "./photos.module.css";
import { headingPx, type Tile } from "./timeline-layout.ts";

const shortDayFormat = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short", year: "numeric" });
const dayFormat = new Intl.DateTimeFormat(locale, {
  weekday: "short",
  day: "numeric",
  month: "short",
  year: "numeric",
});

type PhotoTileProps = Omit<Tile, "day"> & { readonly isSelected: boolean; readonly isTabStop: boolean };

/** A photo, a video or a pair. The grid handles the events of all tiles. */
export const PhotoTile = memo(function PhotoTile({ photo, row, leftPx, widthPx, ...state }: PhotoTileProps) {
  const entry = useLoadedEntry(photo.id, undefined);
  const paired = useLoadedEntry(photo.pairedId, undefined);
  const url = entry && thumbnailUrl(entry);
  const thumbnail = useThumbnailState(url);
  if (entry === undefined) return null;
  return (
    <div
      role="gridcell"
      className={styles.tile}
      style={{ left: leftPx, width: widthPx }}
      tabIndex={state.isTabStop ? 0 : -1}
      aria-selected={state.isSelected}
      data-row={row}
      data-name={entry.name}
    >
      <span className="visually-hidden">{`${entry.name}${paired ? ` + ${paired.name}` : ""}, ${formatDate(photo.shownMs)}`}</span>
      <div className={styles.picture}>
        {thumbnail === "ready" && <img src={url} alt="" draggable={false} />}
        {thumbnail === "none" && (
          <>
            <TypeTile entry={entry} />
            <small aria-hidden>{entry.name}</small>
          </>
        )}
        <span className={styles.badge}>
          {paired && (kindOf(paired) === "video" ? t("LIVE") : t("RAW"))}
          {photo.durationMs !== undefined && formatPlayingTime(photo.durationMs)}
          {kindOf(entry) === "video" && <Play size={10} fill="currentColor" />}
        </span>
      </div>
      <span className={styles.check} data-part="check">
        <Check size={20} strokeWidth={3} />
      </span>
    </div>
  );
});

/** The heading of a day, which selects or deselects the day's loaded photos. */
export function DayHeading({ day, leftPx }: { readonly day: readonly Photo[]; readonly leftPx: number }): ReactNode {
  const isChecked = useSelection(({ selection }) => day.every(({ id }) => isSelected(selection, id)));
  const title = dayFormat.format(day[0]?.shownMs);
  const toggleDay = () =>
    changeSelection((known) =>
      day.reduceRight((next, { id }) => (isSelected(next, id) === isChecked ? toggle(next, id) : next), known),
    );
  return (
    <div role="rowheader" className={styles.day} style={{ left: leftPx, height: headingPx }}>
      <h2>
        {day[0]?.isUndated === true ? t("Modified {day}", { day: shortDayFormat.format(day[0].shownMs) }) : title}
      </h2>
      <button
        type="button"
        className={styles.check}
        tabIndex={-1}
        aria-label={t("Select the photos of {day}", { day: title })}
        aria-pressed={isChecked}
        onClick={toggleDay}
      >
        <Check size={20} strokeWidth={3} />
      </button>
    </div>
  );
}
