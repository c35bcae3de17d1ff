import { useEffect, useEffectEvent, useLayoutEffect, useRef, useState, type RefObject } from "react";
import { useTheme } from "../../../../ui/theme.ts";
import { connectFrame, type DocumentSource, type FrameEvent } from "./frame-connection.ts";
import type { Format, PageMessage } from "./messages.ts";

/** Connects to the frame while it is mounted. Returns a function that sends messages to the frame. */
export function useFrame(
  frame: RefObject<HTMLIFrameElement | null>,
  { format, source }: { readonly format: Format; readonly source: DocumentSource },
  onEvent: (event: FrameEvent) => void,
): (message: PageMessage) => void {
  const send = useRef<(message: PageMessage) => void>(undefined);
  const latest = useEffectEvent(onEvent);
  const [first] = useState({ format, source });
  useLayoutEffect(() => {
    if (frame.current === null) return undefined;
    const stop = new AbortController();
    send.current = connectFrame(frame.current, { ...first, signal: stop.signal, onEvent: (event) => latest(event) });
    return () => stop.abort();
  }, [frame, first]);
  const theme = useTheme((state) => state.theme);
  useEffect(() => send.current?.({ kind: "theme", theme }), [theme]);
  return (message) => send.current?.(message);
}
