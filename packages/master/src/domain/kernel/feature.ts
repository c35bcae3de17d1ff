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

/** The feature level from which something may be used (ADR 26). "first" means that every supported release knows it. */
export type Since = "first" | keyof typeof featureLevels;

/**
 * Something that a request names, with the access that it needs to it. The dispatcher calls it with the principal; a
 * refusal ends the request. `kernel/resources.ts` and `files/tree/access.ts` have them.
 */
export type Resource<T> = (tables: TableReader, principal: Principal) => Result<T, Refusal>;

/** Resources by the names under which `decide` or `answer` gets them. They are resolved in this order. */
export type Resources = Readonly<Record<string, Resource<unknown>>>;

/**
 * The resolved value of each resource. The compiler checks `decide` once before it has inferred what `access` returns,
 * and `never` lets that first check pass.
 */
export type Granted<R extends Resources> = string extends keyof R
  ? never
  : { readonly [K in keyof R]: R[K] extends Resource<infer T> ? T : never };

/** The context of a decision whose later events depend on its earlier ones. See `createDraft`. */
export interface MayDraft {
  readonly evolve: (tables: Tables, event: DomainEvent, context: EvolveContext) => void;
}

/** The context of a check that applies to the events of all features, and so needs their declarations. */
export interface ReadsDeclarations {
  readonly rulesOfEvent: (event: DomainEvent) => EventRules<DomainEvent>;
}

/** The context of a decision that deletes an implied folder automatically. */
export interface SparesFolders {
  /** Returns the folders that other features still refer to for an account. */
  readonly foldersInUse: (tables: TableReader, userId: number) => ReadonlySet<number>;
}

/**
 * The values that distinguish a retry from a different request with the same request id (ADR 36). Leave out whatever
 * may differ in a retry, such as chunk ids, times and salts. Every release must produce the same values, so add new
 * ones at the end. With `aspects`, each aspect is compared separately, and only if both requests state it.
 */
export type RequestIdentity = readonly unknown[] | { readonly aspects: readonly (readonly unknown[] | undefined)[] };

/** Use "allow" for commands that free space, that are needed in order to free space, or that revoke access. */
type OnFullDisk = "allow" | "refuse";

/** Everything that the master has to know about a command. */
export interface CommandRules<C, R extends Resources> {
  readonly since: Since;
  /** Whether the command is accepted while the disk of the leading master is nearly full. */
  readonly onFullDisk: OnFullDisk | ((command: C, tables: TableReader) => OnFullDisk);
  readonly identify: (command: C) => RequestIdentity;
  readonly access: (command: C, tables: TableReader) => R;
  /**
   * Receives the resources that `access` named. It does not get the principal, so it cannot bypass the shared access
   * rules.
   */
  readonly decide: (
    tables: TableReader,
    command: C,
    context: DecideContext & MayDraft & SparesFolders & Granted<R>,
  ) => DecideResult;
}

/** A change that the change feed reports to its watchers. */
export type FeedChange =
  /**
   * `sourceParentId` is the folder that the entry left. It is 0 for a new or restored entry, and absent if the entry
   * did not move.
   */
  | { readonly kind: "entry"; readonly entryId: number; readonly sourceParentId?: number }
  | { readonly kind: "entryGone"; readonly entryId: number; readonly ownerId: number }
  | { readonly kind: "trashGone"; readonly ownerId: number }
  | {
      readonly kind: "personalList";
      readonly userId: number;
      readonly list: "starred" | "recent" | "notifications" | "dueEmails" | "appPasswords";
    }
  /** The items that are shared with a person or a group have changed. The id 0 stands for everyone. */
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
  /** The default is "info". "ok" means that a problem has been resolved. */
  readonly severity?: "info" | "ok" | "warning" | "critical";
  /** A second line of text, which starts in lower case and has no full stop. */
  readonly detail?: string;
  /**
   * The node and machine that the event concerns; 0 means none. An event about a node is also listed for its machine.
   */
  readonly nodeId?: number;
  readonly machineId?: number;
  /** Whether the event can occur in bursts. Repetitions for the same node are then only counted for a while. */
  readonly isRepetitive?: boolean;
}

/**
 * Everything that the master has to know about an event. `changesAccess`, `activity` and `notifications` read the
 * tables as they are before the event. The other keys that describe it read them as they are afterwards.
 */
export interface EventRules<E> {
  /** A decision that contains the event is refused below this feature level. */
  readonly since: Since;
  /** Applies the event to the tables. It cannot refuse. */
  readonly evolve: (tables: Tables, event: E, context: EvolveContext) => void;
  /** One line for administrators in plain words: names instead of ids, durations instead of times, and no secrets. */
  readonly describe: (event: E, tables: TableReader) => string;
  /**
   * What the web app and the gateways' caches are told. A reported move is also checked against running folder copies.
   */
  readonly changes: "none" | ((event: E, tables: TableReader) => readonly FeedChange[]);
  /**
   * Locks refuse every event that `changes` an entry. Set this to exempt an event that changes neither names nor
   * content.
   */
  readonly passesLocks?: true;
  /**
   * Set this for an event that stores more about its entry. It is refused when the owner has reached the metadata
   * limit.
   */
  readonly addsMetadata?: true;
  /**
   * Set this for an event that may change who can share or edit something. It starts the reviews of links and carried
   * shares.
   */
  readonly changesAccess?: true | ((event: E, tables: TableReader) => boolean);
  /** Required for events that move or delete entries, which a restore would otherwise undo. */
  readonly journal: "none" | ((event: E, tables: TableReader) => JournalChange);
  /** The line in an account's recent activity. The web app needs a sentence for every event that has one. */
  readonly incident: "none" | ((event: E) => Incident);
  /** How the event appears in the administrators' default timeline. Returning undefined hides this occurrence. */
  readonly timeline: "none" | ((event: E, tables: TableReader) => TimelineInfo | undefined);
  /** What users see in the activity of a file or folder. The rules are applied in this order. */
  readonly activity: readonly ActivityRule<E>[];
  /** Who is notified, in the web app and by e-mail. `changes` must report the event to the recipients' web apps. */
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

/** The defaults for an event about chunks, nodes or machines. */
export const aboutCluster = { journal: "none", incident: "none", activity: [], notifications: [] } as const;

/** The defaults for an event that concerns only its own feature. */
export const unannounced = { ...aboutFiles, changes: "none", journal: "none", activity: [] } as const;

type QueryMethods = (typeof QueryService)["method"];

/** Returns the live nodes among the given ones, best first, with their addresses. */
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
  /** How often the controller checks for work, in milliseconds or as the name of a setting of the preset. */
  readonly interval: number | "purgeIntervalMs" | "expiryIntervalMs";
  /** Returns the next batch of work, which must be bounded. It has no events when nothing is left. */
  readonly decide: (tables: TableReader, context: ControllerContext) => Decision;
  /**
   * `decide` runs again when the tables have changed, and at the leader time that this returns: the earliest at which
   * the current tables will have work, or Infinity. Use "never" if the passing of time creates no work.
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

/** The limit for one batch of a controller, counting its events and the chunks that they turn into garbage. */
export const batchCostMax = 200;

/**
 * The rules with their specific types erased after the compiler has checked them. `features.ts` applies each only to
 * its own kind.
 */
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

/** Returns the declarations unchanged. If a command or event of the protocol has none, a type error names it. */
export function complete<D extends Declaration>(
  declarations: readonly D[] & ([Undeclared<D>] extends [never] ? unknown : { readonly undeclared: Undeclared<D> }),
): readonly D[] {
  return declarations;
}
