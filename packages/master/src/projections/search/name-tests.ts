import { parseSearch } from "@holdfast/base";
import type { SearchRequest } from "@holdfast/proto/master/v1/search";
import { filterBitsOf, type NameBlock } from "./name-block.ts";
import type { NamePredicate, SearchScope } from "./search-scope.ts";

/** The tests that compare names with a search. They range from a cheap test of a block to an exact test of an entry. */
export interface NameTest {
  readonly mayMatch: (block: NameBlock) => boolean;
  /** Returns the slots that may match, in descending order. */
  readonly slotsOf: (block: NameBlock) => readonly number[];
  readonly fits: (block: NameBlock, slot: number, entryId: number) => boolean;
}

/** Returns the test for names that contain every term as it was typed, or with a typo if the request allows that. */
export function exactTest(
  scope: SearchScope,
  request: Pick<SearchRequest, "text" | "filter"> & { readonly allowsTypos?: boolean },
): NameTest {
  const query = parseSearch(request.text, request);
  // If the request has a filter but no text, search for the empty word, which matches every name.
  const words = query.words.length === 0 && request.filter !== undefined ? [""] : query.words;
  const bits = words.flatMap((word) => filterBitsOf(word)).reverse();
  const halvesBits = query.halves.map((halves) => halves.map((half) => filterBitsOf(half)));
  const fits: NamePredicate = (name, spacedName) =>
    words.length > 0 && words.every((word) => name.includes(word)) && query.fits(name, spacedName);
  return {
    mayMatch: (block) =>
      words.length > 0 &&
      block.mayContain(bits) &&
      halvesBits.every((halves) => halves.some((half) => block.mayContain(half))),
    slotsOf: (block) => block.find(words),
    fits: (block, _slot, entryId) => scope.isNamed(block, entryId, fits),
  };
}
