import { assert } from "@holdfast/base";

/**
 * An encoded node of an ordered set. Nodes are used without parsing, so an insertion only copies bytes. The layout is
 * big-endian: the kind (1 byte: 0 for a leaf, 1 for an inner node), the item count (2 bytes), the end offset of each
 * item from the start of the first item (2 bytes each), and then the items. In a leaf, each item is a key. In an inner
 * node, each item describes a child: its node number (4 bytes), the number of keys in its subtree (4 bytes), and the
 * lowest key allowed in that subtree. Nodes are immutable, so every change creates a new node.
 */
export type NodeBytes = Uint8Array;

/** The maximum number of items in a node. A node that would exceed it is split. */
const nodeItemsMax = 64;
const headerBytes = 3;
const offsetBytes = 2;
const childHeaderBytes = 8;
/** The maximum total size of a node's items. The limit results from the two-byte offsets. */
const itemsBytesMax = 0xffff;

/** Returns a leaf without keys, or an inner node without children. */
export function emptyNode(kind: "leaf" | "inner"): NodeBytes {
  return Uint8Array.of(kind === "leaf" ? 0 : 1, 0, 0);
}

/** Whether the node is a leaf, which contains keys. An inner node contains children instead. */
export function isLeaf(node: NodeBytes): boolean {
  return node[0] === 0;
}

/** Returns the number of keys in a leaf, or the number of children in an inner node. */
export function itemCount(node: NodeBytes): number {
  return read16(node, 1);
}

/** Returns one of a leaf's keys. The result is a view of the node's bytes, not a copy. */
export function leafKey(node: NodeBytes, position: number): Uint8Array {
  return node.subarray(itemStart(node, position), itemEnd(node, position));
}

/** Returns the id that is stored in the last eight bytes of one of a leaf's keys. */
export function leafId(node: NodeBytes, position: number): number {
  const end = itemEnd(node, position);
  return read32(node, end - 8) * 0x1_0000_0000 + read32(node, end - 4);
}

/** Returns the node number and the key count of one of an inner node's children. */
export function childAt(node: NodeBytes, position: number): { readonly node: number; readonly count: number } {
  const start = itemStart(node, position);
  return { node: read32(node, start), count: read32(node, start + 4) };
}

/**
 * Returns the lowest key that is allowed in a child's subtree. The result is a view of the node's bytes, not a copy.
 */
export function childLowest(node: NodeBytes, position: number): Uint8Array {
  return node.subarray(itemStart(node, position) + childHeaderBytes, itemEnd(node, position));
}

/** Encodes a child as an item. */
export function childItem(child: {
  readonly node: number;
  readonly count: number;
  readonly lowest: Uint8Array;
}): Uint8Array {
  const item = new Uint8Array(childHeaderBytes + child.lowest.length);
  write32(item, 0, child.node);
  write32(item, 4, child.count);
  item.set(child.lowest, childHeaderBytes);
  return item;
}

/** Returns the number of keys in a node's subtree. */
export function keyCount(node: NodeBytes): number {
  const count = itemCount(node);
  if (isLeaf(node)) return count;
  let sum = 0;
  for (let position = 0; position < count; position++) sum += read32(node, itemStart(node, position) + 4);
  return sum;
}

