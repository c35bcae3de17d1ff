import { useEffectEvent, useLayoutEffect } from "react";

/**
 * Listens on the window, starting before the first paint. With `isCapturing`, it gets events before their targets do.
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

/** Listens for keys before the focused element gets them. Dialogs stop arrow keys, so these never bubble to the window. */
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
 * Whether a key belongs to an input method, like the Enter that accepts a Japanese word. Safari reveals this only
 * through the key code.
 */
export function isComposing(event: { readonly which: number; readonly nativeEvent: KeyboardEvent }): boolean {
  return event.nativeEvent.isComposing || event.which === inputMethodKeyCode;
}

/** Matches elements that need all keys, the clipboard and the browser's own menu. */
export const fields = "input, textarea, select";

/** Matches dialogs and menus, which receive the keyboard input while they are open. */
export const popups = "[role=dialog], [role=menu]";
