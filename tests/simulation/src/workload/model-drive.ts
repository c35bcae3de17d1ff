/** Hash of a file's content; undefined = no file. */
export type Content = string | undefined;

/**
 * The files that one client expects to exist. No other client uses the same names, and the client runs one operation at
 * a time. A file's content is therefore certain once an operation is acknowledged. While an operation is unanswered,
 * the file may have either its old or its new content.
 */
export class ModelDrive {
  readonly #certain = new Map<string, Content>();
  #unresolved: ReadonlyMap<string, Content> = new Map();

  /** Names of existing files. */
  names(): readonly string[] {
    return [...this.#certain].filter(([, content]) => content !== undefined).map(([name]) => name);
  }

  /** All names that were ever used. */
  allNames(): readonly string[] {
    return [...new Set([...this.#certain.keys(), ...this.#unresolved.keys()])];
  }

  /** Records that an operation with these effects has been sent. */
  begin(effects: ReadonlyMap<string, Content>): void {
    this.#unresolved = effects;
  }

  /** Records that the pending operation was acknowledged. */
  acknowledge(): void {
    for (const [name, content] of this.#unresolved) this.#certain.set(name, content);
    this.#unresolved = new Map();
  }

  /** Records that the pending operation was refused and will not take effect. */
  refuse(): void {
    this.#unresolved = new Map();
  }

  /** Whether `content` is possible for `name`. */
  allows(name: string, content: Content): boolean {
    if (this.#certain.get(name) === content) return true;
    return this.#unresolved.has(name) && this.#unresolved.get(name) === content;
  }

  /** Describes the contents that a file may have, for use in error messages. */
  describe(name: string): string {
    const short = (content: Content): string => (content === undefined ? "nothing" : content.slice(0, 8));
    const certain = short(this.#certain.get(name));
    return this.#unresolved.has(name) ? `${certain} or ${short(this.#unresolved.get(name))}` : certain;
  }
}
