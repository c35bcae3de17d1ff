/** Moves the keyboard focus between the parts of the comments interface, which are in different components. */

/** Matches the comments panel. */
export const commentsPanel = "[data-comments]";

/** Matches the pin that the user is placing in an image. It handles the arrow keys itself. */
export const draftPin = "[data-draft-pin]";

function focus(selector: string): void {
  document.querySelector<HTMLElement>(selector)?.focus();
}

/** Focuses the panel itself. Call it before the focused control disappears. */
export function focusPanel(): void {
  focus(commentsPanel);
}

/** Puts the caret at the end of a form's text. If a visitor has not given a name yet, it focuses that field instead. */
export function focusForm(slot: string): void {
  const field = document.querySelector<HTMLInputElement | HTMLTextAreaElement>(
    `[data-slot="${slot}"] :is(input:invalid, textarea)`,
  );
  field?.focus();
  field?.setSelectionRange(field.value.length, field.value.length);
}

/** Focuses the form for a new comment. */
export function focusNewComment(): void {
  focusForm("new");
}

/** Focuses the button that opens and closes the panel. */
export function focusCommentsButton(): void {
  focus("[data-comments-button]");
}

/** Focuses the pin that the user is placing in an image. */
export function focusDraftPin(): void {
  focus(draftPin);
}

/** Focuses a thread in the panel, and scrolls to it. */
export function focusThread(threadId: number): void {
  focus(`[data-thread="${threadId}"]`);
}
