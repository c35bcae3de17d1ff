import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import {
  counted,
  ignoringKinds,
  isHoldfastError,
  must,
  packedFileBytesMax,
  pinnedVersionsMax,
  recentVersionsMax,
  versionNameLengthMax,
} from "@holdfast/base";
import { formatTime } from "../../../output.ts";
import type { FileProgress } from "../../../progress.ts";
import { readerOfStream } from "../../../transfer/byte-reader.ts";
import { FinalError, newRequestId, sendChange } from "../../../transfer/retry.ts";
import { upload } from "../../../transfer/upload-file.ts";
import { openUploadMemory } from "../../../transfer/upload-memory.ts";
import type { StoredVersion, UploadTarget } from "../../../transfer/upload-parts.ts";
import { SourceChangedError, verifiedContent } from "./download.ts";
import type { Item } from "./inventory.ts";
import type { Job } from "./job.ts";
import type { Properties } from "./multistatus.ts";
import { readablePath } from "./paths.ts";
import { chooseVersions, fingerprintOf, isSameStamp, type Stamp } from "./plan.ts";
import { reasons } from "./reasons.ts";
import { versionsOf, type SourceVersion } from "./source.ts";

/** Holdfast keeps this many recent or pinned versions of a file (docs/reference/file-rules.md). */
const versionsMax = { copy: recentVersionsMax, pin: pinnedVersionsMax };
/** How often a file is downloaded if it changes during every download. */
const attemptsMax = 3;

/** Copies one file: first its older versions, oldest first, and then its current content. */
export class FileCopy {
  readonly #job: Job;
  readonly #file: Item;
  readonly #parentId: bigint;
  /** The file's current version in Holdfast. Every upload is conditional on it, so it never replaces anything else. */
  #head: (StoredVersion & Stamp) | undefined;
  /** Whether `#head` comes from a copy that has not been completed. */
  #isHeadUnfinished: boolean;

  constructor(job: Job, file: Item, parentId: bigint) {
    this.#job = job;
    this.#file = file;
    this.#parentId = parentId;
    const head = job.inventory.existingAt(file);
    this.#head = head;
    this.#isHeadUnfinished = job.journal.read(file.path).started.some((stamp) => head && isSameStamp(stamp, head));
  }

  /** Returns the stored file. Throws `nameTaken` or `versionConflict` if it was changed in Holdfast meanwhile. */
  async run(): Promise<StoredVersion & Stamp> {
    const { journal, settings } = this.#job;
    const { path } = this.#file;
    const versions = settings.versions === "skip" ? [] : await this.#listVersions();
    if (settings.versions !== "skip") await this.#storeOlder(versions, versionsMax[settings.versions]);
    const current = await this.#storeCurrent().catch((thrown: unknown) => {
      if (!this.#isHeadUnfinished || !(thrown instanceof FinalError)) throw thrown;
      throw new FinalError(thrown.kind, `${thrown.message} Holdfast has only an older version of this file.`);
    });
    const label = versions.find((version) => isSameStamp(version, current))?.versionLabel ?? "";
    if (label !== "") await this.#pinHead(label);
    const head = must(this.#head, "the file was stored");
    journal.recordCopied(path, fingerprintOf(current), head.versionId);
    return head;
  }

