import { must } from "@holdfast/base";
import type { FrameMessage } from "../messages.ts";

/**
 * The maximum canvas size, which limits a rendered page to 64 MiB. Safari on phones draws nothing on larger canvases.
 */
export const canvasPixelsMax = 2 ** 24;
/** Pages are printed at 300 dpi, unless they are too large for that. */
const pixelsPerPtMax = 300 / 72;

/** A page that can be drawn for printing. */
export interface PrintablePage {
  readonly pageCount: number;
  readonly widthPt: number;
  readonly heightPt: number;
  readonly draw: (canvas: HTMLCanvasElement, pixelsPerPt: number) => Promise<void>;
}

/** Draws a page and sends it to the web app as an image, or reports that it cannot be drawn. */
export function sendPrintedPage(
  send: (message: FrameMessage) => void,
  page: number,
  printable: Promise<PrintablePage> | undefined,
): void {
  void printable
    ?.then(async ({ draw, pageCount, widthPt, heightPt }) => {
      const scale = Math.min(pixelsPerPtMax, Math.sqrt(canvasPixelsMax / (widthPt * heightPt)));
      const canvas = Object.assign(document.createElement("canvas"), {
        width: widthPt * scale,
        height: heightPt * scale,
      });
      await draw(canvas, scale);
      const image = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
      // This frees the canvas immediately.
      canvas.width = 0;
      send({
        kind: "printed",
        page,
        pageCount,
        widthPt,
        heightPt,
        bytes: await must(image, "a page has pixels").arrayBuffer(),
      });
    })
    .catch(() => send({ kind: "unprintable" }));
}
