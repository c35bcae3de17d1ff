/** The part of the rule in `audience.ts` that compares what anyone can download and list through S3. */
import { must } from "@holdfast/base";
import { PublicSource } from "@holdfast/proto/model/v1/link";
import type { TableReader } from "../../store/tables.ts";
import { exposureAt, placeInPublicBucket, placeOfChild, type PlaceInBucket } from "../../tree/access/public-buckets.ts";
import { entryKind } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { entriesWithin } from "../checks/subtrees.ts";

/** The most that matching the contents of a folder against patterns may cost. See `StepMeter`. */
const matchingCostMax = 5000;

/** An entry before or after a transition. It has no place if it is deleted or outside any public bucket. */
interface Side {
  readonly place: PlaceInBucket | undefined;
  readonly entry: EntryRecord;
}

type Sides = readonly [before: Side, after: Side];

/** See `PublicChange`. */
type BucketChange = Readonly<Record<"isBecomingPublic" | "isBecomingPrivate" | "isUnknown", boolean>>;

/** See `Transition`. `isVisible` is false if the content is currently deleted or replaced. */
interface Entries {
  readonly from: LocatedEntry | undefined;
  readonly to: LocatedEntry;
  readonly isVisible: boolean;
}

/** Compares an entry at two places. If the result depends on the paths or ACLs inside a folder, it compares each item. */
export function compareBuckets(tables: TableReader, { from, to, isVisible }: Entries): BucketChange {
  const before = {
    place: from && isVisible ? placeInPublicBucket(tables, from) : undefined,
    entry: (from ?? to).entry,
  };
  const sides: Sides = [before, { place: placeInPublicBucket(tables, to), entry: to.entry }];
  // The files inside a folder keep their public ACLs unless they are copied.
  const keepsAcls = from?.entryId === to.entryId;
  const mayGainAcls = keepsAcls && mayEnableAcls(sides);
  const isMixed = sides.some(dependsOnPaths) || mayGainAcls || (keepsAcls && mayEnableAcls([sides[1], before]));
  if (to.entry.kind !== entryKind.folder || !isMixed || haveSameRules(sides)) return changeOf([sides]);
  const items = from && itemsWithin(tables, from, sides, keepsAcls);
  return items === undefined ? { ...worstChangeOf(sides), isUnknown: mayGainAcls } : changeOf(items);
}

const exposureOf = ({ place, entry }: Side) => exposureAt(place, entry);
const isListed = ({ place }: Side): boolean => place?.listed.isMatch === true;
const mayBeListed = ({ place }: Side): boolean => place?.listed.mayMatch === true;

function dependsOnPaths(side: Side): boolean {
  return exposureOf(side) === "part" || mayBeListed(side) !== isListed(side);
}

/** A public ACL works only in its own bucket, and only where the policy does not deny it. */
function mayEnableAcls([before, after]: Sides): boolean {
  const hasAcls = after.place?.links.some(({ bucket }) => bucket.source === PublicSource.OBJECT_ACLS) === true;
  return hasAcls && (!haveSameLinks([before, after]) || before.place?.denied.mayMatch === true);
}

function haveSameLinks(sides: Sides): boolean {
  const [before, after] = sides.map(({ place }) => place?.links.map(({ linkId }) => linkId).join());
  return before === after;
}

function haveSameRules(sides: Sides): boolean {
  const [{ place: before }, { place: after }] = sides;
  if (before === undefined || after === undefined || !haveSameLinks(sides)) return false;
  return (["allowed", "denied", "listed"] as const).every((rule) => before[rule].isSameAs(after[rule]));
}

/** Returns both sides of a folder and of everything in it, or undefined if that is too much work. */
function itemsWithin(
  tables: TableReader,
  folder: LocatedEntry,
  top: Sides,
  keepsAcls: boolean,
): readonly Sides[] | undefined {
  const entries = entriesWithin(tables, folder);
  if (entries === undefined) return undefined;
  const byId = new Map([[folder.entryId, top]]);
  let cost = 0;
  for (const { entryId, entry } of entries.slice(1)) {
    const parent = must(byId.get(entry.parentId), "a folder comes before its children");
    const [before, after] = parent.map(({ place }) => placeOfChild(tables, place, entry));
    cost += (before?.cost ?? 0) + (after?.cost ?? 0);
    if (cost > matchingCostMax) return undefined;
    const arrived = keepsAcls ? entry : { ...entry, publicLinkId: undefined };
    byId.set(entryId, [
      { place: before, entry },
      { place: after, entry: arrived },
    ]);
  }
  return [...byId.values()];
}

function changeOf(items: readonly Sides[]): BucketChange {
  const gains = ([before, after]: Sides) =>
    (exposureOf(before) !== "all" && exposureOf(after) === "all") || (!isListed(before) && isListed(after));
  const loses = ([before, after]: Sides) => exposureOf(before) === "all" && exposureOf(after) === "none";
  return { isBecomingPublic: items.some(gains), isBecomingPrivate: items.some(loses), isUnknown: false };
}

/** Returns what can happen to a folder whose contents are unknown. */
function worstChangeOf([before, after]: Sides) {
  return {
    isBecomingPublic:
      (exposureOf(before) !== "all" && exposureOf(after) !== "none") || (!isListed(before) && mayBeListed(after)),
    isBecomingPrivate: exposureOf(before) !== "none" && exposureOf(after) !== "all",
  };
}
