import { execFileSync } from "node:child_process";

/** The parsed command line. */
export interface CommandWords {
  has(flag: string): boolean;
  /** Undefined if the flag is missing. */
  text(flag: string): string | undefined;
  /** Throws a RangeError if the value is not a number. */
  number(flag: string): number | undefined;
}

export function wordsOf(words: readonly string[]): CommandWords {
  const text = (flag: string): string | undefined => {
    const at = words.indexOf(flag);
    return at < 0 ? undefined : words[at + 1];
  };
  return {
    text,
    has: (flag) => words.includes(flag),
    number: (flag) => {
      const found = text(flag);
      if (found === undefined) return undefined;
      const value = Number(found);
      if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${flag} needs a whole number, not ${found}`);
      return value;
    },
  };
}

/** The current git commit, for reports. */
export function commitOfTree(): string {
  try {
    const asked = execFileSync("git", ["rev-parse", "--short", "HEAD"], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    return asked.trim();
  } catch {
    return "an unknown commit";
  }
}
