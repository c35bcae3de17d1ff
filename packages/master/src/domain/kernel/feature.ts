import type { MessageShape } from "@bufbuild/protobuf";
import type { featureLevels, Principal, Result } from "@holdfast/base";
import type { ChunkPlace } from "@holdfast/proto/master/v1/content";
import type { QueryService } from "@holdfast/proto/master/v1/queries";
import type { Unreadable } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { TableReader, Tables } from "../store/tables.ts";
import type { Action, ActivityRule } from "./activity.ts";
import type { CommandOf, DomainCommand } from "./commands.ts";
import type { DecideContext, DecideResult, Decision, Refusal } from "./decision.ts";
import type { DomainEvent, EventKind, EventOf } from "./events.ts";
import type { EvolveContext } from "./evolve-context.ts";
import type { NotificationRule } from "./notifications.ts";

/** The feature level from which something may be used (ADR 26). "first": every supported release knows it. */
export type Since = "first" | keyof typeof featureLevels;

/**
 * Something that a request names, with the access that it needs to it. The dispatcher calls it with the principal; a
 * refusal ends the request. `kernel/resources.ts` and `files/tree/access.ts` have them.
 */
export type Resource<T> = (tables: TableReader, principal: Principal) => Result<T, Refusal>;

/** Resources by the names under which `decide` or `answer` gets them. They are resolved in this order. */
export type Resources = Readonly<Record<string, Resource<unknown>>>;

/**
 * What the dispatcher found for each resource. The compiler checks `decide` once before it knows what `access` returns;
 * `never` lets it pass that round.
 */
export type Granted<R extends Resources> = string extends keyof R
  ? never
  : { readonly [K in keyof R]: R[K] extends Resource<infer T> ? T : never };

/** For a decision whose later events depend on its earlier ones: see `createDraft`. */
export interface MayDraft {
  readonly evolve: (tables: Tables, event: DomainEvent, context: EvolveContext) => void;
}

/** For a check that applies to the events of all features, and so needs their declarations. */
export interface ReadsDeclarations {
  readonly rulesOfEvent: (event: DomainEvent) => EventRules<DomainEvent>;
}

/** For a decision that deletes a folder which nobody asked to delete. */
export interface SparesFolders {
  /** The folders whose ids other features keep for an account. */
  readonly foldersInUse: (tables: TableReader, userId: number) => ReadonlySet<number>;
}

/**
 * What the caller wants, which tells a retry from another request with the same request id (ADR 36). Leave out what may
 * differ in a retry, such as chunk ids, times and salts. Every release must give the same, so add values at the end.
 * With `aspects`, each is compared by itself, and only if both requests state it.
 */
export type RequestIdentity = readonly unknown[] | { readonly aspects: readonly (readonly unknown[] | undefined)[] };

/** "allow" is for commands that free space, or without which none can be freed, and for those that take access away. */
type OnFullDisk = "allow" | "refuse";

/** Everything that the master has to know about a command. */
export interface CommandRules<C, R extends Resources> {
  readonly since: Since;
  /** While the disk of the leading master is nearly full. */
  readonly onFullDisk: OnFullDisk | ((command: C, tables: TableReader) => OnFullDisk);
  readonly identify: (command: C) => RequestIdentity;
  readonly access: (command: C, tables: TableReader) => R;
  /** Gets what `access` named. It never learns the principal, so it can't judge access in a way of its own. */
  readonly decide: (
    tables: TableReader,
    command: C,
    context: DecideContext & MayDraft & SparesFolders & Granted<R>,
  ) => DecideResult;
}

/** What those who watch the change feed are told of. */
export type FeedChange =
  /** `sourceParentId`: the folder that it left; 0 = it is new, or comes from the trash; absent = it stayed. */
  | { readonly kind: "entry"; readonly entryId: number; readonly sourceParentId?: number }
  | { readonly kind: "entryGone"; readonly entryId: number; readonly ownerId: number }
  | { readonly kind: "trashGone"; readonly ownerId: number }
  | {
      readonly kind: "personalList";
      readonly userId: number;
      readonly list: "starred" | "recent" | "notifications" | "dueEmails" | "appPasswords";
    }
  /** What is shared with a person or a group has changed; 0 = with anybody. */
  | { readonly kind: "access"; readonly granteeId: number }
  | { readonly kind: "node"; readonly nodeId: number }
  | { readonly kind: "account"; readonly userId: number }
  | { readonly kind: "sessionGone"; readonly tokenSha256: Uint8Array }
  | { readonly kind: "placement" };

