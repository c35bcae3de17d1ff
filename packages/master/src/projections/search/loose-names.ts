import { create } from "@bufbuild/protobuf";
import { fileKinds } from "@holdfast/base";
import type { Slices } from "@holdfast/domain/kernel";
import {
  NamedTermSchema,
  SearchRequestSchema,
  type NamedTerm,
  type SearchRequest,
} from "@holdfast/proto/master/v1/search";
import type { LooseTerm } from "./loose-terms.ts";
import { matches } from "./matches.ts";
import { blockEntries, filterBitsOf, type NameBlock } from "./name-block.ts";
import type { NameTest } from "./name-tests.ts";
import type { SearchScope } from "./search-scope.ts";

const folderKind = fileKinds.indexOf("folder");
/** A term that matches more files than this is reported as frequent. */
const namedFilesMax = 2000;

/**
 * Matches the terms of one loose search with names and paths. Sets of terms are represented as bits. Paths are not
 * stored: they follow the parent ids of the name index, so they are correct as soon as a folder is renamed or moved.
 */
export class LooseNames {
  readonly #scope: SearchScope;
  readonly #terms: readonly LooseTerm[];
  readonly #allBits: number;
  /** The terms that match the visible path of each folder, including the folder's own name. */
  readonly #pathBits = new Map<number, number>([[0, 0]]);

  constructor(scope: SearchScope, terms: readonly LooseTerm[]) {
    this.#scope = scope;
    this.#terms = terms;
    this.#allBits = terms.reduce((bits, { bit }) => bits | bit, 0);
  }

  /** Returns whether an entry's name matches some of the terms, and its path matches all the others. */
  fits(block: NameBlock, entryId: number): boolean {
    const ownBits = this.#bitsOf(block, entryId, this.#terms);
    return ownBits !== 0 && this.#pathHas(block, entryId, this.#allBits & ~ownBits);
  }

  /** Returns whether each of the given terms matches the entry's name or path. */
  supplies(block: NameBlock, entryId: number, bits: number): boolean {
    return bits === 0 || this.#pathHas(block, entryId, bits & ~this.#bitsOf(block, entryId, this.#terms));
  }

