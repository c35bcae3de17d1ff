import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { signIn } from "@holdfast/tests-harness";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import {
  listingXml,
  responseXml,
  ScriptedNextcloud,
  type ScriptedItem,
} from "../../../../packages/cli/src/testing/scripted-nextcloud.ts";
import { mustSkipPrograms, Workstation, type DatedFiles } from "./workstation.ts";

describe.skipIf(mustSkipPrograms("rclone"))("holdfast import webdav", { timeout: 300_000 }, () => {
  let station: Workstation;
  beforeAll(async () => {
    station = await Workstation.start();
  });
  afterAll(() => station.stop());

  test("an import that is killed three times ends with every file and every version exactly once", async () => {
    const items: Record<string, ScriptedItem> = { "/Small": {} };
    for (let number = 0; number < 150; number++) {
      const versions = number % 10 === 0 ? [1, 2].map((second) => ({ content: `${number} at ${second}`, second })) : [];
      items[`/Small/${number}`] = { content: `file ${number}`, second: 1000 + number, versions };
    }
    items["/large"] = { content: randomBytes(10_000_000).toString("hex"), second: 2000 };
    const source = await new ScriptedNextcloud(items).start();
    onTestFinished(() => source.stop());
    const line = `holdfast import webdav ${source.url} /Killed --user ada`;
    for (const downloadsMax of [40, 70, 60]) {
      const child = station.spawn(`exec ${line}`);
      let downloadCount = 0;
      source.intercept = ({ method }) => method === "GET" && ++downloadCount === downloadsMax && child.kill("SIGKILL");
      expect(await once(child, "exit")).toEqual([null, "SIGKILL"]);
    }
    source.intercept = () => false;
    await station.run(line);
    const files = Object.entries(items).filter(([, { content }]) => content !== undefined);
    const expected = Object.fromEntries(files.map(([path, { content, second }]) => [path.slice(1), [content, second]]));
    expect(await station.stored("/Killed")).toEqual(expected);
    const { drive } = await signIn(station.cluster.origin);
    for (let number = 0; number < 150; number += 10) {
      const { entry } = await drive.getEntry({ path: `/Killed/Small/${number}` });
      const { versions } = await drive.listVersions({ entryId: entry?.entryId ?? 0n });
      expect(versions.map(({ modifiedAtMs }) => Number(modifiedAtMs) / 1000)).toEqual([1000 + number, 2, 1]);
    }
    expect(await station.run(line)).toContain("151 files were already up to date");
  });

  test("a folder whose listing is larger than the memory of the command is read completely", async () => {
    const source = await new ScriptedNextcloud({ "/Huge": {} }).start();
    onTestFinished(() => source.stop());
    const fileCount = 20_000;
    const file = { content: "x", properties: `<oc:permissions>${"G".repeat(5000)}</oc:permissions>` };
    source.intercept = ({ url = "" }, response) => {
      if (!url.endsWith("/Huge/")) return false;
      const responses = Array.from({ length: fileCount }, (_, number) => responseXml(url + number, file));
      response.writeHead(207).end(listingXml(responses));
      return true;
    };
    // The young generation must shrink too. If it might not fit into the old one, V8 makes every collection a full one.
    const heap = "--max-old-space-size=64 --max-semi-space-size=2";
    const line = `NODE_OPTIONS='${heap}' holdfast import webdav ${source.url} /Huge --user ada --dry-run`;
    expect(JSON.parse(await station.run(`${line} --json | tail -n 1`))).toMatchObject({ filesImported: fileCount });
  });

  test("a folder of rclone's WebDAV server is imported, and a second run copies only a change", async () => {
    const names = [
      "a b.txt",
      "100%.txt",
      "#1 & 2?.txt",
      "Übermut/日本語.txt",
      "semi;colon+plus",
      "trailing.",
      "back\\slash",
    ];
    const files: DatedFiles = {
      ...Object.fromEntries(names.map((name) => [name, [name, 1_500_000_000]])),
      empty: ["", 1_400_000_000],
      large: [randomBytes(300_000).toString("hex"), 1_300_000_000],
    };
    await station.write("served/My files", files);
    const line = `holdfast import webdav '${await station.serveWebdav("served")}/My%20files' /Plain --user ada`;
    await station.run(line);
    expect(await station.stored("/Plain")).toEqual(files);
    const change: DatedFiles = { "a b.txt": ["changed", 1_600_000_000] };
    await station.write("served/My files", change);
    expect(await station.run(line)).toContain("Imported 1 file ");
    expect(await station.stored("/Plain")).toEqual({ ...files, ...change });
  });
});
