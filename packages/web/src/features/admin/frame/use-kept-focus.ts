import { useEffect, useRef } from "react";
import { isWithin, popups, useWindowEvent } from "../../../ui/use-window-event.ts";

/** Parts of a page that can stand in for a control in them. */
const surroundings = "section, [role=region]";

/**
 * Keeps the focus from falling to the body when its control goes away or is disabled. The nearest part of the page that
 * is left gets it, so that Tab goes on from there. A control that is enabled again gets it back.
 */
export function useKeptFocus(): void {
  /** The control that had the focus last, outside dialogs and menus, and its ancestors, the nearest first. */
  const trail = useRef<readonly HTMLElement[]>([]);
  const standIn = useRef<HTMLElement>(undefined);
  useWindowEvent("focusin", (event) => {
    if (event.target === standIn.current || isWithin(event, popups)) return;
    trail.current = event.composedPath().filter((target) => target instanceof HTMLElement);
    standIn.current = undefined;
  });
  // After a click on plain text, the focus is on the body by the user's will.
  useWindowEvent("pointerdown", (event) => {
    if (!isWithin(event, "button, a") && document.querySelector(popups) === null) trail.current = [];
  });
  // So it is after Tab on the last control, which leads to the browser's own.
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
    // No event tells that the focused element was removed. The frame in between lets a dialog return the focus first.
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
