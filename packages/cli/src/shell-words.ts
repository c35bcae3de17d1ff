/** The shells for which Tab completion is available. */
export const shells = ["bash", "zsh", "fish"] as const;

/** A shell for which Tab completion is available. */
export type Shell = (typeof shells)[number];

/** A line that is still being typed. */
export interface TypedLine {
  /** The finished words, without their quotes. */
  readonly words: readonly string[];
  /** The word at the cursor; empty after a space. */
  readonly current: string;
  /** The quotation mark that is open at the cursor, or "". */
  readonly openQuote: string;
}

/** Splits a line at spaces and removes quotes, as the shell would. Nothing is expanded or run. */
export function splitLine(line: string, shell: Shell): TypedLine {
  const words: string[] = [];
  let current: string | undefined;
  let openQuote = "";
  for (let at = 0; at < line.length; at++) {
    const [character, next] = [line.charAt(at), line.charAt(at + 1)];
    if (character === "\\" && canEscape(next, openQuote, shell)) {
      if (next !== "\n") current = (current ?? "") + next;
      at++;
    } else if (openQuote === "" && /[ \t\n]/.test(character)) {
      if (current !== undefined) words.push(current);
      current = undefined;
    } else if (character === openQuote) {
      openQuote = "";
    } else if (openQuote === "" && /["']/.test(character)) {
      openQuote = character;
      // Even an empty pair of quotes is a word.
      current ??= "";
    } else current = (current ?? "") + character;
  }
  return { words, current: current ?? "", openQuote };
}

/**
 * Whether a backslash escapes this character. Inside quotes only a few characters can be escaped, depending on the
 * shell.
 */
function canEscape(character: string, openQuote: string, shell: Shell): boolean {
  if (openQuote === "'") return shell === "fish" && /['\\]/.test(character);
  return openQuote === "" || /^["\\$`]?$/.test(character) || (shell === "zsh" && character === "!");
}

/** Quotes text for bash. `openQuote` is the quotation mark that is already open, or an empty string. */
export function quoteForBash(text: string, openQuote: string): string {
  if (openQuote === "") return text.replace(/[^\w@%+=:,./\u0080-\uffff-]/g, "\\$&");
  const quoted =
    openQuote === "'" ? text.replaceAll("'", `'\\''`) : text.replace(/["\\$`]/g, "\\$&").replaceAll("!", '"\\!"');
  // Bash adds the closing quotation mark, unless the text already ends with that character. In that case, add it here.
  return quoted.endsWith(openQuote) ? quoted + openQuote : quoted;
}
