/** Compares single terms of a loose search with names. See `holdfast.master.v1.LooseSearch`. */
import { compoundEnding, looseTermsMax, parseSearch, searchForm, typedTerms } from "@holdfast/base";
import type { LooseSearch, TermVariants } from "@holdfast/proto/master/v1/search";
import { withJoinedNumbers } from "./name-block.ts";
import type { NamePredicate } from "./search-scope.ts";

/** A term or form of this length may occur anywhere in a word. A shorter one would match too many words by chance. */
const anywhereLengthMin = 5;
/** Forms that begin with this many equal characters are looked up together. */
const needleLengthMin = 3;

export interface LooseTerm {
  /** The term's position in the search text. */
  readonly position: number;
  /** The term's bit in `JudgeHitsRequest.missing_terms`. */
  readonly bit: number;
  /** Every matching name contains one of these strings, unless it matches by `number`. */
  readonly needles: readonly string[];
  /** See `TermVariants.number`. */
  readonly number: string;
  /** Whether the term also matches names that do not contain it. */
  readonly hasVariants: boolean;
  /** Whether the name of a folder above an entry can match the term. A pattern such as `*.pdf` is only about the entry. */
  readonly appliesToPath: boolean;
  readonly fits: NamePredicate;
}

/** Returns the terms of a search, or no terms if the search is not loose. */
export function looseTerms(text: string, loose: LooseSearch | undefined): LooseTerm[] {
  const typed = typedTerms(text.normalize("NFC"));
  if (typed.length !== loose?.terms.length || typed.length > looseTermsMax) return [];
  return loose.terms.flatMap((variants, position) => {
    const term = searchForm(typed[position]?.text ?? "");
    if (term === "") return [];
    return { position, bit: 1 << position, ...(/\*|\?./.test(term) ? wildcardTerm(term) : plainTerm(term, variants)) };
  });
}

function wildcardTerm(term: string): Omit<LooseTerm, "position" | "bit"> {
  const query = parseSearch(`"${term}"`);
  const fits = (name: string) => query.words.every((word) => name.includes(word)) && query.fits(name);
  return { needles: query.words.slice(0, 1), number: "", hasVariants: false, appliesToPath: false, fits };
}

function plainTerm(term: string, { forms, number }: TermVariants): Omit<LooseTerm, "position" | "bit"> {
  const others = forms.filter((form) => form !== term);
  const needles = needlesOf([term, ...others]);
  const tests = [occurrenceTest(term, { isPrefix: term.length > 1 }), ...others.map((form) => occurrenceTest(form))];
  const hasForm: NamePredicate = (name, spacedName) =>
    needles.some((needle) => name.includes(needle)) && tests.some((test) => test(name, spacedName));
  return {
    needles,
    number,
    hasVariants: number !== "" || others.length > 0,
    appliesToPath: true,
    fits: (name, spacedName) =>
      hasForm(name, spacedName) || (number !== "" && withJoinedNumbers(name).includes(number)),
  };
}

/** Returns a test for a form as a word of a name. Depending on its length, the form may also be a part of a word. */
function occurrenceTest(form: string, { isPrefix = false } = {}): NamePredicate {
  // Scripts such as Chinese have no spaces between words.
  if (form.length >= anywhereLengthMin || !/^[a-z\d]+$/.test(form)) return (name) => name.includes(form);
  const [start, end] = [String.raw`(?<![\p{L}\p{N}])`, String.raw`(?![\p{L}\p{N}])`];
  const sources = [
    start + form + (isPrefix ? "" : end),
    ...(form.length >= compoundEnding.lengthMin ? [form + end] : []),
  ];
  const pattern = new RegExp(sources.join("|"), "u");
  return (name, spacedName) => name.includes(form) && (pattern.test(name) || pattern.test(spacedName()));
}

/** Replaces forms that begin alike, such as "invoices" and "invoicing", with their common beginning. */
function needlesOf(forms: readonly string[]): string[] {
  return [...Map.groupBy(forms, (form) => form.slice(0, needleLengthMin)).values()].map((alike) =>
    alike.reduce((common, form) => {
      let length = 0;
      while (length < common.length && common[length] === form[length]) length++;
      return common.slice(0, length);
    }),
  );
}
