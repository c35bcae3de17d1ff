/** The frame's script for Word files. */
import { DocxScrollViewer } from "@silurus/ooxml/docx";
import { pageLayout, finderOf, loadOffice, officeProblemOf, scrollerIn, zoomOf } from "./office.ts";
import { onStart } from "./page-connection.ts";

/**
 * The maximum scale when a page is fitted to the window. Without this limit, a page that fills a wide screen would show
 * only a few lines.
 */
const fittedScaleMax = 1.1;

onStart(async (page, container) => {
  let report = (): void => undefined;
  const viewer = await loadOffice(page, "docx", async (file, options) => {
    container.replaceChildren();
    const loading = new DocxScrollViewer(container, {
      ...options,
      ...pageLayout,
      progressiveLayout: true,
      onVisiblePageChange: () => report(),
      onScaleChange: () => report(),
      onError: () => page.send({ kind: "incomplete" }),
    });
    await loading.load(file);
    // The library would draw its own error page for a part that failed. Throwing lets the web app use a fallback
    // instead.
    if (loading.partFailures.length > 0) throw new Error(loading.partFailures[0]?.message);
    return loading;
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
  return {
    scroller: scrollerIn(container),
    finder: finderOf(viewer, page),
    zoom: zoomOf(viewer, fit),
    goTo: (to) => viewer.scrollToPage(to - 1),
  };
}, officeProblemOf);
