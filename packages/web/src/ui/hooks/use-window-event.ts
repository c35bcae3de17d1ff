import { useEffectEvent, useLayoutEffect } from "react";

/**
 * Listens for an event on the window, starting before the first paint. With `isCapturing`, the listener runs before the
 * listeners of the event's target.
 */
export function useWindowEvent<Type extends keyof WindowEventMap>(
  type: Type,
  listener: (event: WindowEventMap[Type]) => void,
  isCapturing = false,
): void {
  const latest = useEffectEvent(listener);
  useLayoutEffect(() => {
    const listen = (event: WindowEventMap[Type]) => latest(event);
    addEventListener(type, listen, isCapturing);
    return () => removeEventListener(type, listen, isCapturing);
  }, [type, isCapturing]);
}

/**
 * Listens for key presses before the focused element receives them. This is necessary because dialogs stop arrow keys
 * from bubbling up to the window.
 */
export function useCapturedKeys(listener: (event: KeyboardEvent) => void): void {
  useWindowEvent("keydown", listener, true);
}

/** Whether an event happened in an element that matches the selector. */
export function isWithin({ target }: { readonly target: EventTarget | null }, selector: string): boolean {
  return target instanceof Element && target.closest(selector) !== null;
}

/** The key code that browsers report while an input method handles a key. */
const inputMethodKeyCode = 229;

/**
 * Whether an input method is handling the key press, such as the Enter that confirms a Japanese word. Safari indicates
 * this only through the key code.
 */
export function isComposing(event: { readonly which: number; readonly nativeEvent: KeyboardEvent }): boolean {
  return event.nativeEvent.isComposing || event.which === inputMethodKeyCode;
}

/**
 * Matches form fields. Inside a field, the web app lets the browser handle keys, the clipboard and the context menu.
 */
export const fields = "input, textarea, select";

/** Matches dialogs and menus, which receive the keyboard input while they are open. */
export const popups = "[role=dialog], [role=menu]";
