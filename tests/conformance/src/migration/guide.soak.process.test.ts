import { readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ScriptedNextcloud } from "../../../../packages/cli/src/testing/scripted-nextcloud.ts";
import { mustSkipPrograms, Workstation, type DatedFiles } from "./workstation.ts";

/** Returns the shell blocks of a how-to page, by the heading of their section. */
function blocksOf(page: string): Map<string, readonly string[]> {
  const text = readFileSync(path.resolve(import.meta.dirname, `../../../../docs/how-to/${page}.md`), "utf8");
  const sections = text.split(/^## /m).map((section) => {
    const blocks = [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block = ""]) => block);
    return [section.slice(0, section.indexOf("\n")), blocks] as const;
  });
  return new Map(sections.filter(([, blocks]) => blocks.length > 0));
}

const guide = blocksOf("migrate-to-holdfast");
const sections = {
  nextcloud: "Import from Nextcloud or ownCloud",
  google: "Import from Google Drive and Google Photos",
  dropbox: "Import from Dropbox or OneDrive",
  disk: "Import from a local disk or NAS",
};
const documents: DatedFiles = { "Tax/2019 März.txt": ["paid", 1_550_000_000], "notes.txt": ["notes", 1_600_000_000] };

test("every section of the guide that has commands is tested below", () => {
  expect([...guide.keys()]).toEqual(Object.values(sections));
});

describe.skipIf(mustSkipPrograms("rclone", "zip", "python3"))(
  "the guide Migrate to Holdfast",
  { timeout: 300_000 },
  () => {
    let station: Workstation;

    /** Runs blocks of commands in order, after replacing the examples in them. */
    async function follow(
      blocks: readonly string[] = [],
      examples: Readonly<Record<string, string>> = {},
    ): Promise<void> {
      for (const block of blocks)
        await station.run(
          Object.entries(examples).reduce((line, [example, real]) => line.replaceAll(example, real), block),
        );
    }

    beforeAll(async () => {
      station = await Workstation.start();
      await station.write("documents", documents);
      await station.run(
        "rclone config create google alias remote=documents; rclone config create cloud alias remote=documents",
      );
      const password = (await station.run("holdfast app-password create rclone")).trim();
      const examples = { "https://drive.example.org": station.cluster.origin, APP_PASSWORD: password };
      await follow(blocksOf("connect-rclone").get("Configure the remote"), examples);
    });
    afterAll(() => station.stop());

    test(sections.nextcloud, async () => {
      const photo = { content: "photo", second: 1_500_000_000, properties: "<oc:favorite>1</oc:favorite>" };
      const source = await new ScriptedNextcloud({ "/Photos": {}, "/Photos/a.jpg": photo }).start();
      onTestFinished(() => source.stop());
      await follow(guide.get(sections.nextcloud), { "https://cloud.example.org": source.url });
      for (const folder of ["/Photos", "/Old-photos"])
        expect(await station.stored(folder)).toEqual({ "a.jpg": ["photo", 1_500_000_000] });
      expect(await station.run("holdfast ls --starred")).toContain("a.jpg");
    });

    test(sections.google, async () => {
      const photo = "Takeout/Google Photos/Photos from 2012/IMG_1.JPG";
      const details = JSON.stringify({ title: "IMG_1.JPG", photoTakenTime: { timestamp: "1340000000" } });
      await station.write("part-1/Takeout/Drive", documents);
      await station.write("part-1", { [photo]: ["photo", 1_700_000_000] });
      await station.write("part-2", { [`${photo}.supplemental-metadata.json`]: [details, 1_700_000_000] });
      await station.run("for n in 1 2; do (cd part-$n && zip -qrD ../takeout-20260101T000000Z-00$n.zip Takeout); done");
      await follow(guide.get(sections.google));
      expect(await station.stored("/Google/Takeout/Drive")).toEqual(documents);
      expect(await station.stored("/Google")).toMatchObject({ [photo]: ["photo", 1_340_000_000] });
      expect(await station.stored("/Google-Drive")).toEqual(documents);
    });

    test(sections.dropbox, async () => {
      // A zip file from Dropbox begins with an entry named "/", which the zip command cannot write.
      const entries = Object.keys(documents).map((name) => `z.write("documents/${name}", "${name}")`);
      const script = [
        "import zipfile",
        'z = zipfile.ZipFile("Dropbox.zip", "w")',
        'z.writestr("/", "")',
        ...entries,
        "z.close()",
      ];
      await station.run(`python3 -c '${script.join("; ")}'`);
      await follow(guide.get(sections.dropbox));
      for (const folder of ["/Dropbox", "/Imported"]) expect(await station.stored(folder)).toEqual(documents);
    });

    test(sections.disk, async () => {
      await station.write("nas/documents", documents);
      const examples = { "/mnt/nas": "nas", "https://nas.example.org": await station.serveWebdav("nas") };
      await follow(guide.get(sections.disk), examples);
      for (const folder of ["/Documents", "/NAS"]) expect(await station.stored(folder)).toEqual(documents);
    });
  },
);
