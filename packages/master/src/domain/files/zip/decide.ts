import { ok, toHex } from "@holdfast/base";
import { usersTable } from "../../accounts/users/state.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { invalid, notFound } from "../entries/lookup.ts";
import { orderedCount, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { archivesSet, archiveTable } from "./state.ts";

/** How long a download can be taken up again. */
export const archiveLifetimeMs = 24 * 3_600_000;
/** Archives that an account has at most; one more ends the oldest. */
export const archivesMax = 20;
/** Bytes of a manifest: some 300,000 files. */
const manifestBytesMax = 6 * 2 ** 20;

/** Fixes what a zip holds. */
export function decideKeepArchive(
  tables: TableReader,
  command: CommandOf<"keepArchive">,
  context: DecideContext,
): DecideResult {
  const { archiveId, userId: ownerId, manifest } = command;
  if (!/^[0-9a-f]{32}$/.test(archiveId)) return invalid("An archive id is 32 hex digits");
  if (tables.get(archiveTable, [archiveId]) !== undefined) return invalid("The archive id is in use");
  if (tables.get(usersTable, [ownerId]) === undefined) return notFound("The account");
  if (manifest.length > manifestBytesMax) return invalid("The archive has too many files; choose fewer");
  const events: DomainEvent[] = [];
  const own = archivesSet(ownerId);
  const excess = Math.max(0, orderedCount(tables, own) + 1 - archivesMax);
  for (const key of orderedPage(tables, own, { offset: 0, limit: excess }))
    events.push({ kind: "archiveEnded", archiveId: toHex(restOfTimeKey(key)) });
  events.push({ kind: "archiveKept", archiveId, ownerId, manifest, expiresAtMs: context.atMs + archiveLifetimeMs });
  return ok({ events, outcome: {} });
}

/** The end of archives whose time is over, at most so many. For a controller. */
export function decideExpireArchives(
  tables: TableReader,
  options: { readonly atMs: number; readonly eventsMax: number },
): Decision {
  const events: DomainEvent[] = [];
  for (const key of orderedPage(tables, archivesSet(0), { offset: 0, limit: options.eventsMax })) {
    const archiveId = toHex(restOfTimeKey(key));
    const archive = tables.get(archiveTable, [archiveId]);
    if (archive === undefined || archive.expiresAtMs > options.atMs) break;
    events.push({ kind: "archiveEnded", archiveId });
  }
  return { events, outcome: {} };
}
