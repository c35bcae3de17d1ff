/** The invariants of shares that expire, and of the guests whom editors invite. */
import { includesRole, roles } from "@holdfast/base";
import { ShareMode } from "@holdfast/proto/master/v1/shares";
import type { DomainEvent, EventOf } from "../../src/kernel/events.ts";
import { isGuestId } from "../../src/kernel/guests.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { shareTable } from "../../src/tree/access/shares.ts";
import { roleOn } from "./census.ts";
import type { Step } from "./rules.ts";

const requestKinds = ["setShares", "inviteGuests", "removeShare", "addToCollection", "grantCollection"];

/** What the sender of a command has asked for. The model never reads the expiry dates of events or rows. */
interface Promised {
  readonly entryId: number;
  readonly granteeId: number;
  readonly expiresAtMs: number;
  /** The editor who invited the guest, or 0 if a manager is responsible for the share. */
  readonly editorId: number;
}

/**
 * Returns a check that no share outlasts the date that was last requested for it, or the access of the editor who
 * created it. The check is called with the events of the command itself. Call `forgetRemoved` if shares may have been
 * removed between two commands. `note` reports what a run has covered.
 */
export function createShareCheck(note: (covered: string) => void) {
  const promised = new Map<string, Promised>();

  function* follow({ world, sender, command, before }: Step, event: DomainEvent): Generator<string> {
    if (event.kind !== "shareSet" && event.kind !== "shareRemoved") return;
    const { entryId, granteeId } = event;
    const former = promised.get(`${entryId} ${granteeId}`);
    const isRequest = requestKinds.includes(command.kind);
    const isEditor = isRequest && !includesRole(roleOn(before.byId.get(entryId), sender.userId), roles.manager);
    const isNew = event.kind === "shareSet" && event.formerRole === 0;
    if (isEditor && !(isGuestId(world.tables, granteeId) && (isNew || former?.editorId === sender.userId)))
      yield `an editor changed the share of account ${granteeId}`;
    if (event.kind === "shareRemoved") return;
    if (isEditor) note("a guest invited by an editor");
    // Administrators who appoint a manager, and owners who keep a role in a transfer, grant lasting access.
    const isLasting = /appointManager|Transfer/.test(command.kind) ? 0 : undefined;
    const asked = isRequest && "expiresAtMs" in command ? command.expiresAtMs : isLasting;
    const expiresAtMs = (isSpared(command, event, former) ? undefined : asked) ?? former?.expiresAtMs ?? 0;
    if (isRequest && granteeId === sender.userId && expiresAtMs !== (former?.expiresAtMs ?? 0))
      yield `account ${granteeId} changed its own expiry date`;
    if (expiresAtMs !== 0 && event.role === roles.manager) yield `manager ${granteeId} has a share that expires`;
    promised.set(`${entryId} ${granteeId}`, {
      entryId,
      granteeId,
      expiresAtMs,
      editorId: isEditor ? sender.userId : 0,
    });
  }

  /** Forgets the shares that no longer exist, so that a new share does not inherit their expiry dates. */
  function forgetRemoved({ tables, atMs }: Step["world"]): void {
    for (const [key, share] of promised) {
      if (tables.get(shareTable, [share.entryId, share.granteeId]) !== undefined) continue;
      if (isExpired(share, atMs)) note("an expired share");
      promised.delete(key);
    }
  }

  function* check(step: Step, events: readonly DomainEvent[]): Generator<string> {
    const { world, after } = step;
    for (const event of events) yield* follow(step, event);
    forgetRemoved(world);
    for (const share of promised.values()) {
      const { entryId, granteeId, editorId } = share;
      if (isExpired(share, world.atMs))
        yield `the share of entry ${entryId} with ${granteeId} has outlasted its expiry date`;
      const entry = after.byId.get(entryId);
      if (editorId === 0 || entry?.isInTrash !== false) continue;
      const mayEditorsLink = world.tables.get(usersTable, [entry.ownerId])?.editorsMayLink === true;
      if (!includesRole(roleOn(entry, editorId), mayEditorsLink ? roles.editor : roles.manager))
        yield `guest ${granteeId} keeps entry ${entryId} although editor ${editorId} has lost access`;
    }
  }

  return { check, forgetRemoved };
}

/** Whether a request that only adds access would have lowered an existing share or ended it sooner. */
function isSpared(command: Step["command"], { formerRole }: EventOf<"shareSet">, former?: Promised): boolean {
  if (!("mode" in command) || command.mode !== ShareMode.ADD || formerRole === 0) return false;
  const endsSooner = (command.expiresAtMs || Infinity) < (former?.expiresAtMs || Infinity);
  return endsSooner || !includesRole(command.role || formerRole, formerRole);
}

/** The world's time advances with each batch, so the controllers have run slightly earlier than `atMs`. */
function isExpired({ expiresAtMs }: Promised, atMs: number): boolean {
  return expiresAtMs !== 0 && expiresAtMs < atMs - 1000;
}
