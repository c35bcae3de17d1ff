/** The frame's script for Excel files. The library has its own tabs for sheets. */
import { XlsxViewer, type XlsxSelectionContext } from "@silurus/ooxml/xlsx";
import { finderOf, loadOffice, officeProblemOf, scrollerIn, zoomOf } from "./office.ts";
import { onStart } from "./page-connection.ts";

const spokenCellsMax = 20;

onStart(async (page, container) => {
  // A workbook has no pages, so the web app shows only the zoom controls.
  const report = (scale: number) => page.send({ kind: "shown", page: 0, pageCount: 0, scale });
  // The library copies cells through `navigator.clipboard`, which a sandboxed frame lacks.
  Object.defineProperty(navigator, "clipboard", { value: { writeText } });
  const onSelectionContextChange = addSpokenCells(page.cellTemplate);
  const viewer = await loadOffice(page, "xlsx", async (file, options) => {
    container.replaceChildren();
    const loading = new XlsxViewer(container, {
      ...options,
      hiddenSheetMode: "skip",
      showZoomSlider: false,
      onSelectionContextChange,
      onScaleChange: report,
      onError: () => page.send({ kind: "incomplete" }),
      onPartFailure: () => page.send({ kind: "incomplete" }),
    });
    await loading.load(file);
    return loading;
  });
  report(viewer.getScale());
  return {
    scroller: scrollerIn(container),
    finder: finderOf(viewer, page),
    zoom: zoomOf(viewer, () => viewer.setScale(1)),
    reveal: (isRevealed) => void viewer.setHiddenSheetMode(isRevealed ? "dim" : "skip"),
  };
}, officeProblemOf);

/**
 * Adds a live region, because screen readers cannot read the canvas. Returns a function that announces the selected
 * cells.
 */
function addSpokenCells(template: string): (selected: XlsxSelectionContext | null) => void {
  const status = Object.assign(document.createElement("div"), { className: "spoken", role: "status" });
  document.body.append(status);
  return (selected) => {
    const cells = selected?.kind === "range" ? selected.cells.slice(0, spokenCellsMax) : [];
    const describe = (values: Readonly<Record<string, unknown>>) =>
      template.replaceAll(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
    status.textContent = cells
      .map(({ displayText, address }) => describe({ text: displayText, row: address.row, column: address.col }))
      .join("; ");
  };
}

/**
 * Implements `Clipboard.writeText` with a copy event. Like the original, it rejects if the browser does not allow
 * copying.
 */
function writeText(text: string): Promise<void> {
  const onCopy = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  addEventListener("copy", onCopy);
  const isCopied = document.execCommand("copy");
  removeEventListener("copy", onCopy);
  return isCopied ? Promise.resolve() : Promise.reject(new DOMException("Copying was refused.", "NotAllowedError"));
}
