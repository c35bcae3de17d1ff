/** Detects the features of Office files that the renderer may leave out without reporting an error. */
import type { Page } from "./page-connection.ts";

/** Form controls and embedded objects have parts of their own. A chart's embedded workbook is never displayed. */
const omittedPart = /\/(activeX|ctrlProps)\/|\/embeddings\/.*\.bin$|^ppt\/drawings\/.*\.vml$/i;
/** The parts that are searched, and the elements to find in them: data bars, filled shapes, and check boxes. */
const omittedElements: readonly (readonly [part: RegExp, element: RegExp])[] = [
  [/^xl\/worksheets\/[^/]*\.xml$/, /<(\w+:)?(dataBar|oleObject|control)[\s>]/],
  [/\/diagrams\/[^/]*\.xml$|^xl\/drawings\/[^/]*\.xml$/, /<a:blipFill[\s>]/],
  [/^xl\/drawings\/[^/]*\.vml$/, /ObjectType="(?!Note)/],
  [/^word\/document\d*\.xml$/, /<w:(checkBox|control)[\s/>]/],
];
/** The search gives up after this many characters, so that a large or hostile file cannot keep the frame busy. */
const searchedLengthMax = 64_000_000;

/** Tells the web app if the preview of a file may be incomplete. It never rejects. */
export async function reportOmissions(page: Page): Promise<void> {
  try {
    if (await hasOmissions(await page.read(0, page.sizeBytes))) page.send({ kind: "simplified" });
  } catch (thrown) {
    // An encrypted file is not a zip, and a damaged part cannot be unpacked.
    if (!(thrown instanceof RangeError || thrown instanceof TypeError)) throw thrown;
  }
}

/** Whether an Office file has such features. Throws `RangeError` or `TypeError` if it is not an intact zip. */
export async function hasOmissions(file: ArrayBuffer): Promise<boolean> {
  const parts = [...partsOf(file)];
  if (parts.some(({ path }) => omittedPart.test(path))) return true;
  let leftLength = searchedLengthMax;
  for (const { path, open } of parts) {
    const element = omittedElements.find(([part]) => part.test(path))?.[1];
    if (element === undefined) continue;
    const reader = open().pipeThrough(new TextDecoderStream()).getReader();
    for (let step = await reader.read(), tail = ""; !step.done; step = await reader.read()) {
      if (element.test(tail + step.value)) return true;
      leftLength -= step.value.length;
      if (leftLength <= 0) return false;
      tail = step.value.slice(-32);
    }
  }
  return false;
}

/** Lists the files in the central directory of a zip. Source: APPNOTE.TXT 4.3.7, 4.3.12 and 4.3.16. */
function* partsOf(file: ArrayBuffer): Generator<{ path: string; open: () => ReadableStream<Uint8Array<ArrayBuffer>> }> {
  const view = new DataView(file);
  const [short, long] = [(at: number) => view.getUint16(at, true), (at: number) => view.getUint32(at, true)];
  let end = file.byteLength - 22;
  while (long(end) !== 0x06054b50) end--;
  for (let at = long(end + 16); long(at) === 0x02014b50; at += 46 + short(at + 28) + short(at + 30) + short(at + 32)) {
    const [isDeflated, sizeBytes, header] = [short(at + 10) === 8, long(at + 20), long(at + 42)];
    const open = () => {
      const start = header + 30 + short(header + 26) + short(header + 28);
      const stored = new Blob([new Uint8Array(file, start, sizeBytes)]).stream();
      return isDeflated ? stored.pipeThrough(new DecompressionStream("deflate-raw")) : stored;
    };
    yield { path: new TextDecoder().decode(new Uint8Array(file, at + 46, short(at + 28))), open };
  }
}
