// Follows the life of the Debian package on one machine. The tests depend on each other, and run in order.
import { execFile } from "node:child_process";
import { cp, mkdir, readdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { LoopDisk, loopDiskMissing, testBackupKey, testUser, waitFor } from "@holdfast/tests-harness";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../release/release-files.ts";
import { DebianMachine, debianMachineMissing } from "./debian-machine.ts";

const repository = path.resolve(import.meta.dirname, "../../../..");
const origin = "http://127.0.0.1:8080";
const configFile = "/etc/holdfast/holdfast.conf";
const logIn = `echo '${testUser.password}' | holdfast login --email ${testUser.email} --password-stdin`;
/** Stands in for a USB disk that keeps its files when it is unplugged. */
const plugInDisk = "mkdir -p /opt/usb /media/usb; mount --bind /opt/usb /media/usb";
const minutes = (count: number): number => count * 60_000;

const missing = (await debianMachineMissing()) ?? loopDiskMissing();
if (missing !== undefined) process.stdout.write(`skipped: the Debian package ${missing}\n`);

const cleanup = new AsyncDisposableStack();
let machine: DebianMachine;
let disk: LoopDisk;

/** Builds the package into a folder of the machine. `environment` and `words` change its version. */
async function buildPackage(folder: string, environment: NodeJS.ProcessEnv, ...words: readonly string[]) {
  const options = ["--arch", process.arch, "--format", "deb", "--quick", "--out", machine.path(folder), ...words];
  const env = { ...process.env, ...environment };
  await promisify(execFile)(process.execPath, ["tools/launch.mjs", "release", ...options], { cwd: repository, env });
}

const journal = () => machine.run("journalctl --unit holdfast --output cat");
const property = (name: string) => machine.run(`systemctl show holdfast --value --property ${name}`);
/** Lists every file of the data folder with its owner, mode and checksum. */
const listData = () =>
  machine.run("cd /var/lib/holdfast; find -printf '%p %u %m\\n' -type f -exec sha256sum {} + | sort");

/** Runs an action, and waits until the service has logged `text` once more. */
async function untilLogged(text: string, action: () => Promise<unknown>): Promise<void> {
  const count = async () => (await journal()).split(text).length;
  const before = await count();
  await action();
  await waitFor(`"${text}" in the journal`, async () => (await count()) > before, minutes(3)).catch(
    async (cause: unknown) => Promise.reject(new Error(await journal(), { cause })),
  );
}

const untilReadyAfter = (script: string) => untilLogged(`Holdfast is ready: ${origin}`, () => machine.run(script));

/** Starts a command in the background, and returns a function that sends it SIGTERM and returns all its output. */
async function runUntilReady(command: string): Promise<() => Promise<string>> {
  await machine.run(`: >log; (${command} & echo $! >pid; wait $! && echo "exit 0" || echo "exit $?") >>log 2>&1 &`);
  const logged = (pattern: string) => waitFor(pattern, () => machine.succeeds(`grep -E '${pattern}' log`), minutes(3));
  await logged("Holdfast is ready|^exit ");
  expect(await machine.run("cat log")).toContain("Holdfast is ready");
  return async () => {
    // With `unshare`, the process to stop is the child.
    await machine.run(
      'pid=$(cat pid); [ "$(cat /proc/$pid/comm)" != unshare ] || pid=$(cat /proc/$pid/task/$pid/children); kill $pid',
    );
    await logged("^exit ");
    return machine.run("cat log");
  };
}

async function post<Answer>(method: string, body: object): Promise<Answer> {
  return JSON.parse(
    await machine.curl("--json", JSON.stringify(body), `${origin}/holdfast.drive.v1.${method}`),
  ) as Answer;
}

async function getSignedIn(url: string, ...words: readonly string[]): Promise<string> {
  const { token } = await post<{ token: string }>("SessionService/SignIn", { ...testUser, channel: "cli" });
  return machine.curl("--oauth2-bearer", token, "--retry", "20", ...words, `${origin}${url}`);
}

async function expectFilesIntact(): Promise<void> {
  await machine.run("holdfast cat /large.bin | cmp - large.bin; holdfast cat /photo.heic | cmp - photo.heic");
  await waitFor("a search hit", () => machine.succeeds("holdfast search kelp | grep notes.txt"));
}

describe.skipIf(missing !== undefined)("the Debian package", { timeout: minutes(6) }, () => {
  beforeAll(async () => {
    disk = cleanup.use(await LoopDisk.create({ sizeBytes: 8e9 }));
    machine = await DebianMachine.create(cleanup, disk);
    const previous = process.env["HOLDFAST_PREVIOUS_PACKAGE"];
    // Without a real earlier package, the same sources stand in for it, with an earlier time and another commit.
    if (previous === undefined) await buildPackage("root/old", { SOURCE_DATE_EPOCH: "1" }, "--commit", "0".repeat(40));
    else await cp(previous, machine.path("root/old/holdfast.deb"));
    await cp(packageFile(process.arch), machine.path("root/new/holdfast.deb"));
    await cp(path.join(repository, "packages/previews/testdata/photo.heic"), machine.path("root/photo.heic"));
  }, minutes(30));
  afterAll(() => cleanup.disposeAsync(), minutes(3));

  test("installs without Node.js, Git or a network, and starts nothing", async () => {
    expect(await machine.succeeds("command -v node || command -v npm || command -v git")).toBe(false);
    expect(await machine.run("ls /sys/class/net")).toBe("lo");
    expect(await machine.succeeds("ldconfig --print-cache | grep libatomic")).toBe(false);
    expect(await machine.run("dpkg --install old/*.deb")).toContain("Holdfast is installed, but is not running yet");
    expect([await property("ActiveState"), await property("UnitFileState")]).toEqual(["inactive", "disabled"]);
    expect(await machine.run("holdfast start --check")).toContain("Data folder: /var/lib/holdfast");
    expect(await listData()).toBe(". holdfast 700");
    await machine.run("mkdir project; cd project; echo { >package.json; holdfast --version");
    const completing = 'COMP_LINE="holdfast star" COMP_POINT=13 _holdfast holdfast star; echo "${COMPREPLY[*]}"';
    const completions = await machine.run(`set +e; . /usr/share/bash-completion/completions/holdfast; ${completing}`);
    expect(completions).toContain("star start");
    expect(await machine.run("zcat /usr/share/man/man1/holdfast.1.gz")).toContain('.SS "holdfast start"');
  });

  test("has a valid unit that systemd rates as well protected", async () => {
    // The machine has no `man`, with which systemd would look up the manual pages.
    expect(await machine.run("systemd-analyze verify --man=no holdfast.service")).toBe("");
    await machine.run("systemd-analyze security --threshold=30 holdfast.service");
  });

  test("refuses a bad configuration file, writes nothing and is not restarted", async () => {
    await machine.run(`cp ${configFile} good.conf; sed -i '1i prot = 80' ${configFile}; systemctl start holdfast`);
    await waitFor("the service to fail", async () => (await property("ActiveState")) === "failed");
    expect(await journal()).toContain(`${configFile}, line 1: prot: no such setting. Did you mean "port"?`);
    expect([await property("ExecMainStatus"), await property("NRestarts")]).toEqual(["2", "0"]);
    expect(await listData()).toBe(". holdfast 700");
    await machine.run(`cp good.conf ${configFile}; echo 'zone = cellar' >>${configFile}`);
  });

  test("serves an upload, a preview, a search and the web app", async () => {
    // These empty programs let the gateway try LibreOffice's sandbox under the restrictions of the unit.
    await mkdir(machine.path("opt/office/program"), { recursive: true });
    for (const name of ["soffice", "soffice.bin"])
      await writeFile(machine.path(`opt/office/program/${name}`), "", { mode: 0o755 });
    await untilReadyAfter("ln -s /opt/office/program/soffice /usr/bin; systemctl enable --now holdfast");
    const setupToken = /\/setup\?token=(\S+)/.exec(await journal())?.[1];
    await post("SessionService/SetUp", { ...testUser, name: "Ada", token: setupToken });
    await machine.run(`${logIn}
      head -c 20000000 /dev/urandom >large.bin; echo "A holdfast anchors kelp." >notes.txt
      holdfast put large.bin notes.txt photo.heic /`);
    await expectFilesIntact();
    const photo = JSON.parse(await machine.run("holdfast stat --json /photo.heic")) as Record<string, string>;
    const thumbnail = await getSignedIn(`/api/v1/files/${photo["entryId"]}/thumbnail?version=${photo["versionId"]}`);
    expect(thumbnail).toContain("WEBP");
    expect(JSON.parse(await getSignedIn("/api/v1/capabilities"))).toMatchObject({ pages: true });
    expect(await machine.curl(`${origin}/`)).toContain("<script");
    expect(await machine.curl(`${origin}/help/administration/install`)).toContain("Install Holdfast");
  });

  test("never suggests npm or npx", async () => {
    const commands = ["start --help", "help join", "admin status", "admin machine add", "admin node join-token"];
    const printed = (await journal()) + (await machine.run(commands.map((words) => `holdfast ${words}`).join("\n")));
    expect(printed).toMatch(/^holdfast join hfj_/m);
    expect(printed).not.toMatch(/\bnp[mx]\b/);
  });

  test("restarts after a crash and after a reboot", async () => {
    await untilReadyAfter("systemctl kill --kill-whom=main --signal=KILL holdfast");
    await machine.shutDown();
    await machine.boot();
    await waitFor("the service", () => machine.succeeds("holdfast admin health"), minutes(3));
    expect(await journal()).toContain("Stopped. All data is safe on disk.");
    await expectFilesIntact();
  });

  test("is upgraded with its data and settings intact, and restarts as the new version", async () => {
    const before = await machine.run("holdfast --version");
    await untilReadyAfter("dpkg --install new/*.deb");
    const after = await machine.run("holdfast --version");
    expect(after).not.toBe(before);
    const version = after.replace("holdfast ", "");
    await waitFor("the new version", () => machine.succeeds(`holdfast admin machine ls | grep -F '${version}'`));
    expect(await machine.run(`dpkg --verify holdfast; tail -1 ${configFile}`)).toBe(
      `??5?????? c ${configFile}\nzone = cellar`,
    );
    await expectFilesIntact();
  });

  test("backs up to a disk that is mounted later, and restores and exports files from it", async () => {
    await machine.run(`${logIn}; ${plugInDisk}; install -d -o holdfast /opt/elsewhere`);
    const add = (folder: string) => machine.run(`holdfast backup add usb ${folder}`);
    await expect(add("/opt/elsewhere")).rejects.toThrow("The Debian service can only write below /mnt");
    await expect(add("/media/usb/holdfast")).rejects.toThrow("Give the user that runs Holdfast access");
    await machine.run("install -d -o holdfast -g holdfast -m 700 /media/usb/holdfast");
    await add("/media/usb/holdfast");
    await machine.run(`holdfast backup run usb; holdfast backup verify usb
      holdfast backup restore usb ${testUser.email} /large.bin --name restored
      holdfast cat /restored/large.bin | cmp - large.bin
      holdfast export /media/usb/holdfast ./files --key-file /var/lib/holdfast/backup.key
      for name in large.bin notes.txt photo.heic; do cmp files/${testUser.email}/$name $name; done`);
    expect(await machine.run("find /var/lib/holdfast* /media/usb/holdfast ! -user holdfast")).toBe("");
    await machine.run("umount /media/usb");
    await expect(machine.run("holdfast backup run usb")).rejects.toThrow("mounted");
    expect(await machine.run("ls -A /media/usb")).toBe("");
  });

  test("lets root join a machine, and leaves only files of the service's user", async () => {
    await machine.run(`install -d -o holdfast -g holdfast /srv/second
      printf 'data = /srv/second\\nname = second\\nmaster = no\\ngateway = no\\n' >second.conf`);
    const join = await machine.run("holdfast admin machine add 2>/dev/null");
    const stop = await runUntilReady(`${join} --config second.conf`);
    await machine.run("holdfast admin machine ls | grep second");
    expect(await stop()).toMatch(/^Running as the user that owns \/srv\/second.*exit 0$/s);
    expect(await machine.run("find /srv/second ! -user holdfast")).toBe("");
  });

  test("leaves no files of root when root runs a command on the data folder", async () => {
    await machine.run("systemctl stop holdfast");
    // The service's user must not be able to make root overwrite a file.
    const link = "/var/lib/holdfast/sealing.keys.tmp";
    await machine.run(`echo untouched >/etc/victim; ln -s /etc/victim ${link}; chown -h holdfast ${link}`);
    expect(await machine.succeeds("holdfast admin new-encryption-key")).toBe(false);
    expect(await machine.run(`rm ${link}; cat /etc/victim`)).toBe("untouched");
    expect(await machine.run("holdfast admin new-encryption-key")).toContain("/var/lib/holdfast/sealing.keys");
    const recovering = "holdfast master recover --dry-run --data /var/lib/holdfast/master-1";
    await expect(machine.run(recovering)).rejects.toThrow("sudo -u holdfast");
    expect(await machine.run(`runuser --user holdfast -- ${recovering}`)).toContain("Files: 4.");
    expect(await machine.run("find /var/lib/holdfast* ! -user holdfast")).toBe("");
  });

  test("refuses an empty mount point, and starts when the disk is back", async () => {
    await machine.run("systemctl stop holdfast");
    const hide = "mount -t tmpfs -o uid=holdfast,mode=700 none /var/lib/holdfast";
    await untilLogged("this machine has run before", () => machine.run(`${hide}; systemctl start holdfast`));
    expect(await listData()).toBe(". holdfast 700");
    await untilReadyAfter("umount /var/lib/holdfast");
    await machine.run("systemctl stop holdfast");
  });

  test("refuses a disk that is not mounted, and one that is read-only", async () => {
    const starting = "! holdfast start --data /mnt/data; find /mnt -mindepth 1";
    const unmounted = await machine.run(`echo 'none /mnt tmpfs noauto,ro' >>/etc/fstab; ${starting}`);
    expect(unmounted).toMatch(/mounts at \/mnt, but that disk is not mounted\. .*Nothing was changed\.$/);
    expect(await machine.run(`mount /mnt; ${starting}; umount /mnt`)).toContain("its file system is read-only");
  });

  test("reaps orphans and stops cleanly as PID 1", async () => {
    const stop = await runUntilReady("unshare --pid --fork --mount-proc holdfast start");
    const init = Number(await machine.run("cat /proc/$(cat pid)/task/$(cat pid)/children"));
    const inside = `nsenter --target ${init} --pid --mount`;
    const orphan = Number(await machine.run(`${inside} sh -c 'sleep 1000 >/dev/null 2>&1 & echo $!'`));
    await machine.run(`${inside} sh -c 'kill ${orphan}'`);
    await waitFor("the orphan to disappear", () => machine.succeeds(`${inside} test ! -e /proc/${orphan}`));
    expect(await stop()).toMatch(/Stopped\. All data is safe on disk\.\nexit 0$/);
    expect(await machine.run("find /var/lib/holdfast* ! -user holdfast")).toBe("");
  });

  test("keeps the data when it is removed and purged", async () => {
    await untilReadyAfter("cp --archive /usr/lib/holdfast /opt/holdfast; holdfast service install");
    await machine.run("dpkg --remove holdfast");
    expect(await property("ActiveState")).toBe("inactive");
    const before = await listData();
    await machine.run(`test -e ${configFile}; dpkg --purge holdfast`);
    expect(await listData()).toBe(before);
    expect(await machine.run("find /etc /usr /var/lib -name '*holdfast*' -prune")).toBe("/var/lib/holdfast");
    expect(await machine.run("dpkg --install new/*.deb")).toContain("contains the data of an earlier installation");
    expect(await listData()).toBe(before);
    await untilReadyAfter("systemctl start holdfast");
    await expectFilesIntact();
    await machine.run("dpkg --purge holdfast");
  });

  test("leaves data that a tarball can serve with its own service", async () => {
    const install = "/opt/holdfast/bin/holdfast service install --user holdfast -- --data /var/lib/holdfast";
    const printed = await machine.run(`cd /; ${install.replace("--user", "--print --user")}`);
    expect(printed).toMatch(/^ExecStart="?\/opt\/holdfast\/bin\/holdfast"? "?start/m);
    await expect(machine.run(`cd /; ${install} --prot 1`)).rejects.toThrow('Did you mean "--port"?');
    await expect(machine.run(install)).rejects.toThrow("/root, but the user holdfast cannot open it");
    expect(await readdir(machine.path("etc/systemd/system"))).not.toContain("holdfast.service");
    await untilReadyAfter(`cd /; ${install}`);
    expect(await machine.run("cat /etc/systemd/system/holdfast.service")).toBe(printed);
    expect(await journal()).toContain("create a key: /opt/holdfast/bin/holdfast s3 key create");
    await machine.run("ln -s /opt/holdfast/bin/holdfast /usr/local/bin; systemd-analyze verify holdfast.service");
    await expectFilesIntact();
  });

  test("encrypts its data folder, waits after a reboot without failing, and keeps its key files in a purge", async () => {
    await machine.run(`systemctl disable --now holdfast; rm /etc/systemd/system/holdfast.service /usr/local/bin/holdfast
      dpkg --install new/*.deb; cp /var/lib/holdfast/backup.key saved.key; holdfast encrypt --key-file saved.key`);
    expect(await machine.run("find /var/lib/holdfast* ! -user holdfast -o -name backup.key")).toBe("");
    await untilReadyAfter("systemctl enable --now holdfast");
    await machine.shutDown();
    await disk.reboot();
    await machine.boot();
    await waitFor("the lock", async () => (await journal()).includes("Locked: waiting for another machine"));
    await expect(machine.run(`echo ${testBackupKey} | holdfast unlock`)).rejects.toThrow("does not unlock");
    expect([await property("ActiveState"), await property("NRestarts")]).toEqual(["active", "0"]);
    await untilReadyAfter("holdfast unlock <saved.key");
    await expectFilesIntact();
    const encryption = await machine.run("holdfast admin encryption");
    expect(encryption).toMatch(/encrypted by Holdfast +masters or backup key/);
    expect(encryption).not.toMatch(/Core dumps|needs attention/);
    await machine.run(`${logIn}; ${plugInDisk}; holdfast backup run usb`);
    await machine.run("dpkg --purge holdfast; test -e /var/lib/holdfast.unlock/disk-key.json");
  });

  test("restores the off-site backup into a new installation, and resumes the backups", async () => {
    await untilLogged("The restore is complete", () =>
      machine.run(`rm -r /var/lib/holdfast /var/lib/holdfast.unlock; dpkg --install new/*.deb
        install -o holdfast -m 600 saved.key /etc/holdfast/restore.key
        printf 'restore = /media/usb/holdfast\\nrestore-key-file = /etc/holdfast/restore.key\\n' >>${configFile}
        systemctl enable --now holdfast`),
    );
    await waitFor("a sign-in", () => machine.succeeds(logIn));
    await expectFilesIntact();
    await machine.run("holdfast cat /restored/large.bin | cmp - large.bin");
    await untilReadyAfter("rm /etc/holdfast/restore.key; systemctl restart holdfast");
    await machine.run("holdfast backup resume usb; holdfast backup run usb");
  });
});
