/**
 * Copies a text to the clipboard and returns whether it worked. `navigator.clipboard` only exists over HTTPS and on
 * localhost; otherwise the text is copied from a hidden field next to `near`. Call it in a click handler before any
 * `await`.
 */
export async function copyText(text: string, near: Element): Promise<boolean> {
  if (!isSecureContext) return copyFromField(text, near);
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The browser denied access to the clipboard.
    return copyFromField(text, near);
  }
}

/** The field must be next to the button, because a dialog does not allow focus outside it. */
function copyFromField(text: string, near: Element): boolean {
  const focused = document.activeElement;
  const field = document.createElement("textarea");
  field.value = text;
  field.readOnly = true;
  field.ariaHidden = "true";
  field.className = "visually-hidden";
  near.after(field);
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return isCopied;
}
