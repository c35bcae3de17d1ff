/** The frame's script for PowerPoint files. */
import { PptxScrollViewer } from "@silurus/ooxml/pptx";
import { pageLayout, finderOf, loadOffice, officeProblemOf, scrollerIn, zoomOf } from "./office.ts";
import { onStart } from "./page-connection.ts";

onStart(async (page, container) => {
  let report = (): void => undefined;
  const viewer = await loadOffice(page, "pptx", async (file, options) => {
    container.replaceChildren();
    const loading = new PptxScrollViewer(container, {
      ...options,
      ...pageLayout,
      progressiveLayout: true,
      hiddenSlideMode: "dim",
      onVisibleSlideChange: () => report(),
      onScaleChange: () => report(),
      onError: () => page.send({ kind: "incomplete" }),
      onPartFailure: () => page.send({ kind: "incomplete" }),
    });
    await loading.load(file);
    return loading;
  });
  const fit = () => viewer.fitPage();
  fit();
  viewer.scrollToSlide(0);
  report = () => {
    const { topVisibleSlide, slideCount } = viewer;
    page.send({ kind: "shown", page: topVisibleSlide + 1, pageCount: slideCount, scale: viewer.getScale() });
  };
  report();
  return {
    scroller: scrollerIn(container),
    finder: finderOf(viewer, page),
    zoom: zoomOf(viewer, fit),
    goTo: (to) => viewer.scrollToSlide(to - 1),
  };
}, officeProblemOf);