/** The entry whose recovery record is out of date (0 = none), or the account that emptied its trash (ADR 34). */
export type JournalChange = { readonly entryId: number } | { readonly emptiedOwnerId: number };

/** A line in the recent activity of an account. */
export interface Incident {
  readonly userId: number;
  readonly address?: string;
  readonly subject?: string;
}

/** The kinds by which administrators filter the timeline. */
export const timelineKinds = ["failure", "election", "repair", "change", "account"] as const;

/** What the timeline needs to know about an event besides its summary. */
export interface TimelineInfo {
  readonly kind: (typeof timelineKinds)[number];
  /** Default "info". "ok": something is well again. */
  readonly severity?: "info" | "ok" | "warning" | "critical";
  /** A second line, without a capital and a full stop. */
  readonly detail?: string;
  /** What it is about; 0 = none. An event about a node is also listed for the node's machine. */
  readonly nodeId?: number;
  readonly machineId?: number;
  /** It can come in floods, so further ones about the same node are only counted for a while. */
  readonly isRepetitive?: boolean;
}

/**
 * Everything that the master has to know about an event. `changesAccess`, `activity` and `notifications` read the
 * tables as they are before the event. The other keys that describe it read them as they are afterwards.
 */
export interface EventRules<E> {
  /** A decision that has the event below this level is refused. */
  readonly since: Since;
  /** Applies it to the tables. It can't refuse. */
  readonly evolve: (tables: Tables, event: E, context: EvolveContext) => void;
  /** One line for administrators in plain words: names instead of ids, durations instead of times, and no secrets. */
  readonly describe: (event: E, tables: TableReader) => string;
  /** For open pages and the gateways' caches. An entry can't leave a folder while that is being copied. */
  readonly changes: "none" | ((event: E, tables: TableReader) => readonly FeedChange[]);
  /** Locks refuse every event that `changes` an entry, unless it has this: it leaves names and content as they are. */
  readonly passesLocks?: true;
  /** For an event that stores more about its entry. It is refused when the owner has reached the metadata limit. */
  readonly addsMetadata?: true;
  /** For an event that may change who can share or edit something. It starts the reviews of links and carried shares. */
  readonly changesAccess?: true | ((event: E, tables: TableReader) => boolean);
  /** For what moves or deletes entries; otherwise a restore would undo it. */
  readonly journal: "none" | ((event: E, tables: TableReader) => JournalChange);
  /** The page needs a sentence for each event that has one. */
  readonly incident: "none" | ((event: E) => Incident);
  /** For what administrators see without asking for all events; undefined leaves this one out. */
  readonly timeline: "none" | ((event: E, tables: TableReader) => TimelineInfo | undefined);
  /** What users see in the activity of a file or folder. The rules are applied in this order. */
  readonly activity: readonly ActivityRule<E>[];
  /** Who is notified, in the web app and by e-mail. `changes` has to tell their open pages. */
  readonly notifications: readonly NotificationRule<E>[];
}

/** The `timeline` of an event about an account. */
export function accountEvent(): TimelineInfo {
  return { kind: "account" };
}

/** The `timeline` of a change to the whole cluster. */
export function clusterChange(): TimelineInfo {
  return { kind: "change" };
}

/** The defaults for an event about files and folders. It still has to declare its `activity`. */
export const aboutFiles = { incident: "none", timeline: "none", notifications: [] } as const;

/** The defaults for an event that changes what open pages show of an entry, without moving or deleting it. */
export const aboutEntry = {
  ...aboutFiles,
  changes: ({ entryId }: { readonly entryId: number }) => [{ kind: "entry", entryId } as const],
  journal: "none",
} as const;

/** What holds for every event about chunks, nodes and machines. */
export const aboutCluster = { journal: "none", incident: "none", activity: [], notifications: [] } as const;

/** What holds for an event that only its own feature cares about. */
export const unannounced = { ...aboutFiles, changes: "none", journal: "none", activity: [] } as const;

type QueryMethods = (typeof QueryService)["method"];

/** Live nodes among these, best first, with their addresses. */
export type RankPlaces = (tables: TableReader, nodeIds: readonly number[]) => readonly PlainOf<ChunkPlace>[];

/** What a query may know besides the tables. */
export interface QueryContext {
  /** The log index that the tables show. */
  readonly index: bigint;
  /** Leader time. */
  readonly nowMs: number;
  readonly rankPlaces: RankPlaces;
  /** Bytes of files that the cluster can still store. */
  readonly freeBytes: (tables: TableReader) => number;
}

