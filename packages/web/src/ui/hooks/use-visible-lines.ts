import { useLayoutEffect, useState, type RefObject } from "react";
import { flushSync } from "react-dom";

interface Lines {
  readonly count: number;
  readonly lineHeightPx: number;
  /** Additional lines rendered above and below the visible ones. */
  readonly spare: number;
  /** This line is always rendered, so that it can keep the focus. */
  readonly pinned?: number;
}

interface VisibleLines {
  /** The numbers of the first and the last visible line. */
  readonly first: number;
  readonly last: number;
  /** The lines to render, in order. The position of a line is its number times the line height. */
  readonly drawn: readonly number[];
  /** Scrolls as little as necessary to show a line. */
  readonly showLine: (line: number) => void;
}

/** Determines which lines of a long list to render. All lines have the same height, so positions can be computed. */
export function useVisibleLines(scroller: RefObject<HTMLElement | null>, lines: Lines): VisibleLines {
  const { count, lineHeightPx, spare, pinned } = lines;
  const [view, setView] = useState({ first: 0, last: 20 });
  useLayoutEffect(() => {
    const area = scroller.current;
    if (area === null) return undefined;
    const measure = () => {
      const first = Math.floor(area.scrollTop / lineHeightPx);
      const last = Math.floor((area.scrollTop + area.clientHeight) / lineHeightPx);
      setView((known) => (known.first === first && known.last === last ? known : { first, last }));
    };
    measure();
    // Render synchronously, otherwise fast scrolling would show empty space.
    const onScroll = () => flushSync(measure);
    area.addEventListener("scroll", onScroll, { passive: true });
    const observer = new ResizeObserver(measure);
    observer.observe(area);
    return () => {
      area.removeEventListener("scroll", onScroll);
      observer.disconnect();
    };
  }, [scroller, lineHeightPx]);

  const last = Math.min(view.last, count - 1);
  const first = Math.min(view.first, Math.max(0, last));
  const drawn: number[] = [];
  for (let line = Math.max(0, first - spare); line <= Math.min(count - 1, last + spare); line++) drawn.push(line);
  if (pinned !== undefined && pinned < count && !drawn.includes(pinned)) {
    if (pinned < first) drawn.unshift(pinned);
    else drawn.push(pinned);
  }
  const showLine = (line: number) => {
    const area = scroller.current;
    if (area === null) return;
    const top = line * lineHeightPx;
    const bottom = top + lineHeightPx;
    if (top < area.scrollTop) area.scrollTop = top;
    else if (bottom > area.scrollTop + area.clientHeight) area.scrollTop = bottom - area.clientHeight;
  };
  return { first, last, drawn, showLine };
}
