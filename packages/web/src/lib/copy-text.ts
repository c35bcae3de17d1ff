/**
 * Copies text to the clipboard and returns true on success. `navigator.clipboard` exists only over HTTPS and on
 * localhost. Elsewhere, the text is copied from a hidden field that is placed next to the `near` element. Call this
 * function in a click handler, before any `await`.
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

/**
 * Copies text through a temporary field. The field is placed next to `near`, because an open dialog does not let
 * elements outside it take the focus.
 */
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
