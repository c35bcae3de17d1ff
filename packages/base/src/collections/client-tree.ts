import { topLevelOf, type ClientId } from "../client-id.ts";

/** One level of a `ClientId`. It exists only while there are items at or below it. */
interface Level<T> {
  readonly path: string;
  readonly parent: Level<T> | undefined;
  /** The levels below this one, in round-robin order. */
  readonly children: Set<Level<T>>;
  /** The items of exactly this client, oldest first. */
  readonly items: Set<T>;
  weight: number;
}

type Choice<T> = (oldestFirst: ReadonlySet<T>) => T | undefined;

/**
 * A set of weighted items, grouped by the levels of their client ids. Code that divides a resource fairly uses the tree
 * to find out how much a client holds, which client holds the most, and which client is next in turn. Items must be
 * distinct.
 */
export class ClientTree<T> {
  readonly #root: Level<T> = newLevel("", undefined);
  readonly #levels = new Map<string, Level<T>>();
  readonly #places = new Map<T, { readonly level: Level<T>; readonly weight: number }>();

  /** The sum of all weights. */
  get weight(): number {
    return this.#root.weight;
  }

  /** Returns all items, oldest first. */
  items(): Iterable<T> {
    return this.#places.keys();
  }

  has(item: T): boolean {
    return this.#places.has(item);
  }

  /** Adds an item as the client's newest item. If the item is already in the tree, it is removed first. */
  set(item: T, client: ClientId, weight = 1): void {
    this.delete(item);
    const level = this.#levelAt(client);
    level.items.add(item);
    this.#places.set(item, { level, weight });
    for (let at: Level<T> | undefined = level; at !== undefined; at = at.parent) at.weight += weight;
  }

  /** Removes an item. Returns false if it was not present. */
  delete(item: T): boolean {
    const place = this.#places.get(item);
    if (place === undefined) return false;
    this.#places.delete(item);
    place.level.items.delete(item);
    for (let at: Level<T> | undefined = place.level; at !== undefined; at = at.parent) {
      at.weight -= place.weight;
      if (at.items.size > 0 || at.children.size > 0) continue;
      at.parent?.children.delete(at);
      this.#levels.delete(at.path);
    }
    return true;
  }

  /** Returns the weight at each level of a client, starting with the top level. */
  weightsOf(client: ClientId): number[] {
    const weights: number[] = [];
    for (let end = client.indexOf("/"); end >= 0; end = client.indexOf("/", end + 1))
      weights.push(this.#levels.get(client.slice(0, end))?.weight ?? 0);
    weights.push(this.#levels.get(client)?.weight ?? 0);
    return weights;
  }

  /**
   * Follows the heaviest branch at each level until it reaches a client that has items, and returns those items, oldest
   * first. If `sharingWith` is given, the search starts at the top level of that client.
   */
  itemsOfLargest(sharingWith?: ClientId): ReadonlySet<T> {
    let level = sharingWith === undefined ? this.#root : this.#levels.get(topLevelOf(sharingWith));
    while (level !== undefined && level.items.size === 0) {
      let largest: Level<T> | undefined;
      for (const child of level.children) if (largest === undefined || child.weight >= largest.weight) largest = child;
      level = largest;
    }
    return level?.items ?? new Set();
  }

  /**
   * Removes and returns the next item, visiting clients in round-robin order. `choose` selects one of a client's items
   * (by default the oldest), and the client is skipped if `isReady` returns false for that item.
   */
  takeInTurn(isReady: (item: T) => boolean, choose: Choice<T> = ([oldest]) => oldest): T | undefined {
    const item = firstReady(this.#root, isReady, choose);
    if (item === undefined) return undefined;
    for (let at = this.#places.get(item)?.level; at?.parent !== undefined; at = at.parent) {
      at.parent.children.delete(at);
      at.parent.children.add(at);
    }
    this.delete(item);
    return item;
  }

  #levelAt(path: string): Level<T> {
    const known = this.#levels.get(path);
    if (known !== undefined) return known;
    const slash = path.lastIndexOf("/");
    const parent = slash < 0 ? this.#root : this.#levelAt(path.slice(0, slash));
    const level = newLevel(path, parent);
    parent.children.add(level);
    this.#levels.set(path, level);
    return level;
  }
}

function newLevel<T>(path: string, parent: Level<T> | undefined): Level<T> {
  return { path, parent, children: new Set(), items: new Set(), weight: 0 };
}

function firstReady<T>({ items, children }: Level<T>, isReady: (item: T) => boolean, choose: Choice<T>): T | undefined {
  const next = choose(items);
  if (next !== undefined && isReady(next)) return next;
  for (const child of children) {
    const item = firstReady(child, isReady, choose);
    if (item !== undefined) return item;
  }
  return undefined;
}
