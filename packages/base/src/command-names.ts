/** How Holdfast was installed: from a Git checkout, or from a release (a package, a tarball or a container image). */
export type Installation = "checkout" | "release";

/** What a user types to run Holdfast. Every message that suggests a command takes its first words from here. */
export interface CommandNames {
  /** The words before a command such as `admin status`. */
  readonly holdfast: string;
  /** The words before the settings that start a machine. */
  readonly start: string;
  /** The command that builds the web app. It is undefined in a release, which is already built. */
  readonly build: string | undefined;
}

/**
 * Returns the commands of an installation. A release must never suggest npx, which would download an unrelated package
 * from the npm registry. `program` is the name or path that runs a release.
 */
export function commandNamesOf(installation: Installation, program = "holdfast"): CommandNames {
  return installation === "checkout"
    ? { holdfast: "npx holdfast", start: "npm start --", build: "npm run build" }
    : { holdfast: program, start: `${program} start`, build: undefined };
}

/** Quotes a word for a POSIX shell, unless it is safe without quotes. */
export function quoteForShell(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
