/** WebDAV in a file manager, as a mounted folder, and in an office program. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmod, mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import { awkwardName } from "./webdav-commands.ts";

function gvfsUrl({ davUrl, api }: Workplace, name = ""): string {
  return davUrl.replace("http://", `dav://${encodeURIComponent(api.email)}@`) + encodeURIComponent(name);
}

export const gvfs: Client = {
  name: "GNOME Files (gvfs)",
  needs: ["/usr/bin/gio", "/usr/libexec/gvfsd-dav", "/usr/bin/dbus-run-session"],
  versionCommand: ["/usr/libexec/gvfsd", "--version"],
  checks: {
    async connect(workplace) {
      Object.assign(workplace.environment, { GVFS_DISABLE_FUSE: "1", XDG_RUNTIME_DIR: workplace.folder });
      // The bus and the gvfs daemons exit when `cat` does.
      const bus = workplace.start("dbus-run-session", ["--", "sh", "-c", "echo $DBUS_SESSION_BUS_ADDRESS; exec cat"]);
      const ended = once(bus, "exit");
      workplace.atEnd(() => (bus.stdin.end(), ended));
      bus.stderr.resume();
      workplace.environment["DBUS_SESSION_BUS_ADDRESS"] = String(await once(bus.stdout, "data")).trim();
      await workplace.run("gio", ["mount", gvfsUrl(workplace)], { input: `${workplace.appPassword}\n` });
    },
    async "list, upload, download, rename, delete"(workplace) {
      const gio = (...words: readonly string[]) => workplace.run("gio", words);
      const content = randomBytes(200_000);
      await gio("mkdir", gvfsUrl(workplace, "box"));
      await gio("copy", await workplace.write("up", content), gvfsUrl(workplace, "up"));
      await gio("rename", gvfsUrl(workplace, "up"), awkwardName);
      expect(await workplace.stored(`/${awkwardName}`)).toEqual(content);
      await gio("remove", gvfsUrl(workplace, "box"));
      expect(await gio("list", gvfsUrl(workplace))).toBe(`${awkwardName}\n`);
      await gio("copy", gvfsUrl(workplace, awkwardName), "down");
      expect(await readFile(path.join(workplace.folder, "down"))).toEqual(content);
    },
    async "save over a file"(workplace) {
      const entryId = await workplace.idOf(`/${awkwardName}`);
      await workplace.run("gio", ["save", gvfsUrl(workplace, awkwardName)], { input: "saved" });
      expect(String(await workplace.stored(`/${awkwardName}`))).toBe("saved");
      expect(await workplace.idOf(`/${awkwardName}`)).toBe(entryId);
    },
  },
};

const shell = (workplace: Workplace, script: string) => workplace.run("sh", ["-ec", script]);
/** Waits for an upload, which davfs2 starts only after the file has been closed. */
const arrival = (workplace: Workplace, drivePath: string) =>
  expect.poll(async () => String(await workplace.stored(drivePath)));

