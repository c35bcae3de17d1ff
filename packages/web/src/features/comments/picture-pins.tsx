import { Plus } from "lucide-react";
import {
  useEffect,
  useEffectEvent,
  useId,
  useLayoutEffect,
  useRef,
  useState,
  type KeyboardEvent,
  type ReactNode,
  type RefObject,
} from "react";
import { t } from "../../lib/i18n.ts";
import { isWithin } from "../../ui/hooks/use-window-event.ts";
import type { DriveEntry } from "../files/model/entry.ts";
import { useMayAlter } from "../files/permissions.ts";
import { changeDraft, useDraft, type Draft } from "./drafts.ts";
import { focusNewComment } from "./focus.ts";
import styles from "./marks.module.css";
import { describePin, pointPin, type PointPin } from "./model/pins.ts";
import { usePlace, useStage } from "./stage.ts";

/** The distance that an arrow key moves the pin on the screen, without and with Shift. */
const stepPx = 8;
const largeStepPx = 48;
/** If the pointer moves further than this while it is pressed, the user is panning rather than clicking. */
const clickDistanceMaxPx = 6;
const directions: Readonly<Record<string, readonly [x: number, y: number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

interface PicturePinsProps {
  /** The version that is shown. */
  readonly entry: DriveEntry;
  readonly picture: RefObject<HTMLImageElement | null>;
  /** The element that receives the pointer events for zooming and panning. */
  readonly stage: RefObject<HTMLElement | null>;
  /** The centre of the visible part of the image, if it is known. */
  readonly centre: Omit<PointPin, "kind"> | undefined;
  /** Pans an enlarged image so that a point is visible. */
  readonly reveal: (point: PointPin) => void;
}

/**
 * Draws the pins on an image, and lets the user place a new one. The layer has the size of the image and shares its
 * transform, so the pins follow zooming and panning.
 */
export function PicturePins({ entry, picture, stage, centre, reveal }: PicturePinsProps): ReactNode {
  // This layer reports the place, so that the panel does not offer to add a pin before the layer has loaded.
  usePlace(centre && { kind: "point", ...centre }, reveal);
  const marks = useStage((state) => state.marks);
  const canPlace = useMayAlter("comment", entry);
  const draftPin = useDraft(entry.id, "new")?.pin;
  const size = useLayoutSize(picture);
  const setPin = (pin: Draft["pin"]) => canPlace && changeDraft(entry.id, "new", { pin, versionId: entry.versionId });
  useClicks({ picture, stage }, draftPin, setPin);
  return (
    <div className={styles["layer"]} style={size} role="group" aria-label={t("Pins")}>
      {marks?.all.map(
        ({ threadId, pin, number, label, isActive, isForeign }) =>
          pin.kind === "point" && (
            <button
              key={threadId}
              type="button"
              className={styles["pin"]}
              style={positionOf(pin)}
              aria-label={label}
              aria-current={isActive}
              data-tip={label}
              data-foreign={isForeign}
              onFocus={() => reveal(pin)}
              // The image would otherwise capture the pointer in order to pan, and the button would get no click.
              onPointerDown={(event) => event.stopPropagation()}
              onClick={() => marks.onChoose(threadId)}
            >
              {number}
            </button>
          ),
      )}
      {typeof draftPin === "object" && draftPin.kind === "point" && (
        <DraftPin pin={draftPin} picture={picture} reveal={reveal} onChange={setPin} />
      )}
    </div>
  );
}

function positionOf({ x, y }: PointPin) {
  return { left: `${100 * x}%`, top: `${100 * y}%` };
}

/** Returns the size of an image before any transform. */
function useLayoutSize(picture: PicturePinsProps["picture"]) {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([change]) => {
      if (change !== undefined) setSize({ width: change.contentRect.width, height: change.contentRect.height });
    });
    if (picture.current !== null) observer.observe(picture.current);
    return () => observer.disconnect();
  }, [picture]);
  return size;
}

/** Places the pin where the user clicks the image. A double click only zooms, so it puts the previous pin back. */
function useClicks(
  { picture, stage }: Pick<PicturePinsProps, "picture" | "stage">,
  pin: Draft["pin"],
  setPin: (pin: Draft["pin"]) => void,
): void {
  const pressed = useRef({ x: 0, y: 0, isMouse: true });
  const previous = useRef(pin);
  const onClick = useEffectEvent((event: MouseEvent) => {
    const box = picture.current?.getBoundingClientRect();
    const { clientX, clientY } = event;
    const distancePx = Math.hypot(clientX - pressed.current.x, clientY - pressed.current.y);
    if (box === undefined || isWithin(event, "button") || distancePx > clickDistanceMaxPx) return;
    if (event.detail === 2) return setPin(previous.current);
    previous.current = pin;
    if (event.detail !== 1 || clientX < box.left || clientX > box.right || clientY < box.top || clientY > box.bottom)
      return;
    setPin(pointPin((clientX - box.left) / box.width, (clientY - box.top) / box.height));
    // On a touch screen, the on-screen keyboard would cover the image before the user has checked the pin.
    if (pressed.current.isMouse) focusNewComment();
  });
  useEffect(() => {
    const stop = new AbortController();
    const onPress = ({ clientX: x, clientY: y, pointerType }: PointerEvent) =>
      void (pressed.current = { x, y, isMouse: pointerType === "mouse" });
    stage.current?.addEventListener("pointerdown", onPress, { signal: stop.signal });
    stage.current?.addEventListener("click", (event) => onClick(event), { signal: stop.signal });
    return () => stop.abort();
  }, [stage]);
}

interface DraftPinProps extends Pick<PicturePinsProps, "picture" | "reveal"> {
  readonly pin: PointPin;
  readonly onChange: (pin: PointPin | undefined) => void;
}

/** The pin of the comment that is being written. The arrow keys move it. */
function DraftPin({ pin, picture, reveal, onChange }: DraftPinProps): ReactNode {
  const helpId = useId();
  const onKeyDown = (event: KeyboardEvent) => {
    const direction = directions[event.key];
    const box = picture.current?.getBoundingClientRect();
    if (direction !== undefined && box !== undefined) {
      const distancePx = event.shiftKey ? largeStepPx : stepPx;
      const moved = pointPin(
        pin.x + (direction[0] * distancePx) / box.width,
        pin.y + (direction[1] * distancePx) / box.height,
      );
      onChange(moved);
      reveal(moved);
    } else if (["Enter", " ", "Escape", "Delete", "Backspace"].includes(event.key)) {
      focusNewComment();
      if (event.key !== "Enter" && event.key !== " ") onChange(undefined);
    } else return;
    event.preventDefault();
  };
  return (
    // The role tells screen readers to pass the arrow keys on to the page.
    <div
      role="application"
      tabIndex={0}
      className={`${styles["pin"]} ${styles["draft"]}`}
      style={positionOf(pin)}
      aria-label={t("New pin")}
      aria-describedby={helpId}
      data-draft-pin
      onFocus={() => reveal(pin)}
      onKeyDown={onKeyDown}
    >
      <Plus size={16} aria-hidden />
      <span role="status" className="visually-hidden">
        {describePin(pin)}
      </span>
      <span id={helpId} className={styles["help"]} data-side={pin.x > 0.5 ? "left" : "right"}>
        {t("Move the pin with the arrow keys, then press Enter.")}
      </span>
    </div>
  );
}
