import MiniSearch from "minisearch";

/** The text below one heading of a page. */
export interface Section {
  /** The page's path below `/help/`. */
  readonly sitePath: string;
  readonly pageTitle: string;
  readonly anchor: string;
  readonly heading: string;
  /** Other words that readers may search for, from a comment in the Markdown. */
  readonly keywords: string;
  readonly text: string;
}

/** A section that matches a query. */
export interface Hit extends Section {
  /** The part of the text around the first matching word. */
  readonly excerpt: string;
}

const hitsMax = 10;
const hitsPerPageMax = 2;
const excerptLength = 160;
/** An excerpt starts up to this many characters before the matching word. */
const excerptLeadLength = 40;
/**
 * Typos are allowed only in words of at least this length, because a short word differs from too many other words by
 * one letter.
 */
const inexactLengthMin = 5;
/** Most readers want to complete a task, so guides rank above the reference. */
const referenceWeight = 0.5;

/** People search with whole questions, and these words would match every page. */
const stopWords = new Set(
  "a an and are can do does for from holdfast how i in is it me my of on or our the to we what when with".split(" "),
);

/** Removes common English endings, so that "sharing", "shared" and "shares" all match "share". */
function stemOf(word: string): string {
  // The plural is removed first, because it can follow another ending, as in "settings".
  const singular = word.replace(/(?<=\w{2})ie[sd]$/, "y").replace(/(?<=\w{3})(?<!s)s$/, "");
  return singular.replace(/(?<=\w{3})(ing|ed|e)$/, "");
}

/** Returns a function that finds the sections that best match a query, which may be a whole question. */
export function createSearch(sections: readonly Section[]): (query: string) => readonly Hit[] {
  const index = new MiniSearch<Section & { readonly id: number }>({
    fields: ["pageTitle", "heading", "keywords", "text"],
    processTerm(term) {
      const word = term.toLowerCase();
      return stopWords.has(word) ? null : stemOf(word);
    },
    searchOptions: {
      boost: { pageTitle: 2, heading: 3, keywords: 3 },
      boostDocument: (id: number) => (sections[id]?.sitePath.startsWith("reference/") === true ? referenceWeight : 1),
      // The last word may be incomplete, because the results appear while the reader types.
      prefix: (_term, position, terms) => position === terms.length - 1,
      fuzzy: (term) => term.length >= inexactLengthMin && 1,
    },
  });
  index.addAll(sections.map((section, id) => ({ ...section, id })));

  return (query) => {
    const hits: Hit[] = [];
    for (const { id, terms } of index.search(query)) {
      const section = sections[Number(id)];
      if (section === undefined) continue;
      if (hits.filter(({ sitePath }) => sitePath === section.sitePath).length < hitsPerPageMax)
        hits.push({ ...section, excerpt: excerptOf(section.text, terms) });
      if (hits.length === hitsMax) break;
    }
    return hits;
  };
}

function excerptOf(text: string, terms: readonly string[]): string {
  const lowerCase = text.toLowerCase();
  const matchAt = terms.map((term) => lowerCase.indexOf(term)).find((position) => position >= 0) ?? 0;
  const start = matchAt <= excerptLeadLength ? 0 : text.lastIndexOf(" ", matchAt - excerptLeadLength) + 1;
  const end = start + excerptLength;
  return `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`;
}
