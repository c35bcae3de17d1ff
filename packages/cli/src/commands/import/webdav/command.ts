import { defineCommand, type CommandContext } from "../../../command.ts";
import { UsageError } from "../../../exit-code.ts";
import { remoteFolderPath, remotePath } from "../../../remote-path.ts";
import { readPassword } from "../../../terminal.ts";
import { anyText, oneOf, wholeNumber, type Value } from "../../../values.ts";
import { importOptions } from "../report.ts";

const passwordVariable = "HOLDFAST_WEBDAV_PASSWORD";

const sourceUrl: Value<URL> = {
  name: "URL",
  parse(text) {
    const url = URL.parse(text.includes("://") ? text : `https://${text}`);
    // The messages do not repeat the URL, because it may contain a password.
    if (url === null || !["http:", "https:"].includes(url.protocol))
      throw new UsageError("The source must be a URL such as https://cloud.example.org.");
    if (url.username !== "" || url.password !== "")
      throw new UsageError(
        "The URL must not contain a user name or password, because other users of this computer can see it. Use --user and --password-stdin.",
      );
    return url;
  },
};

export const importWebdav = defineCommand({
  name: "import webdav",
  summary: "import files from Nextcloud, ownCloud or another WebDAV server",
  details: `Copies files and folders with their modification times, favourites and older versions, verifies them, and ends with a report of everything that was not imported. It never changes the source. Run the same command again on the same computer to resume, or to copy what has changed since. The password is read from the terminal, from standard input, or from ${passwordVariable}.`,
  arguments: {
    url: { value: sourceUrl, help: "the URL of a Nextcloud or ownCloud server, or of any WebDAV folder" },
    folder: { value: remoteFolderPath, default: "/", help: "the Holdfast folder that receives the files" },
  },
  options: {
    user: { value: anyText("NAME"), help: "the user name on the source" },
    passwordStdin: { help: "read the password from standard input" },
    from: { value: { name: "PATH", parse: sourceFolder }, help: "import only this folder of the source" },
    includeShared: { help: "also import what others have shared with the account, team folders and external storage" },
    versions: {
      value: oneOf("copy", "pin", "skip"),
      default: "copy",
      help: "what to do with older versions; unless they are pinned, Holdfast deletes some of them by their dates, like any other versions",
    },
    overwrite: { help: "also import files that were changed or removed in Holdfast" },
    ignoreChecksums: { help: "import files even if the source's checksum for them is wrong" },
    transfers: { value: wholeNumber(64), default: "4", help: "the number of requests to the source at a time" },
    ...importOptions,
  },
  examples: [
    "holdfast import webdav https://cloud.example.org --user ada",
    "holdfast import webdav cloud.example.org --user ada --from /Photos --dry-run",
    "holdfast import webdav https://nas.example.org/dav/work /Work --user ada",
  ],
  async run(given, context) {
    const { url, user, versions } = given;
    if (user === undefined && given.passwordStdin) throw new UsageError("--password-stdin requires --user.");
    const credentials = user === undefined ? undefined : { user, password: await passwordOf(given, context) };
    const settings = {
      isDryRun: given.dryRun,
      includesShared: given.includeShared,
      overwrites: given.overwrite,
      verifiesChecksums: !given.ignoreChecksums,
      transfersMax: given.transfers,
      versions,
    };
    const places = { url, folder: given.from ?? "", targetPath: given.folder };
    const { importFromWebdav } = await import("./run.ts");
    await importFromWebdav({ ...places, credentials, settings, listsAll: given.fullReport }, context);
  },
});

/** Checks a path of the source. Its Unicode form stays as it is, because the source may distinguish the forms. */
function sourceFolder(text: string): string {
  remotePath(text);
  return text;
}

async function passwordOf({ passwordStdin }: { readonly passwordStdin: boolean }, { terminal }: CommandContext) {
  const fromVariable = process.env[passwordVariable];
  if (!passwordStdin && fromVariable) return fromVariable;
  if (passwordStdin || terminal.isInteractive) return readPassword(terminal);
  throw new UsageError(`The source needs a password. Use --password-stdin, or set ${passwordVariable}.`);
}
