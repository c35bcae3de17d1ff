/** The frame's script for DXF drawings. It needs WebGL. */
import { must } from "@holdfast/base";
import type { DxfViewer } from "dxf-viewer";
import { onStart, runScript } from "./page-connection.ts";

/** The fields of three.js's camera that are needed here. Its type declarations are not installed. */
interface Camera {
  readonly position: unknown;
  readonly left: number;
  readonly right: number;
  readonly zoom: number;
}

/** The exports of dxf-viewer.js. The library is under a copyleft licence, so it stays in a file of its own. */
declare const dxfLibrary: { readonly DxfViewer: typeof DxfViewer };

const zoomFactor = 1.5;
const asianEncodings: Readonly<Record<string, string>> = { 932: "shift_jis", 936: "gbk", 949: "euc-kr", 950: "big5" };

onStart(
  async (page, container) => {
    const [file, font, library] = await Promise.all([
      page.read(0, page.sizeBytes),
      page.asset("standard_fonts/LiberationSans-Regular.ttf"),
      page.asset("dxf-viewer.js"),
    ]);
    const urlOf = (bytes: ArrayBuffer) => URL.createObjectURL(new Blob([bytes]));
    await runScript(URL.createObjectURL(new Blob([library], { type: "text/javascript" })));
    const sheet = container.appendChild(Object.assign(document.createElement("div"), { style: "height: 100%" }));
    const viewer = new dxfLibrary.DxfViewer(sheet, {
      autoResize: true,
      colorCorrection: true,
      fileEncoding: encodingOf(file),
      sceneOptions: { suppressPaperSpace: true },
    });
    viewer.SetClearColor("white");
    await viewer.Load({ url: urlOf(file), fonts: [urlOf(font)] });
    const { minX, maxX, minY, maxY } = must(viewer.GetBounds(), "the drawing has something that can be drawn");
    const { x, y } = viewer.GetOrigin() as { x: number; y: number };
    const camera = viewer.GetCamera() as Camera;
    const visibleWidth = () => (camera.right - camera.left) / camera.zoom;
    const fittedWidth = visibleWidth();
    const report = () => page.send({ kind: "shown", page: 0, pageCount: 0, scale: fittedWidth / visibleWidth() });
    viewer.Subscribe("viewChanged", report);
    page.send({ kind: "simplified" });
    report();
    return {
      zoom(step) {
        if (step === "fit") viewer.FitView(minX - x, maxX - x, minY - y, maxY - y);
        else viewer.SetView(camera.position, visibleWidth() * (step === "in" ? 1 / zoomFactor : zoomFactor));
        viewer.Render();
      },
    };
  },
  () => "unknown",
);

/** Drawings use UTF-8 since AutoCAD 2007 (AC1021). Older drawings name a Windows code page in their header. */
function encodingOf(file: ArrayBuffer): string {
  const header = new TextDecoder().decode(file.slice(0, 4096));
  if (Number(/\$ACADVER\s+1\s+AC(\d+)/.exec(header)?.[1]) >= 1021) return "utf-8";
  const codePage = /\$DWGCODEPAGE\s+3\s+ANSI_(874|93[26]|949|950|125[0-8])/i.exec(header)?.[1] ?? "1252";
  return asianEncodings[codePage] ?? `windows-${codePage}`;
}
