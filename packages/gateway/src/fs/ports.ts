import type { ClientId } from "@holdfast/base";

/** Re-exports the interfaces to masters and chunkservers, which `@holdfast/client` implements. */
export type {
  ByteRange,
  CommandCase,
  CommandOptions,
  FileBytes,
  LocatedFile,
  MasterClient as Masters,
  RequestScope,
  WrittenBytes,
} from "@holdfast/client";
export { patient } from "@holdfast/client";

/** What a session or an app password allows. Sessions allow everything that their account may do. */
export interface Access {
  /** A program with an app password: it can only use files. */
  readonly isApp: boolean;
  readonly isReadOnly: boolean;
  /** Also: empty the trash, and delete or unpin versions. */
  readonly mayDeletePermanently: boolean;
  /** Its deletions bypass the trash wherever it may delete permanently. Default false. */
  readonly bypassesTrash?: boolean;
  /** An S3 key with the Object Lock permission. Default false. */
  readonly mayLockObjects?: boolean;
  /** The only folder that can be used; 0 = all files. */
  readonly folderId: bigint;
}

/** Somebody who came by a link. See `holdfast.master.v1.LinkPrincipal`. */
interface Visitor {
  readonly visitorId: bigint;
  /** Whose share of the gateway's resources the visitor uses. */
  readonly client: ClientId;
  readonly senderName: string;
  readonly passwordRevision: number;
  readonly isUploadOnly: boolean;
  /** As of the beginning of the request. */
  readonly uploadBytesLeft: bigint;
}

/** The signed-in user, or the visitor of a link. Ids are `bigint` as on the wire; the gateway only compares them. */
export interface Caller {
  /** Of a visitor: the link's id, which no account has. */
  readonly userId: bigint;
  readonly visitor?: Visitor;
  readonly email: string;
  /** The person's name, which can be empty; absent for an app password. */
  readonly name?: string;
  readonly isAdmin: boolean;
  /** The user's root folder, or the folder to which the access is limited. */
  readonly rootEntryId: bigint;
  readonly access: Access;
  /** By the leader's clock; absent for a session. */
  readonly appPasswordCreatedAtMs?: number;
  /** When the user last gave the password in this session, by this machine's clock; 0 for an app password. */
  readonly confirmedAtMs: number;
  /** The last use that the masters have recorded. The address is empty if it is unknown. */
  readonly lastUse: { readonly atMs: number; readonly address: string };
  /** Identifies the session or the app password, but cannot be used to sign in. */
  readonly tokenSha256: Uint8Array;
  /** Expiry by the leader's clock. */
  readonly expiresAtMs: number;
  /** The browser's cookie expires after this time without requests. */
  readonly idleMs: number;
}
