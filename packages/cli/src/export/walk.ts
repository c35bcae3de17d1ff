/** Decides where each item of an export goes, and creates the folders. */
import { encodeUtf8 } from "@holdfast/base";
import type { Catalogue, CatalogueItem, CatalogueOwner, CatalogueVersion } from "@holdfast/catalogue";
import { threadDocument } from "../comment-document.ts";
import { joinLocal } from "../local/walk-local.ts";
import { makeFolder, workFolderName } from "./export-folder.ts";
import { extensionOf, LocalNames, type NameRules } from "./local-names.ts";
import { fileNameTime, type Exported, type ExportReport } from "./report.ts";

/** The part of a catalogue that is exported. */
export interface Selection {
  /** Undefined for all accounts and team folders. */
  readonly owner: CatalogueOwner | undefined;
  /** The items from below the owner's root folder down to the one that is exported. Empty for everything. */
  readonly path: readonly CatalogueItem[];
  readonly withVersions: boolean;
  readonly withTrash: boolean;
}

/** The content of a file that is to be written. */
export type ExportContent = Pick<CatalogueVersion, "sizeBytes" | "modifiedAtMs" | "extents" | "inlineContent">;

/** A file that is to be written, or a folder whose contents have all been listed. */
export type ExportStep =
  | (Exported & { readonly version: ExportContent })
  | (Exported & { readonly version?: undefined; readonly modifiedAtMs: number });

/** A place in the export. `isInTrash` applies to everything below it. */
interface Place extends Exported {
  readonly isInTrash: boolean;
}

const ownFolders = {
  versions: "Older versions",
  trash: "Trash",
  longPaths: "Long paths",
  comments: "Comments",
} as const;
/**
 * A folder with a longer path is exported to "Long paths" instead. The limit leaves room for a file name, and for the
 * longer path of an older version, within the system's limit of 4,096 or 1,024 bytes.
 */
const folderPathBytesMax = (process.platform === "linux" ? 4096 : 1024) - 384;

/** Walks the selected items in the order of the web app. */
export class ExportWalk {
  readonly #catalogue: Catalogue;
  readonly #selection: Selection;
  readonly #root: Buffer;
  readonly #rules: NameRules;
  readonly #report: ExportReport;

  constructor(
    catalogue: Catalogue,
    selection: Selection,
    { root, rules, report }: { readonly root: Buffer; readonly rules: NameRules; readonly report: ExportReport },
  ) {
    this.#catalogue = catalogue;
    this.#selection = selection;
    this.#root = root;
    this.#rules = rules;
    this.#report = report;
  }

