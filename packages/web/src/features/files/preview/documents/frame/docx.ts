/** The frame's script for Word files. */
import { DocxDocument, DocxScrollViewer } from "@silurus/ooxml/docx";
import { withoutChangedLinks } from "./changed-links.ts";
import { pageLayout, finderOf, loadOffice, officeProblemOf, scrollerIn, zoomOf } from "./office.ts";
import { onStart } from "./page-connection.ts";
import { withoutTrailingBytes } from "./zip-end.ts";

/**
 * The maximum scale when a page is fitted to the window. Without this limit, a page that fills a wide screen would show
 * only a few lines.
 */
const fittedScaleMax = 1.1;

onStart(async (page, container) => {
  let report = (): void => undefined;
  const { viewer, loadOptions } = await loadOffice(page, "docx", async (file, options) => {
    container.replaceChildren();
    const loading = new DocxScrollViewer(container, {
      ...options,
      ...pageLayout,
      progressiveLayout: true,
      // An encrypted file gets no note about tracked changes, so they are always shown.
      showTrackedChanges: options.password !== undefined,
      onVisiblePageChange: () => report(),
      onScaleChange: () => report(),
      onError: () => page.send({ kind: "incomplete" }),
    });
    await loading.load(withoutChangedLinks(file));
    // The library would draw its own error page for a part that failed. Throwing lets the web app use a fallback
    // instead.
    if (loading.partFailures.length > 0) throw new Error(loading.partFailures[0]?.message);
    return { viewer: loading, loadOptions: options };
  });
  const fit = () => {
    viewer.fitWidth();
    viewer.setScale(Math.min(viewer.getScale(), fittedScaleMax));
  };
  fit();
  viewer.scrollToPage(0);
  report = () => {
    const { topVisiblePage, pageCount } = viewer;
    page.send({ kind: "shown", page: topVisiblePage + 1, pageCount, scale: viewer.getScale() });
  };
  report();
  let printed: DocxDocument | undefined;
  let showTrackedChanges = loadOptions.password !== undefined;
  return {
    scroller: scrollerIn(container),
    finder: finderOf(viewer, page),
    zoom: zoomOf(viewer, fit),
    goTo: (to) => viewer.scrollToPage(to - 1),
    reveal(isRevealed) {
      showTrackedChanges = isRevealed;
      printed?.destroy();
      printed = undefined;
      void viewer.setShowTrackedChanges(isRevealed).then(report);
    },
    async printablePage(number) {
      // The viewer does not expose its document, so the file is loaded a second time.
      const read = async () => withoutChangedLinks(withoutTrailingBytes(await page.read(0, page.sizeBytes)));
      const loaded = (printed ??= await DocxDocument.load(await read(), { ...loadOptions, showTrackedChanges }));
      const draw = (canvas: HTMLCanvasElement) =>
        loaded.renderPage(canvas, number - 1, { width: canvas.width, dpr: 1, showTrackedChanges });
      return { ...loaded.pageSize(number - 1), pageCount: loaded.pageCount, draw };
    },
  };
}, officeProblemOf);
