import { createHash } from "node:crypto";
import { rulesOfEvent } from "@holdfast/domain";
import { outstandingAttempts } from "@holdfast/domain/accounts";
import { dateOf, usersTable } from "@holdfast/domain/kernel";
import {
  defineTable,
  idPart,
  listOf,
  nested,
  record,
  text,
  uint,
  type TableReader,
  type Tables,
} from "@holdfast/domain/store";
import type { Projection } from "../application/state-machine.ts";

/** The number of incidents that are kept for each account. */
export const incidentsMax = 50;

/** A security-related event that is shown to the owner of an account. See `holdfast.master.v1.AccountIncident`. */
export interface IncidentRecord {
  readonly kind: string;
  readonly atMs: number;
  readonly count: number;
  readonly address: string;
  readonly subject: string;
}

/** The recent incidents of each account, newest first. The key is the user id. */
export const accountHistoryTable = defineTable({
  name: "accountHistory",
  tag: 0x67,
  keyParts: [idPart],
  value: record<{ readonly incidents: readonly IncidentRecord[] }>({
    incidents: listOf(nested<IncidentRecord>({ kind: text, atMs: uint, count: uint, address: text, subject: text })),
  }),
});

/** Adds an incident to an account's history for each event whose rules declare one. */
export const accountHistoryProjection: Projection = (tables, { batch }) => {
  const atMs = dateOf(batch);
  for (const event of batch.events) {
    if (event.kind === "userRemoved") tables.delete(accountHistoryTable, [event.userId]);
    if ((event.kind === "sessionStarted" || event.kind === "signInBegun") && event.failedAttempts) {
      const failed = { kind: "attemptsFailed", atMs, count: event.failedAttempts, address: "", subject: "" };
      keep(tables, event.userId, failed);
    }
    const { incident } = rulesOfEvent(event);
    if (incident === "none") continue;
    const { userId, address = "", subject = "" } = incident(event);
    // An event from an earlier release may not name its account.
    if (userId === 0) continue;
    keep(tables, userId, { kind: event.kind, atMs, count: 1, address, subject });
  }
};

/**
 * Adds an incident. If it repeats the latest incident, with the same address and subject, the count of that incident is
 * increased instead.
 */
function keep(tables: Tables, userId: number, incident: IncidentRecord): void {
  const before = tables.get(accountHistoryTable, [userId])?.incidents ?? [];
  const [latest, ...earlier] = before;
  const isRepeated =
    latest?.kind === incident.kind && latest.address === incident.address && latest.subject === incident.subject;
  const incidents = isRepeated
    ? [{ ...incident, count: latest.count + incident.count }, ...earlier]
    : [incident, ...before];
  tables.set(accountHistoryTable, [userId], { incidents: incidents.slice(0, incidentsMax) });
}

/** Returns an account's recent incidents, newest first, including failed attempts since its last sign-in. */
export function incidentsOf(tables: TableReader, userId: number, nowMs: number): readonly IncidentRecord[] {
  const incidents = tables.get(accountHistoryTable, [userId])?.incidents ?? [];
  const email = tables.get(usersTable, [userId])?.email ?? "";
  const failed = outstandingAttempts(tables, createHash("sha256").update(email).digest(), nowMs);
  if (failed === undefined) return incidents;
  return [{ kind: "attemptsFailed", ...failed, address: "", subject: "" }, ...incidents].toSorted(
    (left, right) => right.atMs - left.atMs,
  );
}
