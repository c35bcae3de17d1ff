import { useEffect, useRef } from "react";
import { isWithin, popups, useWindowEvent } from "../../../ui/hooks/use-window-event.ts";

/** The containers that can receive the focus when a control inside them disappears. */
const surroundings = "section, [role=region]";

/**
 * Prevents the focus from moving to the document body when the focused control is removed or disabled. The nearest
 * remaining section is focused instead, so that Tab continues from there. If the control is enabled again, the focus
 * returns to the control.
 */
export function useKeptFocus(): void {
  /** The most recently focused control outside dialogs and menus, followed by its ancestors, nearest first. */
  const trail = useRef<readonly HTMLElement[]>([]);
  const standIn = useRef<HTMLElement>(undefined);
  useWindowEvent("focusin", (event) => {
    if (event.target === standIn.current || isWithin(event, popups)) return;
    trail.current = event.composedPath().filter((target) => target instanceof HTMLElement);
    standIn.current = undefined;
  });
  // If the user clicks on plain text, the focus moves to the body on purpose, so it must not be restored.
  useWindowEvent("pointerdown", (event) => {
    if (!isWithin(event, "button, a") && document.querySelector(popups) === null) trail.current = [];
  });
  // Pressing Tab on the last control moves the focus to the browser's toolbar. The focus must not be restored in that
  // case either.
  useWindowEvent("keydown", (event) => {
    if (event.key === "Tab" && document.querySelector(popups) === null) trail.current = [];
  });
  useEffect(() => {
    let frame = 0;
    const keep = () => {
      const [control, ...ancestors] = trail.current;
      const active = document.activeElement ?? document.body;
      const isLost = active === document.body || active === standIn.current || active.matches(":disabled");
      if (control === undefined || !isLost || document.querySelector(popups) !== null) return;
      control.focus({ preventScroll: true });
      if (document.activeElement === control && !control.matches(":disabled")) return;
      if (active === standIn.current) return;
      standIn.current =
        ancestors.find((each) => each.isConnected && each.matches(surroundings)) ??
        document.querySelector<HTMLElement>("main [role=region]") ??
        undefined;
      if (standIn.current?.hasAttribute("tabindex") === false) standIn.current.tabIndex = -1;
      standIn.current?.focus({ preventScroll: true });
    };
    // A MutationObserver is needed, because no event reports that the focused element was removed. The observer waits
    // for one frame, so that a closing dialog can restore the focus first.
    const observer = new MutationObserver(() => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(keep);
    });
    observer.observe(document.body, { childList: true, subtree: true, attributeFilter: ["disabled", "hidden"] });
    return () => {
      observer.disconnect();
      cancelAnimationFrame(frame);
    };
  }, []);
}
