import type { Sought } from "../files/preview/documents/messages.ts";

/** A longer context is more likely to span columns or pages, which the viewer may read in a different order. */
const contextLength = 16;

/**
 * Chooses the text at which the viewer opens a search result. It is the longest run of highlighted words in the excerpt,
 * because the typed words may be inflected differently from those in the document.
 */
export function soughtIn(excerpt: readonly { readonly text: string; readonly isMatch: boolean }[]): Sought | undefined {
  const whole = excerpt.map(({ text }) => text).join("");
  let run: { readonly start: number; readonly end: number } | undefined;
  let longest: typeof run;
  let end = 0;
  for (const { text, isMatch } of excerpt) {
    const start = end;
    end += text.length;
    if (!isMatch) continue;
    run = { start: run !== undefined && /^[\s-]*$/.test(whole.slice(run.end, start)) ? run.start : start, end };
    if (run.end - run.start > (longest === undefined ? 0 : longest.end - longest.start)) longest = run;
  }
  if (longest === undefined) return undefined;
  const context = whole.slice(Math.max(0, longest.start - contextLength), longest.end + contextLength);
  return { text: whole.slice(longest.start, longest.end), context: context.replace(/^…|…$/g, "") };
}
