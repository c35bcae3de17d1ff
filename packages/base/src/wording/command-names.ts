/** How Holdfast was installed: from a Git checkout, or from a release (a package, a tarball or a container image). */
export type Installation = "checkout" | "release";

/** What a user types to run Holdfast. */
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
 * from the npm registry. `program` is the name or path of a program that runs this installation, if one is known.
 */
export function commandNamesOf(installation: Installation, program?: string): CommandNames {
  const build = installation === "checkout" ? "npm run build" : undefined;
  if (installation === "checkout" && program === undefined)
    return { holdfast: "npx holdfast", start: "npm start --", build };
  const holdfast = program ?? "holdfast";
  return { holdfast, start: `${holdfast} start`, build };
}

/** The words that can follow "holdfast" in a command. A test of the CLI compares them with its commands. */
const firstWords =
  `COMMAND activity admin app-password audit backup cat changes comment completion cp df du encrypt export extract folder get
  group guest help import init jobs join link locks login logout ls master metadata mkdir mv node notifications put ready rewind rm s3
  search service share sso star start stat storage-class suspended sync team trash undo unlock unstar user versions warnings
  whoami`.split(/\s+/);
const commandPattern = new RegExp(
  String.raw`(?<![\w/.-]|-u )(?:npx )?holdfast(\s+)(?:(start (?=--))|(?=(?:${firstWords.join("|")})(?![\w-]|\.\w)))`,
  "g",
);

/**
 * Adapts the commands in a message to an installation. Servers and pure code write commands as "holdfast ...", and the
 * program that shows the message calls this function. It also adapts commands that a server in a checkout has written.
 */
export function withInstalledCommands(text: string, names: CommandNames): string {
  return text.replace(
    commandPattern,
    (_, space: string, start?: string) => (start === undefined ? names.holdfast : names.start) + space,
  );
}

/** Quotes a word for a POSIX shell, unless it is safe without quotes. */
export function quoteForShell(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
