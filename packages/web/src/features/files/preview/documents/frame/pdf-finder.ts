import type { PDFDocumentProxy } from "pdfjs-dist/legacy/build/pdf.mjs";
import { PDFFindController, type EventBus, type PDFLinkService } from "pdfjs-dist/legacy/web/pdf_viewer.mjs";
import type { Sought } from "../messages.ts";
import type { Finder, Page } from "./page-connection.ts";
import { foldText, matchesIn, type FoldedText } from "./text-matching.ts";

interface Deps {
  readonly page: Page;
  readonly pdf: PDFDocumentProxy;
  readonly eventBus: EventBus;
  readonly linkService: PDFLinkService;
}

interface Search {
  readonly text: FoldedText;
  readonly context: FoldedText | undefined;
  readonly firstPageIndex: number;
}

/** The names of the fields are those that pdf.js reads. */
const noSelection = { pageIdx: -1, matchIdx: -1 };
/** The number of pages after which the web app is told about the progress, even if they have no match. */
const reportedPageCount = 10;

/**
 * Searches a whole PDF, one page at a time, so that the first match appears before the rest has been read. It replaces
 * the search of pdf.js, which cannot open at a given match and does not report when it has finished. The text layers of
 * pdf.js read the overridden properties to draw the highlights.
 */
export class PdfFinder extends PDFFindController implements Finder {
  readonly #deps: Deps;
  readonly #texts: Promise<FoldedText>[] = [];
  #search: Search | undefined;
  #starts: number[][] = [];
  #lengths: number[][] = [];
  #selected = noSelection;
  #progress = { isDone: false, textlessPageCount: 0 };
  #isScrollDue = false;

  constructor(deps: Deps) {
    super(deps);
    this.#deps = deps;
  }

  override get highlightMatches(): boolean {
    return this.#search !== undefined;
  }

  override get pageMatches(): number[][] {
    return this.#starts;
  }

  override get pageMatchesLength(): number[][] {
    return this.#lengths;
  }

  override get selected(): typeof noSelection {
    return this.#selected;
  }

  override get state(): never {
    return { highlightAll: true } as never;
  }

  /** pdf.js calls this method whenever it has drawn the selected match. */
  override scrollMatchIntoView({ element }: { readonly element: HTMLElement | null }): void {
    if (!this.#isScrollDue || element === null) return;
    this.#isScrollDue = false;
    element.scrollIntoView({ block: "center", inline: "nearest" });
  }

  async find({ text, context }: Sought): Promise<void> {
    const { pdf, linkService } = this.#deps;
    const search: Search = {
      text: foldText(text),
      context: context === undefined ? undefined : foldText(context),
      firstPageIndex: linkService.page - 1,
    };
    this.#search = text.trim() === "" ? undefined : search;
    [this.#starts, this.#lengths, this.#selected] = [[], [], noSelection];
    this.#progress = { isDone: false, textlessPageCount: 0 };
    this.#redraw(-1);
    for (let count = 0; count < pdf.numPages && this.#search === search; count++) {
      const pageIndex = (search.firstPageIndex + count) % pdf.numPages;
      const pageText = await (this.#texts[pageIndex] ??= this.#readText(pageIndex));
      if (this.#search !== search) return;
      this.#searchPage(search, pageIndex, pageText);
      if (count % reportedPageCount === 0) this.#report();
    }
    if (this.#search !== search) return;
    this.#progress.isDone = true;
    // The context is missing if the gateway has read the page's text in a different order.
    if (this.#selected === noSelection) this.step(1);
    this.#report();
  }

  step(direction: 1 | -1): void {
    const pageCount = this.#deps.pdf.numPages;
    const countOn = (pageIndex: number) => this.#starts[pageIndex]?.length ?? 0;
    const { pageIdx, matchIdx } = this.#selected;
    const next = matchIdx + direction;
    if (next >= 0 && next < countOn(pageIdx)) return this.#select(pageIdx, next);
    const from = pageIdx < 0 && direction < 0 ? 0 : pageIdx;
    for (let distance = 1; distance <= pageCount; distance++) {
      const pageIndex = (from + direction * distance + pageCount) % pageCount;
      if (countOn(pageIndex) > 0) return this.#select(pageIndex, direction > 0 ? 0 : countOn(pageIndex) - 1);
    }
  }

  #searchPage(search: Search, pageIndex: number, pageText: FoldedText): void {
    if (pageText.letters === "") this.#progress.textlessPageCount++;
    const matches = matchesIn(pageText, search.text);
    if (matches.length === 0) return;
    this.#starts[pageIndex] = matches.map(({ start }) => start);
    this.#lengths[pageIndex] = matches.map(({ start, end }) => end - start);
    this.#redraw(pageIndex);
    if (this.#selected !== noSelection) return;
    const [around] = search.context === undefined ? matches : matchesIn(pageText, search.context);
    const matchIndex = matches.findIndex(({ start }) => around !== undefined && start >= around.start);
    if (matchIndex >= 0) this.#select(pageIndex, matchIndex);
  }

  async #readText(pageIndex: number): Promise<FoldedText> {
    try {
      const pdfPage = await this.#deps.pdf.getPage(pageIndex + 1);
      // The offsets must agree with the text layer, which is not normalised either.
      const { items } = await pdfPage.getTextContent({ disableNormalization: true });
      const pieces = items.map((item) =>
        "str" in item ? item.str.replaceAll("\n", " ") + (item.hasEOL ? "\n" : "") : "",
      );
      return foldText(pieces.join(""));
    } catch {
      // pdf.js throws various errors for a damaged page. The other pages can still be searched.
      this.#deps.page.send({ kind: "incomplete" });
      return foldText("");
    }
  }

  #select(pageIndex: number, matchIndex: number): void {
    const previous = this.#selected;
    this.#selected = { pageIdx: pageIndex, matchIdx: matchIndex };
    this.#isScrollDue = true;
    if (this.#deps.linkService.page !== pageIndex + 1) this.#deps.linkService.page = pageIndex + 1;
    if (previous !== noSelection) this.#redraw(previous.pageIdx);
    this.#redraw(pageIndex);
    this.#report();
  }

  /** Updates the highlights of one page, or of all pages if the index is -1. */
  #redraw(pageIndex: number): void {
    this.#deps.eventBus.dispatch("updatetextlayermatches", { source: this, pageIndex });
  }

  #report(): void {
    const { pageIdx, matchIdx } = this.#selected;
    const countOf = (pages: readonly number[][]) => pages.reduce((sum, { length }) => sum + length, 0);
    const matchNumber = pageIdx < 0 ? 0 : countOf(this.#starts.slice(0, pageIdx)) + matchIdx + 1;
    this.#deps.page.send({ kind: "found", matchNumber, matchCount: countOf(this.#starts), ...this.#progress });
  }
}