/** Returns the position of the first key in a leaf that is greater than or equal to `key`. */
export function lowerBound(node: NodeBytes, key: Uint8Array): number {
  let low = 0;
  let high = itemCount(node);
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareAt(node, { start: itemStart(node, middle), end: itemEnd(node, middle) }, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Whether the leaf has this key at this position. */
export function isKeyAt(node: NodeBytes, position: number, key: Uint8Array): boolean {
  if (position >= itemCount(node)) return false;
  return compareAt(node, { start: itemStart(node, position), end: itemEnd(node, position) }, key) === 0;
}

/**
 * Returns the position of the child whose range contains `key`. This is the last child whose lowest key is at most
 * `key`, or the first child if there is no such child.
 */
export function childFor(node: NodeBytes, key: Uint8Array): number {
  let low = 1;
  let high = itemCount(node);
  while (low < high) {
    const middle = (low + high) >> 1;
    const start = itemStart(node, middle) + childHeaderBytes;
    if (compareAt(node, { start, end: itemEnd(node, middle) }, key) <= 0) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/**
 * Whether another item fits within `itemsBytesMax`. A node reaches that limit only if its keys have about 1,000 bytes.
 */
function hasRoomFor(node: NodeBytes, item: Uint8Array): boolean {
  return node.length - itemsStart(itemCount(node)) + item.length <= itemsBytesMax;
}

/** Returns a copy of the node with an item inserted at `position`. */
export function withItem(node: NodeBytes, position: number, item: Uint8Array): NodeBytes {
  const count = itemCount(node);
  const start = itemStart(node, position);
  const next = new Uint8Array(node.length + offsetBytes + item.length);
  next[0] = node[0] ?? 0;
  write16(next, 1, count + 1);
  next.set(node.subarray(headerBytes, offsetAt(position)), headerBytes);
  const end = start - itemsStart(count) + item.length;
  write16(next, offsetAt(position), end);
  for (let at = position; at < count; at++)
    write16(next, offsetAt(at + 1), itemEnd(node, at) - itemsStart(count) + item.length);
  next.set(node.subarray(itemsStart(count), start), itemsStart(count) + offsetBytes);
  next.set(item, start + offsetBytes);
  next.set(node.subarray(start), start + offsetBytes + item.length);
  assert(next.length - itemsStart(count + 1) <= itemsBytesMax, "a node's items fit two-byte ends");
  return next;
}

/** Returns a copy of the node without the item at `position`. */
export function withoutItem(node: NodeBytes, position: number): NodeBytes {
  const count = itemCount(node);
  const start = itemStart(node, position);
  const end = itemEnd(node, position);
  const next = new Uint8Array(node.length - offsetBytes - (end - start));
  next[0] = node[0] ?? 0;
  write16(next, 1, count - 1);
  next.set(node.subarray(headerBytes, offsetAt(position)), headerBytes);
  for (let at = position + 1; at < count; at++)
    write16(next, offsetAt(at - 1), itemEnd(node, at) - itemsStart(count) - (end - start));
  next.set(node.subarray(itemsStart(count), start), itemsStart(count - 1));
  next.set(node.subarray(end), start - offsetBytes);
  return next;
}

/** Returns a copy of an inner node in which the child at `position` has a new key count. */
export function withChildCount(node: NodeBytes, position: number, count: number): NodeBytes {
  const next = new Uint8Array(node);
  write32(next, itemStart(node, position) + 4, count);
  return next;
}

/** A node, or the two parts into which it was split. */
export interface NodeParts {
  readonly left: NodeBytes;
  readonly right?: NodeBytes;
}

/** Like `withItem`, but splits the node in two if it would have too many items or too many bytes. */
export function withItemOrSplit(node: NodeBytes, position: number, item: Uint8Array): NodeParts {
  const count = itemCount(node);
  if (!hasRoomFor(node, item)) {
    const half = Math.floor(count / 2);
    const { left, right } = splitNode(node, half);
    return position < half
      ? { left: withItem(left, position, item), right }
      : { left, right: withItem(right, position - half, item) };
  }
  const grown = withItem(node, position, item);
  if (count < nodeItemsMax) return { left: grown };
  // Keys are often added in ascending order, which would leave every node half empty after an even split. So if the new
  // item is the last one, it alone moves to the new node.
  return splitNode(grown, position === count ? position : Math.floor((count + 1) / 2));
}

/** Splits a node before a position. */
function splitNode(node: NodeBytes, position: number): { readonly left: NodeBytes; readonly right: NodeBytes } {
  return { left: sliceNode(node, 0, position), right: sliceNode(node, position, itemCount(node)) };
}

/** Returns a node with the items from `first` up to, but not including, `limit`. */
function sliceNode(node: NodeBytes, first: number, limit: number): NodeBytes {
  const start = itemStart(node, first);
  const end = limit === 0 ? start : itemEnd(node, limit - 1);
  const next = new Uint8Array(itemsStart(limit - first) + end - start);
  next[0] = node[0] ?? 0;
  write16(next, 1, limit - first);
  for (let at = first; at < limit; at++) write16(next, offsetAt(at - first), itemEnd(node, at) - start);
  next.set(node.subarray(start, end), itemsStart(limit - first));
  return next;
}

/** Returns the index of the two bytes that store an item's end offset. */
function offsetAt(position: number): number {
  return headerBytes + offsetBytes * position;
}

function itemsStart(count: number): number {
  return offsetAt(count);
}

function itemStart(node: NodeBytes, position: number): number {
  return position === 0 ? itemsStart(itemCount(node)) : itemEnd(node, position - 1);
}

function itemEnd(node: NodeBytes, position: number): number {
  return itemsStart(itemCount(node)) + read16(node, offsetAt(position));
}

function compareAt(node: NodeBytes, range: { readonly start: number; readonly end: number }, key: Uint8Array): number {
  const length = Math.min(range.end - range.start, key.length);
  for (let at = 0; at < length; at++) {
    const difference = (node[range.start + at] ?? 0) - (key[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return range.end - range.start - key.length;
}

function read16(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
}

function read32(bytes: Uint8Array, at: number): number {
  return read16(bytes, at) * 0x10000 + read16(bytes, at + 2);
}

function write16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8;
  bytes[at + 1] = value & 0xff;
}

function write32(bytes: Uint8Array, at: number, value: number): void {
  write16(bytes, at, Math.floor(value / 0x10000));
  write16(bytes, at + 2, value % 0x10000);
}
