import { captionOf, copyKeyOf, pairKeyOf, timeOf, type PhotoFile, type PhotoTags } from "../photo.ts";
import { unreadTimeMs, type IndexedPhoto, type PhotoRange, type PhotoVersion } from "../search-index.ts";
import type { Statements } from "./statements.ts";

/** `tags` is the JSON of `PhotoTags`, or null until the file is read. The columns after it follow from the others. */
export const photoSchema = `
  CREATE TABLE IF NOT EXISTS photos (
    entry_id INTEGER PRIMARY KEY, parent_id INTEGER NOT NULL, name TEXT NOT NULL, modified_at_ms INTEGER NOT NULL,
    content_key TEXT NOT NULL, tags TEXT, time_ms INTEGER NOT NULL DEFAULT ${unreadTimeMs}, is_utc INTEGER,
    is_undated INTEGER NOT NULL DEFAULT 0, pair_key TEXT, copy_key TEXT
  );
  CREATE INDEX IF NOT EXISTS timeline ON photos (is_undated, time_ms, entry_id);
  CREATE INDEX IF NOT EXISTS albums ON photos (parent_id, is_undated, time_ms, entry_id);
  CREATE INDEX IF NOT EXISTS copies ON photos (copy_key, entry_id);
  CREATE INDEX IF NOT EXISTS pairs ON photos (parent_id, pair_key) WHERE pair_key IS NOT NULL;`;

/** If more files in a folder have the same pair key, the later ones stay unpaired. */
const groupFilesMax = 16;
/** If the caller cannot see any of this many older copies of a photo, the photo counts as the original. */
const originalsMax = 8;

const groupOfPhoto = `
  SELECT json_group_array(json_object('entryId', entry_id, 'versionId', version_id, 'copyKey', copy_key)) FROM (
    SELECT entry_id, version_id, copy_key FROM photos mate INDEXED BY pairs JOIN files USING (entry_id)
    WHERE mate.parent_id = photo.parent_id AND mate.pair_key = photo.pair_key ORDER BY entry_id LIMIT ${groupFilesMax}
  )`;

interface ListedRow extends PhotoVersion {
  readonly timeMs: number;
  readonly isUtc: number | null;
  readonly isUndated: number;
  readonly tags: string | null;
  readonly mates: string;
}

/** The photos and videos in an owner's index. Each of them also has a row in `files`. */
export class PhotoTable {
  readonly #sql: Statements;

  constructor(sql: Statements) {
    this.#sql = sql;
  }

  has(entryId: number): boolean {
    return this.#sql.value("SELECT 1 FROM photos WHERE entry_id = ?", entryId) !== undefined;
  }

  /** Adds or updates a file. Returns its caption if the file has changed and its tags are known. */
  note(entryId: number, { parentId, name, modifiedAtMs, contentKey }: PhotoFile): string | undefined {
    const [changed] = this.#sql.rows<Pick<ListedRow, "tags">>(
      `INSERT INTO photos (entry_id, parent_id, name, modified_at_ms, content_key) VALUES (?1, ?2, ?3, ?4, ?5)
       ON CONFLICT DO UPDATE SET (parent_id, name, modified_at_ms, content_key) = (?2, ?3, ?4, ?5)
       WHERE (parent_id, name, modified_at_ms, content_key) != (?2, ?3, ?4, ?5) RETURNING tags`,
      entryId,
      parentId,
      name,
      modifiedAtMs,
      contentKey,
    );
    return typeof changed?.tags === "string" ? this.store(entryId, JSON.parse(changed.tags) as PhotoTags) : undefined;
  }

  /** Stores the tags of a file, and returns its caption. Returns undefined if the file is unknown. */
  store(entryId: number, tags: PhotoTags): string | undefined {
    const select =
      "SELECT parent_id parentId, name, modified_at_ms modifiedAtMs, content_key contentKey FROM photos WHERE entry_id = ?";
    const [file] = this.#sql.rows<PhotoFile>(select, entryId);
    if (file === undefined) return undefined;
    const time = timeOf(file, tags);
    this.#sql.run(
      "UPDATE photos SET tags = ?, time_ms = ?, is_utc = ?, is_undated = ?, pair_key = ?, copy_key = ? WHERE entry_id = ?",
      JSON.stringify(tags),
      time.timeMs,
      Number(time.isUtc),
      Number(time.isUndated === true),
      pairKeyOf(file, tags) ?? null,
      copyKeyOf(file, time),
      entryId,
    );
    return captionOf(time.timeMs, tags);
  }

  remove(entryId: number): void {
    this.#sql.run("DELETE FROM photos WHERE entry_id = ?", entryId);
  }

  originals(files: readonly PhotoVersion[]): PhotoVersion[] {
    return this.#sql.rows<PhotoVersion>(
      `SELECT DISTINCT photo.entry_id entryId, version_id versionId, copy_key copyKey
       FROM json_each(?) file CROSS JOIN photos photo CROSS JOIN files USING (entry_id) WHERE photo.entry_id IN (
         SELECT entry_id FROM photos INDEXED BY copies
         WHERE copy_key = file.value ->> 'copyKey' AND entry_id < file.value ->> 'entryId' AND parent_id != 0
         ORDER BY entry_id LIMIT ${originalsMax}
       )`,
      JSON.stringify(files),
    );
  }

  list({ start, end, limit, isUndated, within }: PhotoRange): IndexedPhoto[] {
    const [low, high, direction] = start.timeMs < end.timeMs ? [start, end, "ASC"] : [end, start, "DESC"];
    const order = `ORDER BY time_ms ${direction}, entry_id ${direction} LIMIT ?5`;
    const nearest = (index: string, condition: string) =>
      (isUndated === undefined ? [false, true] : [isUndated])
        .map(
          (value) => `SELECT * FROM (
            SELECT entry_id FROM photos ${index} WHERE ${condition} AND is_undated = ${Number(value)}
            AND (time_ms, entry_id) > (?1, ?2) AND (time_ms, entry_id) < (?3, ?4) ${order}
          )`,
        )
        .join(" UNION ");
    // A file that was moved to the trash has no parent.
    const ids =
      within === undefined
        ? nearest("INDEXED BY timeline", "parent_id != 0")
        : `${nearest("INDEXED BY albums", "parent_id IN (SELECT value FROM json_each(?6))")} UNION
           ${nearest("NOT INDEXED", "entry_id IN (SELECT value FROM json_each(?7))")}`;
    const lists = within === undefined ? [] : [within.folderIds, within.fileIds].map((list) => JSON.stringify(list));
    const values = [low.timeMs, low.entryId, high.timeMs, high.entryId, limit, ...lists];
    const rows = this.#sql.rows<ListedRow>(
      `SELECT entry_id entryId, version_id versionId, time_ms timeMs, is_utc isUtc, is_undated isUndated, tags,
         copy_key copyKey, (${groupOfPhoto}) mates
       FROM photos photo NOT INDEXED JOIN files USING (entry_id) WHERE entry_id IN (${ids}) ${order}`,
      ...values,
    );
    return rows.map(({ isUtc, tags, mates, ...row }) => ({
      ...row,
      isUtc: isUtc === 1,
      isUndated: row.isUndated === 1,
      tags: tags === null ? undefined : (JSON.parse(tags) as PhotoTags),
      group: JSON.parse(mates) as PhotoVersion[],
    }));
  }
}