  /** If the source refuses to list the versions, this is reported, and only the current content is imported. */
  async #listVersions(): Promise<readonly SourceVersion[]> {
    const { source, report, limitSource, signal } = this.#job;
    const list = () => versionsOf(source, this.#file.properties, signal);
    const versions = await limitSource(list, signal).catch(ignoringKinds("denied"));
    if (versions === undefined)
      report.notImported(readablePath(this.#file.path), reasons.olderVersions, "the source refused to list them");
    return versions ?? [];
  }

  async #storeOlder(versions: readonly SourceVersion[], countMax: number): Promise<void> {
    const { inventory, report, settings } = this.#job;
    const shown = readablePath(this.#file.path);
    // The last version of an interrupted copy may still need its pin. Storing it again adds no second version.
    const state = { current: this.#file.properties, existing: this.#head, repeatsExisting: this.#isHeadUnfinished };
    const { chosen, omittedCount } = chooseVersions(versions, state, countMax);
    if (omittedCount > 0)
      report.notImported(
        shown,
        reasons.olderVersions,
        `the ${counted(omittedCount, "version")} before the newest ${countMax}`,
      );
    for (const version of chosen) {
      try {
        await this.#store(version.path, version);
      } catch (thrown) {
        if (!(thrown instanceof FinalError)) throw thrown;
        const detail = `the version of ${formatTime(version.modifiedAtMs ?? 0)}. ${thrown.message}`;
        report.notImported(shown, reasons.unreadableVersion, detail);
        continue;
      }
      report.count("older version");
      inventory.addOlderVersion(this.#file, must(this.#head, "the version was stored"));
      if (settings.versions === "pin" || version.versionLabel !== "") await this.#pinHead(version.versionLabel);
    }
  }

  /** Returns the properties of the content that was stored, which differ from the listing if the file has changed. */
  async #storeCurrent(): Promise<Properties> {
    const { source, report } = this.#job;
    let current = this.#file.properties;
    for (let attempt = 1; ; attempt++) {
      const { sizeBytes } = current;
      // The progress display lists a file only from the moment at which its bytes arrive.
      let progress: FileProgress | undefined;
      const shown = (): FileProgress => (progress ??= report.file(readablePath(this.#file.path), sizeBytes));
      try {
        await this.#store(source.rootPath + this.#file.path, current, (bytes) => shown().add(bytes));
        shown().done();
        return current;
      } catch (thrown) {
        progress?.failed();
        if (!(thrown instanceof SourceChangedError) || thrown.current.isFolder || attempt === attemptsMax) throw thrown;
        current = thrown.current;
      }
    }
  }

  /** Stores the content at `path` as the newest version. Only the current content has `onStored`. */
  async #store(path: string, listed: Properties, onStored?: (bytes: number) => void): Promise<void> {
    const { source, journal, settings } = this.#job;
    const stamp = { sizeBytes: listed.sizeBytes, modifiedAtMs: listed.modifiedAtMs ?? Date.now() };
    const head = this.#head;
    journal.recordStarted(this.#file.path, head !== undefined && this.#isHeadUnfinished ? [head, stamp] : [stamp]);
    const content = verifiedContent({
      client: source.client,
      path,
      listed,
      isImmutable: onStored === undefined,
      verifiesChecksums: settings.verifiesChecksums,
      signal: this.#job.signal,
    });
    const transfer = { ...stamp, content, identity: `${source.client.origin}${path} ${listed.etag}`, onStored };
    try {
      const { entryId, versionId } = await this.#send(transfer);
      this.#head = { entryId, versionId, ...stamp };
      this.#isHeadUnfinished = true;
    } finally {
      await content.return(undefined);
    }
  }

  async #send({ content, sizeBytes, modifiedAtMs, identity, onStored = () => undefined }: Transfer) {
    const { session, smallFiles, limitSource, limitTarget, signal } = this.#job;
    const ifVersionId = this.#head?.versionId;
    const place = { parentId: this.#parentId, name: this.#file.name };
    const condition =
      ifVersionId === undefined ? ({ conflict: "fail" } as const) : ({ conflict: "replace", ifVersionId } as const);
    const target: UploadTarget = { ...place, ...condition, requestId: newRequestId(), signal };
    const work = { session, target, modifiedAtMs, onStored };
    if (sizeBytes > packedFileBytesMax) {
      const { server } = session.profile;
      const source = `${identity} ${ifVersionId}`;
      const memory = openUploadMemory({ ...place, server, conflict: target.conflict, source, sizeBytes, modifiedAtMs });
      return limitSource(() => upload({ ...work, memory }, readerOfStream(content, sizeBytes)), signal);
    }
    const bytes = await limitSource(() => buffer(content), signal);
    const batched = await smallFiles.tryPutContent(bytes, modifiedAtMs, target);
    if (batched === undefined)
      return limitTarget(() => upload(work, readerOfStream(Readable.from([bytes]), sizeBytes)), signal);
    onStored(sizeBytes);
    return batched;
  }

  async #pinHead(label: string): Promise<void> {
    const { session, report, limitTarget, signal } = this.#job;
    const { entryId, versionId } = must(this.#head, "only a stored version is pinned");
    const name = label.slice(0, versionNameLengthMax).toWellFormed();
    const request = { entryId, versionId, isKept: true, ...(name === "" ? {} : { name }) };
    try {
      await limitTarget(() => sendChange(session.drive.keepVersion, request, signal), signal);
    } catch (thrown) {
      if (!isHoldfastError(thrown, "precondition", "invalidArgument", "denied")) throw thrown;
      report.notImported(readablePath(this.#file.path), reasons.unpinned, thrown.message);
    }
  }
}

interface Transfer {
  readonly content: AsyncIterable<Uint8Array>;
  readonly sizeBytes: number;
  readonly modifiedAtMs: number;
  /** Names the content, so that a later run can continue an upload in parts. */
  readonly identity: string;
  readonly onStored: ((bytes: number) => void) | undefined;
}