  /** Returns the visible files whose name or path matches each term. The request supplies only its filter. */
  *namedTerms({ filter }: SearchRequest): Slices<NamedTerm[]> {
    const named: NamedTerm[] = [];
    const candidates = { blocks: this.#scope.names.blocks() };
    for (const term of this.#terms) {
      const test = (yield* this.#matchesFolder(term)) ? this.#pathTestOf(term) : this.#testOf([term]);
      const entryIds: bigint[] = [];
      for (const row of matches(this.#scope, candidates, create(SearchRequestSchema, { filter }), test)) {
        if (row === undefined) yield;
        else if (row.kind !== "folder" && entryIds.push(BigInt(row.entryId)) > namedFilesMax) break;
      }
      const files = entryIds.length > namedFilesMax ? { isFrequent: true } : { entryIds: entryIds.reverse() };
      if (entryIds.length > 0) named.push(create(NamedTermSchema, { position: term.position, ...files }));
    }
    return named;
  }

  /** Returns the test for the entries that `fits` accepts, or undefined if an exact search finds all of them. */
  *test(): Slices<NameTest | undefined> {
    // A term that matches no folder must match the entry's own name, which lets the search skip most blocks.
    const required: LooseTerm[] = [];
    for (const term of this.#terms)
      if (this.#terms.length === 1 || !(yield* this.#matchesFolder(term))) required.push(term);
    if (required.length === this.#terms.length && !required.some((term) => term.hasVariants)) return undefined;
    const fits: NameTest["fits"] = (block, _slot, entryId) => this.fits(block, entryId);
    if (required.length > 0) return { ...this.#testOf(required), fits };
    const tests = this.#terms.map((term) => this.#testOf([term]));
    return {
      mayMatch: (block) => tests.some((test) => test.mayMatch(block)),
      slotsOf: (block) => union(tests.filter((test) => test.mayMatch(block)).map((test) => test.slotsOf(block))),
      fits,
    };
  }

  /** Returns whether a term can match a path, because it matches the name of a visible folder. */
  *#matchesFolder(term: LooseTerm): Slices<boolean> {
    if (!term.appliesToPath) return false;
    const test = { ...this.#testOf([term]), slotsOf: folderSlots };
    for (const row of matches(this.#scope, { blocks: this.#scope.names.blocks() }, create(SearchRequestSchema), test)) {
      if (row !== undefined) return true;
      yield;
    }
    return false;
  }

  /** Returns the test for entries whose name or path matches a term. */
  #pathTestOf(term: LooseTerm): NameTest {
    const byName = this.#testOf([term]);
    const slotsByPath = (block: NameBlock) => {
      // Neighbouring entries usually have the same parent.
      let [parentId, hasTerm] = [0, false];
      return block.slotsWhere((slot) => {
        if (block.parentIds[slot] === parentId) return hasTerm;
        parentId = block.parentIds[slot] ?? 0;
        return (hasTerm = (this.#bitsOfPath(parentId) & term.bit) !== 0);
      });
    };
    return {
      mayMatch: () => true,
      slotsOf: (block) => union([slotsByPath(block), byName.mayMatch(block) ? byName.slotsOf(block) : []]),
      fits: (block, slot, entryId) => this.#pathHas(block, entryId, term.bit) || byName.fits(block, slot, entryId),
    };
  }

  /** Returns the test for names that match all of these terms. */
  #testOf(terms: readonly LooseTerm[]): NameTest {
    const filters = terms.map(({ needles, number }) =>
      [...needles, ...(number === "" ? [] : [number])].map(filterBitsOf),
    );
    // A block's text cannot be searched for a number, because the number may be grouped differently there.
    const searchable = terms.filter(({ number }) => number === "").map(({ needles }) => needles);
    const [first = [""], ...others] = searchable.toSorted((one, other) => other.length - one.length);
    const certain = others.filter((needles) => needles.length === 1).flat();
    return {
      mayMatch: (block) => filters.every((anyOf) => anyOf.some((bits) => block.mayContain(bits))),
      slotsOf: (block) => union(first.map((needle) => block.find([needle, ...certain]))),
      fits: (block, _slot, entryId) => terms.every((term) => this.#scope.isNamed(block, entryId, term.fits)),
    };
  }

  #bitsOf(block: NameBlock, entryId: number, terms: readonly LooseTerm[]): number {
    return terms.reduce((bits, term) => (this.#scope.isNamed(block, entryId, term.fits) ? bits | term.bit : bits), 0);
  }

  #pathHas(block: NameBlock, entryId: number, bits: number): boolean {
    return bits === 0 || (this.#bitsOfPath(block.parentIds[entryId % blockEntries] ?? 0) & bits) === bits;
  }

  #bitsOfPath(folderId: number): number {
    const known = this.#pathBits.get(folderId);
    if (known !== undefined) return known;
    const unknown: (readonly [number, NameBlock])[] = [];
    let id = folderId;
    for (let block; !this.#pathBits.has(id); id = block.parentIds[id % blockEntries] ?? 0) {
      block = this.#scope.names.blockOf(id);
      // A root folder is not in the index.
      if (block?.hasName(id % blockEntries) !== true) break;
      // The placeholder ends the walk if the ids form a cycle, which they can while the index is being filled.
      this.#pathBits.set(id, 0);
      unknown.push([id, block]);
    }
    let bits = this.#pathBits.get(id) ?? 0;
    for (const [id, block] of unknown.reverse()) {
      const ownBits = this.#bitsOf(
        block,
        id,
        this.#terms.filter((term) => term.appliesToPath),
      );
      if (ownBits !== 0 && this.#scope.seesFolderName(id)) bits |= ownBits;
      this.#pathBits.set(id, bits);
    }
    this.#scope.tables.meter.charge(unknown.length);
    return bits;
  }
}

function folderSlots(block: NameBlock): number[] {
  const slots: number[] = [];
  for (let slot = block.kinds.indexOf(folderKind); slot >= 0; slot = block.kinds.indexOf(folderKind, slot + 1))
    if (block.hasName(slot)) slots.push(slot);
  return slots.reverse();
}

/** Merges lists of slots that are in descending order. */
function union(lists: readonly (readonly number[])[]): readonly number[] {
  const filled = lists.filter((list) => list.length > 0);
  return filled.length <= 1 ? (filled[0] ?? []) : [...new Set(filled.flat())].sort((one, other) => other - one);
}