  /** Returns the number of selected files, and the size of all selected versions. */
  totals(): { readonly fileCount: number; readonly sizeBytes: number } {
    const { owner: only, path, withVersions, withTrash } = this.#selection;
    const sum = { fileCount: 0, sizeBytes: 0 };
    const add = (item: CatalogueItem): void => {
      const { fileCount, bytes, oldBytes } = this.#catalogue.totals(item);
      sum.fileCount += fileCount;
      sum.sizeBytes += bytes + (withVersions ? oldBytes : 0);
    };
    for (const owner of only === undefined ? this.#catalogue.owners() : [only]) {
      add(path.at(-1) ?? owner.root);
      if (withTrash) for (const item of this.#catalogue.trash(owner)) add(item);
    }
    return sum;
  }

  /** Yields the steps of the export. An item's folder exists by the time that its step is yielded. */
  *steps(): Generator<ExportStep> {
    const { owner: only, path, withTrash } = this.#selection;
    const names = new LocalNames(this.#rules);
    for (const name of [workFolderName, ...Object.values(ownFolders)]) names.reserve(name);
    // Items that are not selected get a name too, so that a partial export uses the same names as a complete one.
    for (const owner of this.#catalogue.owners()) {
      const { name, isChanged } = names.claim({ ...owner.root, name: owner.name }, { isChild: false });
      if (only !== undefined && only.ownerId !== owner.ownerId) continue;
      const place = { owner: owner.name, path: "", localPath: joinLocal(this.#root, name), isInTrash: false };
      if (isChanged) this.#report.renamed(described(place));
      yield* this.#folder(owner.root, place, path);
      if (withTrash) yield* this.#trash(owner, name);
    }
  }

  *#trash(owner: CatalogueOwner, ownerName: Buffer): Generator<ExportStep> {
    const localPath = joinLocal(this.#ownFolder("trash"), ownerName);
    const trash = { owner: owner.name, path: "", localPath, isInTrash: true };
    const names = new LocalNames(this.#rules);
    for (const item of this.#catalogue.trash(owner)) {
      if (!this.#makeFolders(trash, localPath)) return;
      yield* this.#item(item, this.#placeIn(trash, item, names.claim(item, { isChild: false })), []);
    }
  }

  #item(item: CatalogueItem, place: Place, wanted: readonly CatalogueItem[]): Generator<ExportStep> {
    return item.isFolder ? this.#folder(item, place, wanted) : this.#file(item, place);
  }

  *#folder(folder: CatalogueItem, usual: Place, [next, ...rest]: readonly CatalogueItem[]): Generator<ExportStep> {
    const isTooLong = usual.localPath.length > folderPathBytesMax;
    const moved = () => joinLocal(this.#ownFolder("longPaths"), Buffer.from(String(folder.entryId)));
    const place = isTooLong ? { ...usual, localPath: moved() } : usual;
    if (isTooLong) this.#report.renamed(described(place));
    if (!this.#makeFolders(place, place.localPath, { hasParent: !isTooLong })) return;
    const names = new LocalNames(this.#rules, (name) => this.#catalogue.childNamed(folder, name) !== undefined);
    for (const child of this.#catalogue.children(folder)) {
      const name = names.claim(child, { isChild: true });
      if (next === undefined || next.entryId === child.entryId)
        yield* this.#item(child, this.#placeIn(place, child, name), rest);
    }
    if (next === undefined && this.#selection.withVersions)
      for (const hidden of this.#catalogue.hiddenFiles(folder)) {
        const name = names.claim(hidden, { isChild: false });
        const hiddenPlace = { ...place, path: `${place.path}/${hidden.name}` };
        const localPath = joinLocal(place.localPath, name.name);
        if (name.isChanged)
          this.#report.renamed(described({ ...hiddenPlace, localPath: this.#versionsPath(localPath) }));
        yield* this.#olderVersions(hidden, this.#catalogue.versions(hidden), { ...hiddenPlace, localPath });
        yield* this.#comments(hidden, { ...hiddenPlace, localPath });
      }
    yield { ...described(place), modifiedAtMs: folder.modifiedAtMs };
  }

  *#file(file: CatalogueItem, place: Place): Generator<ExportStep> {
    yield { ...described(place), version: this.#catalogue.currentVersion(file) };
    if (this.#selection.withVersions && file.entry.versionCount > 1)
      yield* this.#olderVersions(file, this.#catalogue.versions(file).slice(0, -1), place);
    yield* this.#comments(file, place);
  }

  /** Each file gets a folder for its comments, because adding ".json" to its name could make it too long or ambiguous. */
  *#comments(file: CatalogueItem, place: Place): Generator<ExportStep> {
    const threads = this.#catalogue.comments(file);
    if (threads.length === 0) return;
    const folder = joinLocal(this.#ownFolder("comments"), this.#relative(place.localPath));
    const localPath = joinLocal(folder, Buffer.from("comments.json"));
    const target = { ...place, path: `${place.path} (comments)`, localPath };
    if (!this.#makeFolders(target, folder)) return;
    const { owner, path, isInTrash } = place;
    const document = { owner, path, isInTrash, entryId: String(file.entryId), threads: threads.map(threadDocument) };
    const inlineContent = encodeUtf8(`${JSON.stringify(document, undefined, 2)}\n`);
    const timesMs = threads.flatMap(({ resolvedAtMs, comments }) => [
      resolvedAtMs,
      ...comments.flatMap(({ createdAtMs, editedAtMs }) => [createdAtMs, editedAtMs]),
    ]);
    const sizeBytes = inlineContent.length;
    const { counts } = this.#report.progress;
    this.#report.progress.setTotals(counts.filesTotal + 1, counts.bytesTotal + sizeBytes);
    const version = { sizeBytes, modifiedAtMs: Math.max(...timesMs.map(Number)), extents: [], inlineContent };
    yield { ...described(target), version };
  }

  *#olderVersions(file: CatalogueItem, versions: readonly CatalogueVersion[], place: Place): Generator<ExportStep> {
    const folder = this.#versionsPath(place.localPath);
    if (!this.#makeFolders({ ...place, path: `${place.path} (older versions)` }, folder)) return;
    for (const version of versions) {
      const name = `${fileNameTime(version.createdAtMs)} (${version.versionId})${extensionOf(file.name)}`;
      const path = `${place.path} (version ${version.versionId})`;
      this.#report.progress.counts.filesTotal++;
      yield { ...described({ ...place, path, localPath: joinLocal(folder, Buffer.from(name)) }), version };
    }
  }

  #placeIn(parent: Place, item: CatalogueItem, { name, isChanged }: ReturnType<LocalNames["claim"]>): Place {
    const place = { ...parent, path: `${parent.path}/${item.name}`, localPath: joinLocal(parent.localPath, name) };
    if (isChanged) this.#report.renamed(described(place));
    return place;
  }

  /** Returns the folder for the older versions of the file at `localPath`. */
  #versionsPath(localPath: Buffer): Buffer {
    return joinLocal(this.#ownFolder("versions"), this.#relative(localPath));
  }

  #ownFolder(kind: keyof typeof ownFolders): Buffer {
    return joinLocal(this.#root, Buffer.from(ownFolders[kind]));
  }

  #relative(localPath: Buffer): Buffer {
    return localPath.subarray(joinLocal(this.#root, Buffer.alloc(0)).length);
  }

  /** Creates a folder and any missing ancestors, without following links. Reports a failure and returns false. */
  #makeFolders(place: Place, folder: Buffer, { hasParent = false } = {}): boolean {
    const start = folder.length - this.#relative(folder).length;
    const topEnd = folder.indexOf("/", start);
    try {
      // The topmost folders are private, because they contain other people's files.
      for (let end = hasParent ? -1 : topEnd; end >= 0; end = folder.indexOf("/", end + 1))
        makeFolder(folder.subarray(0, end), { isPrivate: end === topEnd });
      makeFolder(folder, { isPrivate: topEnd < 0 });
      return true;
    } catch (error) {
      this.#report.failed(
        described({ ...place, path: `${place.path}/ and everything in it`, localPath: folder }),
        error,
      );
      return false;
    }
  }
}

function described({ owner, path, localPath, isInTrash }: Place): Exported {
  return { owner, path: `${path || "/"}${isInTrash ? " (in the trash)" : ""}`, localPath };
}
