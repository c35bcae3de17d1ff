/**
 * Connects the comments panel to the viewer next to it. A viewer reports its current place and goes to the places that
 * the panel requests. The panel provides the pins that the viewer draws.
 */
import { createContext, use, useEffect, useEffectEvent, type RefObject } from "react";
import { createStore, useStore, type StoreApi } from "zustand";
import type { DriveEntry } from "../files/model/entry.ts";
import type { HiddenItem } from "../files/preview/documents/messages.ts";
import type { Pin, PointPin } from "./model/pins.ts";

/** A thread's pin, as a viewer draws it. */
export interface Mark {
  readonly threadId: number;
  readonly pin: Pin;
  readonly number: number;
  /** The name for screen readers and the tooltip. */
  readonly label: string;
  readonly isActive: boolean;
  /** Whether the pin was placed on another version of the file, so that it may not point to the same thing. */
  readonly isForeign: boolean;
}

interface StageState {
  /** The page or time that the viewer shows. */
  readonly place?: Exclude<Pin, PointPin> | undefined;
  /** The centre of the visible part of an image or a PDF, where a new pin starts. */
  readonly centre?: PointPin | undefined;
  /** The comments that Word, Excel or PowerPoint has stored inside the file. */
  readonly documentComments?: readonly HiddenItem[] | undefined;
  /** The element that plays a video or an audio file. */
  readonly player?: HTMLMediaElement | undefined;
  /** The place that the viewer should go to as soon as it is ready. */
  readonly destination?: Pin | undefined;
  /** It is undefined while the panel is closed. */
  readonly marks?: { readonly all: readonly Mark[]; readonly onChoose: (threadId: number) => void } | undefined;
  /** The older version that is shown instead of the current version. */
  readonly olderVersion?: DriveEntry | undefined;
}

/** Creates the state for one viewer and its panel. */
export function createStage(): StoreApi<StageState> {
  return createStore<StageState>(() => ({}));
}

/** The default value serves viewers that have no comments panel, such as the version viewer. */
export const StageContext = createContext(createStage());

/** Returns a part of the stage's state, and renders again when that part changes. */
export function useStage<Part>(select: (state: StageState) => Part): Part {
  return useStore(use(StageContext), select);
}

/** Reports a viewer's place, centre or document comments, which are undefined until the viewer is ready. */
export function useReport<Key extends "place" | "centre" | "documentComments">(key: Key, value: StageState[Key]): void {
  const stage = use(StageContext);
  const report = useEffectEvent(() => stage.setState({ [key]: value }));
  const valueKey = JSON.stringify(value);
  useEffect(() => report(), [valueKey]);
  useEffect(() => () => stage.setState({ [key]: undefined }), [stage, key]);
}

/** Calls `goTo` with the pin of the comment that the user has chosen, as soon as the viewer is ready. */
export function useDestination(isReady: boolean, goTo: (destination: Pin) => void): void {
  const stage = use(StageContext);
  const go = useEffectEvent(goTo);
  const destination = useStage((state) => (isReady ? state.destination : undefined));
  useEffect(() => {
    if (destination === undefined) return;
    stage.setState({ destination: undefined });
    go(destination);
  }, [stage, destination]);
}

/** Reports the time of a video or an audio file, and pauses it at the time of a comment that the user chooses. */
export function usePlayerPlace(media: RefObject<HTMLMediaElement | null>, isPlayable: boolean): void {
  const stage = use(StageContext);
  useEffect(() => {
    const player = media.current;
    if (player === null || !isPlayable) return undefined;
    const report = () => {
      if (player.readyState >= player.HAVE_METADATA)
        stage.setState({ player, place: { kind: "time", timeMs: Math.round(player.currentTime * 1000) } });
    };
    const stop = new AbortController();
    for (const type of ["loadedmetadata", "timeupdate", "seeking"])
      player.addEventListener(type, report, { signal: stop.signal });
    report();
    return () => {
      stop.abort();
      stage.setState({ player: undefined, place: undefined });
    };
  }, [stage, media, isPlayable]);
  const destination = useStage((state) => (state.player === media.current ? state.destination : undefined));
  useEffect(() => {
    if (destination?.kind !== "time" || media.current === null) return;
    stage.setState({ destination: undefined });
    media.current.pause();
    media.current.currentTime = destination.timeMs / 1000;
  }, [stage, media, destination]);
}
