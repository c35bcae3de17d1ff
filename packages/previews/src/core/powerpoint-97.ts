/** Reads the slides of a PPT file. MS-PPT, 2.1.2 describes how the current records are found. */
import { viewOf } from "./bytes.ts";

interface PptRecord {
  readonly type: number;
  readonly instance: number;
  readonly isContainer: boolean;
  readonly body: DataView;
}

/**
 * A slide or its notes page. The text of placeholders is stored in the document's slide list, and the text of other
 * shapes is stored in the sheet itself.
 */
interface Sheet {
  readonly id: number;
  readonly container: PptRecord | undefined;
  readonly listed: PptRecord[];
}

const types = { slideAtom: 1007, slidePersist: 1011, chars: 4000, bytes: 4008, slideList: 4080, userEdit: 4085 };
/** The `instance` of a slide list says what it lists. */
const listInstances = { slides: 0, notes: 2 };
const depthMax = 32;

/**
 * Returns the paragraphs of each slide and its notes, in slide show order. Returns undefined for files older than
 * PowerPoint 97, and throws a RangeError if a record is too short. The arguments are the file's "PowerPoint Document"
 * and "Current User" streams.
 */
export function readSlides(stream: Uint8Array, currentUser: Uint8Array): readonly (readonly string[])[] | undefined {
  const view = viewOf(stream);
  const lastEdit = currentUser.length < 20 ? undefined : recordAt(view, viewOf(currentUser).getUint32(16, true));
  if (lastEdit?.type !== types.userEdit) return undefined;
  const offsets = offsetsById(view, lastEdit);
  const byId = (id: number): PptRecord | undefined => recordAt(view, offsets.get(id) ?? Infinity);
  const lists = childrenOf(byId(lastEdit.body.getUint32(16, true))).filter(({ type }) => type === types.slideList);
  const sheetsOf = (instance: number): readonly Sheet[] => {
    const sheets: Sheet[] = [];
    for (const record of childrenOf(lists.find((list) => list.instance === instance))) {
      const { type, body } = record;
      if (type !== types.slidePersist) sheets.at(-1)?.listed.push(record);
      else sheets.push({ id: body.getUint32(12, true), container: byId(body.getUint32(0, true)), listed: [] });
    }
    return sheets;
  };
  const notesById = new Map(sheetsOf(listInstances.notes).map((notes) => [notes.id, notes]));
  return sheetsOf(listInstances.slides).map((slide) => {
    const notesId = childrenOf(slide.container)
      .find(({ type }) => type === types.slideAtom)
      ?.body.getUint32(16, true);
    const sheets = [slide, notesById.get(notesId ?? 0) ?? []].flat();
    const texts = sheets.flatMap(({ listed, container }) => textsIn([...listed, ...childrenOf(container)], 0));
    // An asterisk stands for a field, such as the slide number.
    return texts.filter((text) => text !== "*").flatMap((text) => text.split("\r"));
  });
}

/**
 * Returns the offset of each record's newest version. Each save appends a directory of the changed records and a
 * pointer to the previous save.
 */
function offsetsById(view: DataView, lastEdit: PptRecord): ReadonlyMap<number, number> {
  const offsets = new Map<number, number>();
  let [edit, editAt]: [PptRecord | undefined, number] = [lastEdit, Infinity];
  while (edit?.type === types.userEdit) {
    const directory = recordAt(view, edit.body.getUint32(12, true))?.body ?? viewOf(new Uint8Array());
    for (let at = 0; at + 4 <= directory.byteLength;) {
      const head = directory.getUint32(at, true);
      at += 4;
      const [firstId, idCount] = [head & 0xfffff, head >>> 20];
      for (let id = firstId; id < firstId + idCount; id++, at += 4)
        if (!offsets.has(id)) offsets.set(id, directory.getUint32(at, true));
    }
    const beforeAt: number = edit.body.getUint32(8, true);
    edit = beforeAt > 0 && beforeAt < editAt ? recordAt(view, beforeAt) : undefined;
    editAt = beforeAt;
  }
  return offsets;
}

function textsIn(records: readonly PptRecord[], depth: number): string[] {
  return records.flatMap((record) => {
    const { type, body } = record;
    if (type !== types.chars && type !== types.bytes)
      return depth < depthMax ? textsIn(childrenOf(record), depth + 1) : [];
    const isWide = type === types.chars;
    const codeAt = (index: number): number => (isWide ? body.getUint16(index * 2, true) : body.getUint8(index));
    const length = isWide ? body.byteLength >> 1 : body.byteLength;
    return Array.from({ length }, (_, index) => String.fromCharCode(codeAt(index))).join("");
  });
}

function childrenOf(parent: PptRecord | undefined): readonly PptRecord[] {
  const children: PptRecord[] = [];
  for (let at = 0; parent?.isContainer === true;) {
    const child = recordAt(parent.body, at);
    if (child === undefined) break;
    children.push(child);
    at += 8 + child.body.byteLength;
  }
  return children;
}

function recordAt(view: DataView, at: number): PptRecord | undefined {
  if (at + 8 > view.byteLength) return undefined;
  const head = view.getUint16(at, true);
  const lengthBytes = Math.min(view.getUint32(at + 4, true), view.byteLength - at - 8);
  const body = new DataView(view.buffer, view.byteOffset + at + 8, lengthBytes);
  return { type: view.getUint16(at + 2, true), instance: head >> 4, isContainer: (head & 15) === 15, body };
}