/** The message of an entry or of a version. Folders have the version 0. */
export interface FileMessage {
  readonly versionId: bigint;
  unreadable: Unreadable;
}

/** Everything that the master has to know about a query. */
export interface QueryRules<Q, A, R extends Resources> {
  readonly access: (request: Q) => R;
  /**
   * Throws a `HoldfastError` to refuse. A long answer is a generator that yields whenever other work should get a turn;
   * it then reads a snapshot, so that every answer shows one moment.
   */
  readonly answer: (tables: TableReader, request: Q, context: QueryContext & Granted<R>) => A | Slices<A>;
  /** The files in an answer that are to be marked if they can't be read. */
  readonly files: "none" | ((answer: A) => readonly (FileMessage | undefined)[]);
}

/** A long computation that yields between its slices. */
export type Slices<T> = Generator<undefined, T, undefined>;

/** Background work of the leader that a pure function finds and decides. */
export interface ControllerRules {
  /** How soon new work is noticed: in ms, or the name of a setting of the preset. */
  readonly interval: number | "purgeIntervalMs" | "expiryIntervalMs";
  /** The next limited batch of work; without events when nothing is left. */
  readonly decide: (tables: TableReader, context: ControllerContext) => Decision;
  /**
   * `decide` is asked again when the tables have changed, and at this leader time: the earliest at which it finds work in
   * the tables as they are, or Infinity. "never": time alone brings no work.
   */
  readonly dueAtMs: "never" | ((tables: TableReader) => number);
  /**
   * For a controller that continues a user's work: the user to whom an action is attributed, or undefined to record
   * nothing. By default, activity names the cluster.
   */
  readonly actsFor?: (tables: TableReader, event: DomainEvent, action: Action) => number | undefined;
}

export interface ControllerContext extends MayDraft, ReadsDeclarations {
  /** Leader time. */
  readonly atMs: number;
  /** Whether the leader's disk is nearly full. */
  readonly isDiskLow: boolean;
}

/** Events, and chunks that become garbage by them, of one batch of a controller. */
export const batchCostMax = 200;

/** Rules whose types are forgotten once the compiler has checked them. `features.ts` applies them to their own kind. */
export interface RulesByRole {
  readonly command: CommandRules<DomainCommand, Record<never, never>>;
  readonly event: EventRules<DomainEvent>;
  readonly query: QueryRules<object, object, Record<never, never>>;
  readonly controller: ControllerRules;
}

/** One item of a feature. A feature is a list of these, in the `feature.ts` of its folder. */
export interface Declaration<R extends keyof RulesByRole = keyof RulesByRole, K extends string = string> {
  readonly role: R;
  readonly kind: K;
  readonly rules: RulesByRole[R];
}

/** Declares a case of `holdfast.master.v1.Command`. */
export function defineCommand<K extends DomainCommand["kind"], R extends Resources>(
  kind: K,
  rules: CommandRules<CommandOf<K>, R>,
): Declaration<"command", K> {
  return { role: "command", kind, rules: rules as unknown as RulesByRole["command"] };
}

/** Declares a case of `holdfast.events.v1.Event`. */
export function defineEvent<K extends EventKind>(kind: K, rules: EventRules<EventOf<K>>): Declaration<"event", K> {
  return { role: "event", kind, rules: rules as unknown as RulesByRole["event"] };
}

/** Declares a method of `holdfast.master.v1.QueryService`. */
export function defineQuery<K extends keyof QueryMethods, R extends Resources>(
  kind: K,
  rules: QueryRules<MessageShape<QueryMethods[K]["input"]>, MessageShape<QueryMethods[K]["output"]>, R>,
): Declaration<"query", K> {
  return { role: "query", kind, rules: rules as unknown as RulesByRole["query"] };
}

/** Declares a controller. Its name is in logs, metrics and the actor of its events. */
export function defineController(name: string, rules: ControllerRules): Declaration<"controller"> {
  return { role: "controller", kind: name, rules };
}

/** The kinds that declarations have for a role. */
export type KindsOf<D, R extends keyof RulesByRole> = D extends Declaration<R, infer K> ? K : never;

type Undeclared<D> = Exclude<DomainCommand["kind"], KindsOf<D, "command">> | Exclude<EventKind, KindsOf<D, "event">>;

/** Returns the declarations. It is a type error, which names them, if commands or events of the protocol have none. */
export function complete<D extends Declaration>(
  declarations: readonly D[] & ([Undeclared<D>] extends [never] ? unknown : { readonly undeclared: Undeclared<D> }),
): readonly D[] {
  return declarations;
}
