import { handledElsewhere } from "@holdfast/base";
import { create } from "zustand";

/** A short message at the bottom left. Errors stay until they are closed or newer toasts displace them. */
export interface Toast {
  readonly id: number;
  readonly text: string;
  readonly detail: string;
  /** The language of the text, if it differs from the language of the page. */
  readonly lang: string | undefined;
  readonly isError: boolean;
  /** Whether it reports work in progress. */
  readonly isBusy: boolean;
  /** Whether it stays until it is closed. Errors and work in progress always stay. */
  readonly isLasting: boolean;
  /** Reverses the action that the toast reports. */
  readonly undo: (() => Promise<void>) | undefined;
  /** An additional button. */
  readonly action: ToastAction | undefined;
}

/** A button in a toast. */
export interface ToastAction {
  readonly label: string;
  readonly onSelect: () => void;
}

interface ToastState {
  readonly toasts: readonly Toast[];
  /** The toasts whose actions Ctrl+Z can undo. The newest toast is last. */
  readonly undoStack: readonly Toast[];
}

const toastsMax = 3;
const undoMax = 20;
let nextId = 1;
let lastUndo: Promise<void> = Promise.resolve();

/** The store that holds the visible toasts and the actions that can be undone. */
export const useToasts = create<ToastState>(() => ({ toasts: [], undoStack: [] }));

/**
 * Shows a toast and returns its id. If `undo` is given, the toast has an Undo button, and Ctrl+Z works even after the
 * toast has closed.
 */
export function showToast(
  text: string,
  options: {
    readonly detail?: string;
    readonly lang?: string;
    readonly isError?: boolean;
    readonly isBusy?: boolean;
    readonly isLasting?: boolean;
    readonly undo?: () => Promise<void>;
    readonly action?: ToastAction;
  } = {},
): number {
  const toast: Toast = {
    id: nextId++,
    text,
    detail: options.detail ?? "",
    lang: options.lang,
    isError: options.isError ?? false,
    isBusy: options.isBusy ?? false,
    isLasting: options.isLasting ?? false,
    undo: options.undo,
    action: options.action,
  };
  useToasts.setState((state) => ({
    toasts: [...state.toasts, toast].slice(-toastsMax),
    undoStack: toast.undo === undefined ? state.undoStack : [...state.undoStack, toast].slice(-undoMax),
  }));
  return toast.id;
}

/** Replaces the text of a visible toast. */
export function rewordToast(id: number, text: string): void {
  useToasts.setState((state) => ({
    toasts: state.toasts.map((toast) => (toast.id === id && toast.text !== text ? { ...toast, text } : toast)),
  }));
}

/** Removes a toast and its undo action. Use it when the reported action did not happen after all. */
export function withdrawToast(id: number): void {
  closeToast(id);
  useToasts.setState((state) => ({ undoStack: state.undoStack.filter((toast) => toast.id !== id) }));
}

/** Removes a toast. Ctrl+Z can still undo its action. */
export function closeToast(id: number): void {
  useToasts.setState((state) => ({ toasts: state.toasts.filter((toast) => toast.id !== id) }));
}

/** Undoes the action of the given toast, or the most recent action. Waits for earlier undos, on which it may depend. */
export async function undo(id?: number): Promise<void> {
  const { undoStack } = useToasts.getState();
  const toast = id === undefined ? undoStack.at(-1) : undoStack.find((one) => one.id === id);
  if (toast?.undo === undefined) return;
  useToasts.setState((state) => ({ undoStack: state.undoStack.filter((one) => one.id !== toast.id) }));
  closeToast(toast.id);
  const undoing = lastUndo.then(toast.undo);
  lastUndo = undoing.catch(handledElsewhere);
  await undoing;
}
