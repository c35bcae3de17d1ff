/** What another protocol on top of WebDAV adds to it. `serve.ts` serves the methods for any dialect (ADR 59). */
import type { HoldfastError } from "@holdfast/base";
import type { DeadProperty } from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Clock } from "@holdfast/runtime";
import type { Thumbnails } from "@holdfast/previews";
import type { Caller } from "../fs/caller.ts";
import type { FileHasher } from "../fs/file-hasher.ts";
import type { Attributes, FileSystem } from "../fs/file-system.ts";
import type { OwnUsage } from "../fs/own-usage.ts";
import type { Ref, Target, TransferRules, WriteRules } from "../fs/refs.ts";
import type { FileBody } from "../fs/write/file-commit.ts";
import type { Exchange, IncomingMessage } from "../http/exchange.ts";
import type { XmlName } from "../http/xml-parser.ts";
import type { ConditionList } from "./if-header.ts";

/** The hooks may throw any `HoldfastError`, and a `DavError` for a status of their own. */
export interface Dialect {
  /**
   * How many of the first names of an address lead to the caller's top folder: 1 for ["dav", "a.txt"]. Undefined if the
   * address is not among the caller's files. It is also asked about `Destination` and the addresses in `If`.
   */
  rootDepthOf(names: readonly string[], caller: Caller): number | undefined;
  /** The namespaces of `properties` by their prefixes. "d" is always that of WebDAV, and "w" that of Windows. */
  readonly namespaces?: Namespaces;
  /** More live properties, or other values for those of WebDAV. */
  readonly properties?: readonly LiveProperty<Resource>[];
  /** What PROPPATCH can set besides. All other live properties are protected. */
  readonly writableProperties?: readonly WritableProperty[];
  /** Returns a function that PROPFIND awaits for each page of entries before it writes their properties, if one is needed. */
  prepareEntries?(request: DavRequest, names: readonly XmlName[]): PrepareEntries | undefined;
  /** Whether none of this client's requests is a step of a save. */
  sendsOnlyResults?(request: IncomingMessage): boolean;
  /** Whether this client is still shown "Shared with me" after its last share has ended. */
  keepsSharedFolder?(request: IncomingMessage): boolean;
  /** Whether "Shared with me" shows this client a placeholder for each folder that has disappeared from it. */
  keepsAbsentShares?(request: IncomingMessage): boolean;
  /** Adds what further headers of a PUT say. Nothing of the body has been read yet. */
  prepareWrite?(request: DavRequest, write: Write): Write;
  /** The same for COPY and MOVE. */
  prepareTransfer?(request: DavRequest, rules: TransferRules): TransferRules;
  /** Sets further headers of a successful GET, HEAD, PUT, MKCOL, COPY or MOVE. */
  setHeaders?(request: DavRequest, subject: Answered): void;
  /** Changes how an error is answered. */
  adjustError?(answer: ErrorAnswer, error: HoldfastError, request: IncomingMessage): ErrorAnswer;
}

/** May add values to the entries. */
export type PrepareEntries = (entries: readonly Entry[]) => Promise<void>;

export type Namespaces = Readonly<Record<string, string>>;

/** A request of somebody who has signed in. */
export interface DavRequest {
  readonly exchange: Exchange;
  readonly caller: Caller;
  readonly dialect: Dialect;
  /** When it came, in ms since 1970. */
  readonly nowMs: number;
  /** Whether it may be a step of a save (ADR 57). */
  readonly isSaving: boolean;
  /** Those of its `If` header. `files` presents their lock tokens. */
  readonly ifLists: readonly ConditionList[];
  /** For all reads, and for one change; `next` gives another. */
  readonly files: FileSystem;
  /** Asks the masters once, however often it is called. */
  readonly usage: () => Promise<OwnUsage>;
  readonly thumbnails: Thumbnails;
  readonly hasher: FileHasher;
  readonly clock: Clock;
}

/** Where an address leads among the caller's files. Nothing needs to be there. */
export interface Place {
  /** For `FileSystem`, in NFC. */
  readonly path: string;
  /** Undefined for the top folder. */
  readonly target: Target | undefined;
  /** The address as a path with the Drive's base path, without a slash at the end. It needs no escaping in XML. */
  readonly href: string;
  /** The same of the top folder. */
  readonly rootHref: string;
}

/** A file or folder in a multistatus answer. */
export interface Resource {
  readonly entry: Entry;
  /** The folders above it, the top first. */
  readonly ancestors: readonly Entry[];
  /** As `Place.href`, with a slash at the end of a folder's. */
  readonly href: string;
  /** The path of the folder that it is in; undefined for the top folder. */
  readonly folderPath: string | undefined;
  readonly deadProperties?: readonly DeadProperty[] | undefined;
}

/** Returns the content of a property's element as XML, with text escaped. Undefined if the subject does not have it. */
export type ValueOf<Subject> = (subject: Subject) => string | undefined;

/** A property that the server computes. */
export type LiveProperty<Subject> = {
  /** With its prefix, such as "d:getetag". */
  readonly name: string;
  /** Otherwise it has to be asked for by name. */
  readonly isInAllprop?: boolean;
} & (
  | { readonly read: ValueOf<Subject> }
  /** For values that need a request to the masters. Called once for an answer, and only if the property is wanted. */
  | { readonly prepare: (request: DavRequest) => Promise<ValueOf<Subject>> }
);

/** A live property that PROPPATCH can set. */
export interface WritableProperty {
  /** With its prefix. */
  readonly name: string;
  /**
   * What a value does; `text` is undefined for a removal. Returns attributes, which are set together with all others of the
   * request; or a change of its own, which follows them; or undefined for a value that can't be used.
   */
  parse(text: string | undefined): Attributes | ((files: FileSystem, at: Ref) => Promise<unknown>) | undefined;
}

/** The arguments of `FileSystem.write`. */
export interface Write {
  readonly body: FileBody;
  readonly rules: WriteRules;
}

/** What was read, stored or made. */
export interface Answered {
  readonly entryId: bigint;
  /** With its quotes. */
  readonly etag: string;
  /** After a PUT it is not known. */
  readonly entry?: Entry;
}

export interface ErrorAnswer {
  readonly status: number;
  /** XML that goes into `d:error` before the message. It may use the prefixes "d" and "s" (sabre/dav). */
  readonly detail: string;
}