export const davfs2: Client = {
  name: "davfs2",
  needs: ["/usr/sbin/mount.davfs", "/dev/fuse"],
  needsRoot: true,
  versionCommand: ["/usr/sbin/mount.davfs", "--version"],
  isCostly: true,
  checks: {
    async "mount, read, write"(workplace) {
      const { folder, api, appPassword, davUrl } = workplace;
      await api.put("old", Buffer.from("from the Drive"));
      // davfs2 switches to its own user, which needs access to the folder.
      await chmod(folder, 0o755);
      for (const name of ["mount", "cache"]) await mkdir(path.join(folder, name));
      await chmod(path.join(folder, "cache"), 0o777);
      const settings = await workplace.write("davfs2.conf", `delay_upload 0\ncache_dir ${folder}/cache\n`);
      const options = `conf=${settings},username=${api.email}`;
      await workplace.run("mount.davfs", [davUrl, `${folder}/mount`, "-o", options], { input: `${appPassword}\n` });
      workplace.atEnd(() => workplace.run("umount", [`${folder}/mount`]));
      expect(await shell(workplace, "cat mount/old; mkdir mount/box; printf new > mount/box/new")).toBe(
        "from the Drive",
      );
      await arrival(workplace, "/box/new").toBe("new");
    },
    async "save by a temporary name"(workplace) {
      const entryId = await workplace.idOf("/old");
      await shell(workplace, "printf edited > mount/old.tmp");
      await arrival(workplace, "/old.tmp").toBe("edited");
      await shell(workplace, "mv mount/old.tmp mount/old");
      await arrival(workplace, "/old").toBe("edited");
      expect(await workplace.idOf("/old")).toBe(entryId);
    },
    async "lock an open file"(workplace) {
      const writer = workplace.start("sh", ["-c", "exec 3>>mount/old; echo open; cat >&3"]);
      await once(writer.stdout, "data");
      expect((await workplace.api.put("old", Buffer.from("other"), { conflict: "replace" })).status).toBe(423);
      writer.stdin.end(" more");
      await arrival(workplace, "/old").toBe("edited more");
    },
  },
};

/**
 * Returns a macro that opens a document, creates a signal file, waits for a second signal file, adds a word and saves.
 */
function editingMacro({ davUrl, api, appPassword, folder }: Workplace): string {
  const url = `${davUrl}letter.fodt`;
  return `<script:module xmlns:script="http://openoffice.org/2000/script" script:name="Module1" script:language="StarBasic">
    Sub Main
      handler = createUnoService("com.sun.star.task.PasswordContainerInteractionHandler")
      passwords = createUnoService("com.sun.star.task.PasswordContainer")
      passwords.add("${davUrl}", "${api.email}", Array("${appPassword}"), handler)
      Dim options(1) As New com.sun.star.beans.PropertyValue
      options(0).Name = "InteractionHandler"
      options(0).Value = handler
      options(1).Name = "AuthenticationHandler"
      options(1).Value = handler
      document = StarDesktop.loadComponentFromURL("${url}", "_blank", 0, options())
      MkDir "${folder}/opened"
      Do Until FileExists("${folder}/go on")
        Wait 50
      Loop
      document.Text.End.String = " edited"
      document.store()
      document.close(True)
    End Sub
  </script:module>`;
}

const letter = `<?xml version="1.0"?>
<office:document xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0"
  xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0" office:version="1.3"
  office:mimetype="application/vnd.oasis.opendocument.text">
  <office:body><office:text><text:p>written</text:p></office:text></office:body>
</office:document>`;

export const libreOffice: Client = {
  name: "LibreOffice Writer",
  needs: ["/usr/bin/soffice", "/usr/lib/libreoffice/program/libswlo.so"],
  versionCommand: ["soffice", "--version"],
  isCostly: true,
  checks: {
    async "open, lock, save, unlock"(workplace) {
      const save = (text: string) => workplace.api.put("letter.fodt", Buffer.from(text), { conflict: "replace" });
      await save(letter);
      const entryId = await workplace.idOf("/letter.fodt");
      const office = ["--headless", "--norestore", `-env:UserInstallation=file://${workplace.folder}/profile`];
      await workplace.run("soffice", [...office, "--terminate_after_init"]);
      await workplace.write("profile/user/basic/Standard/Module1.xba", editingMacro(workplace));
      const editing = workplace.attempt("soffice", [...office, "macro:///Standard.Module1.Main"]);
      await expect.poll(() => shell(workplace, "ls"), { timeout: 90_000 }).toContain("opened");
      const whileOpen = await save(letter.replace("written", "overwritten"));
      await workplace.write("go on", "");
      expect([whileOpen.status, (await editing).code]).toEqual([423, 0]);
      expect(String(await workplace.stored("/letter.fodt"))).toContain(">written edited<");
      expect(await workplace.idOf("/letter.fodt")).toBe(entryId);
      expect((await save(letter)).status).toBe(201);
    },
  },
};
