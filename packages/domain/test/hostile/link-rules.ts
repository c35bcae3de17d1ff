/** The invariants of the setting that lets the editors of a team folder create links. */
import { includesRole, must, roles } from "@holdfast/base";
import { LinkState } from "@holdfast/proto/model/v1/link";
import { readLink, stateOf } from "../../src/changes/sharing/link-access.ts";
import type { DomainEvent } from "../../src/kernel/events.ts";
import { readCounter } from "../../src/kernel/state.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { carriedAccessTable } from "../../src/tree/access/link-creators.ts";
import { entryTable } from "../../src/tree/entries/entries.ts";
import { originalLocation } from "../../src/tree/places/lookup.ts";
import { roleOn, type CountedEntry } from "./census.ts";
import type { Step } from "./rules.ts";

/**
 * Only managers change the setting or other people's links. An editor creates links only where the setting allows it,
 * and these links work only while it does. `events` are the events of the command itself.
 */
export function* checkEditorLinks(step: Step, events: readonly DomainEvent[]): Generator<string> {
  const { world, sender, command, before, after } = step;
  const isAllowedIn = (entryId: number) =>
    world.tables.get(usersTable, [after.byId.get(entryId)?.ownerId ?? 0])?.editorsMayLink === true;
  // CreateBucket can publish the folder that it creates, so the role on the parent folder counts for a new entry.
  const former = (entryId: number) =>
    before.byId.get(entryId) ?? before.byId.get(after.byId.get(entryId)?.parentId ?? 0);
  const collectionOwnerId = (id: number) =>
    world.history.filter((event) => event.kind === "collectionSet").find((one) => one.collectionId === id)?.ownerId;
  const isManagerOf = (entryId: number) =>
    sender.isAdministrator === true ||
    collectionOwnerId(entryId) === sender.userId ||
    [former(entryId), folderTrashedFrom(step, entryId)].some((entry) =>
      includesRole(roleOn(entry, sender.userId), roles.manager),
    );
  const isAboutLink = ["updateLink", "removeLink", "takeOverLink"].includes(command.kind);
  for (const event of events) {
    if (event.kind === "editorLinksSet" && !isManagerOf(event.entryId)) yield "an editor changed the link setting";
    if (event.kind === "linkCreated" && !isManagerOf(event.entryId) && !isAllowedIn(event.entryId))
      yield `link ${event.linkId} was created without permission`;
    if (!isAboutLink || !("linkId" in event) || !("entryId" in event) || event.kind === "linkStopped") continue;
    const creatorId = creatorOf(world.history, event.linkId, world.history.indexOf(event));
    if (!isManagerOf(event.entryId) && (creatorId ?? sender.userId) !== sender.userId)
      yield `link ${event.linkId} was changed by an editor who did not create it`;
  }
  for (let linkId = 1; linkId <= readCounter(world.tables, "id:user"); linkId++) {
    const link = readLink(world.tables, linkId);
    if (link === undefined || stateOf(world.tables, link, world.atMs) !== LinkState.ACTIVE) continue;
    const { entryId, userId, isByEditor = false } = link;
    if (!after.byId.has(entryId) && collectionOwnerId(entryId) === userId) continue;
    const isCarried = !isByEditor && world.tables.get(carriedAccessTable, [entryId])?.sponsorId === userId;
    if (!includesRole(roleOn(after.byId.get(entryId), userId), roles.manager) && !isCarried && !isAllowedIn(entryId))
      yield `link ${linkId} of an editor works although editors may not create links`;
  }
}

/** Returns the former folder of an item that the sender has moved to the trash. The sender keeps that folder's role. */
function folderTrashedFrom({ world, sender, before }: Step, entryId: number): CountedEntry | undefined {
  const entry = before.byId.get(entryId);
  if (entry?.isInTrash !== true) return undefined;
  let top = entry;
  while (top.parentId !== 0) top = must(before.byId.get(top.parentId), "a counted entry has its parent");
  const row = world.tables.get(entryTable, [top.entryId]);
  const folder =
    row?.trashedById === sender.userId ? before.byId.get(originalLocation(world.tables, row).folderId) : undefined;
  return folder?.ownerId === entry.ownerId ? folder : undefined;
}

/** Returns the account that was responsible for a link before the event at `position`. */
function creatorOf(history: readonly DomainEvent[], linkId: number, position: number): number | undefined {
  const last = history
    .slice(0, position)
    .findLast((event) => (event.kind === "linkCreated" || event.kind === "linkTakenOver") && event.linkId === linkId);
  return last !== undefined && "userId" in last ? last.userId : undefined;
}
