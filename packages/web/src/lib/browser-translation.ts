/**
 * Keeps React working on a page that the browser has translated. Chrome and Edge replace each text node with a `<font>`
 * element, but React still refers to the original node. React would crash when it removes that node or inserts another
 * before it, and its changes to the text would never appear.
 *
 * An element therefore gets its original children back just before React changes them. The browser then translates the
 * element again. Elements that have not been translated are not affected.
 */

/** The methods with which React changes the children of an element. */
const methods = ["appendChild", "insertBefore", "removeChild"] as const;

const translated = new WeakSet<Node>();

/** Starts watching the page for translations. Call it once, before the first render. */
export function tolerateBrowserTranslation(): void {
  new MutationObserver((records) => {
    if (!records.some(addsTranslation)) return;
    for (const [parent, changes] of Map.groupBy(records, ({ target }) => target))
      if (!translated.has(parent) && changes.some(addsTranslation))
        restoreOnChange(parent, childrenBefore(parent, changes));
  }).observe(document.body, { childList: true, subtree: true });
}

function addsTranslation({ addedNodes }: MutationRecord): boolean {
  return [...addedNodes].some(({ nodeName }) => nodeName === "FONT");
}

/** Returns the children that an element had before the given changes. */
function childrenBefore(parent: Node, changes: readonly MutationRecord[]): readonly Node[] {
  const children: Node[] = [...parent.childNodes];
  for (const { previousSibling, addedNodes, removedNodes } of changes.toReversed())
    children.splice(previousSibling ? children.indexOf(previousSibling) + 1 : 0, addedNodes.length, ...removedNodes);
  return children;
}

/**
 * Intercepts the next change to an element's children. The browser's translator is not intercepted, because it does not
 * see properties that the page has defined.
 */
function restoreOnChange(parent: Node, originals: readonly Node[]): void {
  const setters = [
    [parent, "textContent"] as const,
    ...originals.filter((node) => node instanceof Text).map((text) => [text, "nodeValue"] as const),
  ];
  const restore = (): void => {
    translated.delete(parent);
    for (const name of methods) Reflect.deleteProperty(parent, name);
    for (const [node, name] of setters) Reflect.deleteProperty(node, name);
    for (const child of Array.from(parent.childNodes)) if (!originals.includes(child)) child.remove();
    // Children that are still in place are not moved, because they would lose the keyboard focus.
    for (const [position, node] of originals.entries()) {
      const present = parent.childNodes.item(position);
      if (present !== node) parent.insertBefore(node, present);
    }
  };
  translated.add(parent);
  for (const name of methods) {
    const value = (node: Node, before: Node | null): Node => {
      restore();
      return parent[name](node, before);
    };
    Object.defineProperty(parent, name, { configurable: true, value });
  }
  for (const [node, name] of setters)
    Object.defineProperty(node, name, {
      configurable: true,
      get: () => Reflect.get(Node.prototype, name, node),
      set(text: string) {
        restore();
        node[name] = text;
      },
    });
}
