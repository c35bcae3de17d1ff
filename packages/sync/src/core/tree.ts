import { rootId, type Place, type TreeNode } from "./nodes.ts";

/** The nodes of one side, with indexes by place and by identity. */
export class Tree<Node extends TreeNode> {
  readonly #nodes = new Map<number, Node>();
  readonly #children = new Map<number, Set<number>>();
  /** The ids in each folder, by their folded names. */
  readonly #byPlace = new Map<number, Map<string, number>>();
  readonly #byIdentity = new Map<string, number>();
  readonly #fold: (name: string) => string;
  readonly #onChange: (id: number) => void;

  /** `fold` returns the same text for all names that this side cannot tell apart. */
  constructor(fold: (name: string) => string, onChange: (id: number) => void) {
    this.#fold = fold;
    this.#onChange = onChange;
  }

  get(id: number | undefined): Node | undefined {
    return id === undefined ? undefined : this.#nodes.get(id);
  }

  all(): Iterable<Node> {
    return this.#nodes.values();
  }

  /** Returns a text that is equal for two places if this side cannot tell them apart. */
  keyOf({ parentId, name }: Place): string {
    return `${parentId}/${this.#fold(name)}`;
  }

  at(place: Place): Node | undefined {
    return this.get(this.#byPlace.get(place.parentId)?.get(this.#fold(place.name)));
  }

  withIdentity(identity: string): Node | undefined {
    return this.get(this.#byIdentity.get(identity));
  }

  childrenOf(id: number): Node[] {
    return [...(this.#children.get(id) ?? [])].flatMap((childId) => this.get(childId) ?? []);
  }

  /** Returns a node and everything below it, parents first. It leaves out the subtrees that `includes` rejects. */
  subtreeOf(top: Node, includes: (node: Node) => boolean = () => true): Node[] {
    const nodes = [top];
    for (const { id } of nodes) for (const child of this.childrenOf(id)) if (includes(child)) nodes.push(child);
    return nodes;
  }

  /** Returns the nodes from the first one below the root down to this one. */
  pathTo(id: number): Node[] {
    const nodes: Node[] = [];
    for (let node = this.get(id); node !== undefined && node.id !== rootId; node = this.get(node.parentId))
      nodes.unshift(node);
    return nodes;
  }

  /** Returns the path within the synced folder, such as "Photos/a.jpg". */
  pathOf(id: number): string {
    return this.pathTo(id)
      .map(({ name }) => name)
      .join("/");
  }

  set(node: Node): void {
    const before = this.get(node.id);
    if (before !== undefined && hasSameFields(before, node)) return;
    if (before !== undefined) this.#unindex(before);
    this.#nodes.set(node.id, node);
    this.#children.set(node.parentId, (this.#children.get(node.parentId) ?? new Set<number>()).add(node.id));
    const byName = this.#byPlace.get(node.parentId) ?? new Map<string, number>();
    this.#byPlace.set(node.parentId, byName.set(this.#fold(node.name), node.id));
    this.#byIdentity.set(node.identity, node.id);
    this.#onChange(node.id);
  }

  /** Removes a node and everything below it. */
  remove(top: Node): void {
    for (const node of this.subtreeOf(top)) {
      this.#unindex(node);
      this.#nodes.delete(node.id);
      this.#children.delete(node.id);
      this.#byPlace.delete(node.id);
      this.#onChange(node.id);
    }
  }

  /**
   * Records that the listed folders contain exactly these nodes and the unchanged ones. Other folders keep their
   * contents, even if they move.
   */
  applyListings(listedIds: readonly number[], nodes: readonly Node[], unchangedIds: readonly number[] = []): void {
    const foundIds = new Set([...nodes.map(({ id }) => id), ...unchangedIds]);
    const missing = listedIds.flatMap((id) => this.childrenOf(id)).filter(({ id }) => !foundIds.has(id));
    for (const node of nodes) this.set(node);
    for (const node of missing) this.remove(node);
  }

  #unindex(node: Node): void {
    this.#children.get(node.parentId)?.delete(node.id);
    const [byName, name] = [this.#byPlace.get(node.parentId), this.#fold(node.name)];
    if (byName?.get(name) === node.id) byName.delete(name);
    if (this.#byIdentity.get(node.identity) === node.id) this.#byIdentity.delete(node.identity);
  }
}

function hasSameFields<Node extends TreeNode>(one: Node, other: Node): boolean {
  for (const field in one) if (one[field] !== other[field]) return false;
  for (const field in other) if (one[field] !== other[field]) return false;
  return true;
}
