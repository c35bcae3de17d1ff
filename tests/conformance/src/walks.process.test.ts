import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  chmod,
  chown,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import {
  createServer as createHttpServer,
  type IncomingMessage,
  request,
  type RequestListener,
  type ServerResponse,
} from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  CommandLine,
  type CommandResult,
  type SharedCluster,
  testUser,
  useSharedCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";

let cluster: SharedCluster;
let folder: string;
let holdfast: CommandLine;

beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-walk-"));
  cluster = await useSharedCluster();
  holdfast = new CommandLine(path.join(folder, "profile"));
  await holdfast.ok(["login", "--server", cluster.origin, "--email", cluster.user.email, "--password-stdin"], {
    input: testUser.password,
  });
});

afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

const isRoot = process.getuid?.() === 0;
/** Root can read everything, so run the command as another user. */
const stranger = isRoot ? { userId: 65_534 } : {};
const canMount = isRoot && process.platform === "linux";
if (!canMount) console.log("skipped: downloads to a full and to a read-only disk (needs root, to mount small ones)");

interface Line {
  readonly messageType: string;
  readonly localPath?: string;
  readonly message?: string;
}

const linesOf = (result: CommandResult): readonly Line[] =>
  result.stdout
    .toString()
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Line);

/** Names in a local folder, byte for byte. */
const namesIn = async (local: string): Promise<readonly string[]> => {
  const names = (await readdir(local, { encoding: "buffer", recursive: false })) as unknown as Buffer[];
  return names.map((name) => name.toString("latin1")).sort();
};

/** Starts a server for one test. The returned environment makes a command use it instead of the cluster. */
async function startProxy(listener: RequestListener) {
  const proxy = createHttpServer(listener);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => proxy.close().closeAllConnections());
  const server = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  return { proxy, environment: { HOLDFAST_SERVER: server, HOLDFAST_TOKEN: await holdfast.token() } };
}

/** Sends a request on to the cluster, and returns the headers of its answer. `sendBody` has to return the rest. */
function forward(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  sendBody: (answer: IncomingMessage) => void,
): void {
  const { method, headers, url = "" } = incoming;
  const forwarded = request(cluster.origin + url, { method, headers }, (answer) => {
    outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
    sendBody(answer);
  });
  incoming.pipe(forwarded.on("error", () => outgoing.destroy()));
}

describe("uploading and downloading folders", () => {
  it("transfers what is possible, reports each skipped file once with its reason, and ends with 8", async () => {
    const source = path.join(folder, "mixed");
    await mkdir(path.join(source, "locked"), { recursive: true });
    await mkdir(path.join(source, "open"));
    await writeFile(path.join(source, "locked/secret"), "x");
    await writeFile(path.join(source, "open/file"), "x");
    await symlink("open/file", path.join(source, "link"));
    await symlink("nowhere", path.join(source, "dangling"));
    await symlink("..", path.join(source, "open/up"));
    execFileSync("mkfifo", [path.join(source, "pipe")]);
    const server = createServer().listen(path.join(source, "socket"));
    await chmod(path.join(source, "locked"), 0o700);
    if (isRoot) await chown(path.join(source, "locked"), 1, 1);
    else await chmod(path.join(source, "locked"), 0);
    await chmod(folder, 0o755);
    execFileSync("chmod", ["-R", "a+rX", path.join(folder, "profile")]);

    const put = async (...words: string[]): Promise<CommandResult> =>
      holdfast.run(["put", "-r", "--json", ...words, source, "/mixed/"], stranger);
    const told = await put();
    expect(told.code).toBe(8);
    const leftOut = linesOf(told).filter((line) => line.messageType === "error");
    expect(
      Object.fromEntries(leftOut.map((line) => [path.relative(source, line.localPath ?? ""), line.message])),
    ).toEqual(
      Object.fromEntries(
        [
          ["locked", "cannot be read: permission denied."],
          ["link", "is a symbolic link (use --links follow to upload its target)."],
          ["dangling", "is a symbolic link (use --links follow to upload its target)."],
          ["open/up", "is a symbolic link (use --links follow to upload its target)."],
          ["pipe", "is a pipe."],
          ["socket", "is a socket."],
        ].map(([name = "", why]) => [name, `${path.join(source, name)} ${why}`]),
      ),
    );
    expect(linesOf(told)).toContainEqual(
      expect.objectContaining({ messageType: "summary", filesDone: 1, errorCount: 6 }),
    );

    const followed = linesOf(await put("--links", "follow")).filter((line) => line.messageType === "error");
    expect(followed.map((line) => line.message)).toEqual(
      expect.arrayContaining([
        `${source}/dangling is a broken symbolic link.`,
        `${source}/open/up is a symbolic link to one of its parent folders.`,
      ]),
    );
    expect((await holdfast.ok(["cat", "/mixed/mixed/link"])).stdout.toString()).toBe("x");
    server.close();
  });

  it("restores names that the server does not accept, and dates and contents", async () => {
    const source = path.join(folder, "odd");
    await mkdir(path.join(source, "inner"), { recursive: true });
    const names = ["bad\xff", "two\nlines", "caf\xc3\xa9", "cafe\xcc\x81", "n".repeat(255), "\xe2\x80\x9bFF", "plain"];
    for (const name of names) {
      const file = Buffer.concat([Buffer.from(`${source}/`), Buffer.from(name, "latin1")]);
      await writeFile(file, name);
      await utimes(file, 1, 1_000_000_000.1235);
    }
    await utimes(path.join(source, "inner"), 1, 1_100_000_000);
    await holdfast.ok(["put", "-r", source, "/odd"]);
    const back = path.join(folder, "odd-back");
    await holdfast.ok(["get", "-r", "/odd", back]);
    expect(await namesIn(back)).toEqual([...names, "inner"].sort());
    for (const name of names) {
      const file = Buffer.concat([Buffer.from(`${back}/`), Buffer.from(name, "latin1")]);
      expect(await readFile(file, "utf8")).toBe(name);
      expect(Math.floor((await stat(file)).mtimeMs)).toBe(1_000_000_000_123);
    }
    expect(Math.floor((await stat(path.join(back, "inner"))).mtimeMs)).toBe(1_100_000_000_000);

    const again = linesOf(await holdfast.ok(["put", "-r", "--json", `${source}/.`, "/odd"]));
    expect(again.map((line) => line.localPath)).toContain(`${source}/plain`);
    expect(again).toContainEqual(
      expect.objectContaining({ messageType: "summary", filesDone: 0, filesUnchanged: names.length }),
    );
  });

  it("leaves no partial files when interrupted, and the printed command continues", async () => {
    const source = path.join(folder, "many");
    await mkdir(source);
    for (let number = 0; number < 300; number++) await writeFile(path.join(source, `f${number}`), String(number));
    const largeBytes = 1024 * 1024;
    await writeFile(path.join(source, "a-large"), Buffer.alloc(largeBytes, "x"));
    await holdfast.ok(["put", "-r", source, "/many"]);
    const back = path.join(folder, "many-back");
    // Only the first byte of the large file arrives, so the download cannot finish before it is interrupted.
    let isHolding = false;
    const { environment } = await startProxy((incoming, outgoing) =>
      forward(incoming, outgoing, (answer) => {
        if (answer.headers["content-length"] !== String(largeBytes)) return void answer.pipe(outgoing);
        answer.resume();
        outgoing.write("x");
        isHolding = true;
      }),
    );
    const begun = waitFor("the first files", async () => isHolding && (await readdir(back)).length > 3);
    const broken = await holdfast.run(["get", "-r", "/many", back], { environment, interrupt: begun });
    expect(broken.code).toBe(130);
    expect((await readdir(back)).filter((name) => name.startsWith("."))).toEqual([]);
    const next = /To resume, run: npx holdfast (.*)/.exec(broken.stderr)?.[1]?.split(" ") ?? [];
    await holdfast.ok(next);
    expect((await readdir(back)).length).toBe(301);
    expect((await stat(path.join(back, "a-large"))).size).toBe(largeBytes);
  });

  it("continues an interrupted upload inside a large file", async () => {
    const source = path.join(folder, "film");
    await writeFile(source, randomBytes(2 * 8 * 1024 * 1024 + 1));
    /** The numbers of the parts that got through. */
    const parts: string[] = [];
    let isHolding = true;
    const held = Promise.withResolvers<void>();
    const { proxy, environment } = await startProxy((incoming, outgoing) => {
      const [, part] = /\/(?:parts|deltas)\/(\d+)(?:\?|$)/.exec(incoming.url ?? "") ?? [];
      // The first part is sent on its own, so it has been stored by the time another part arrives.
      if (part !== undefined && part !== "0" && isHolding) return held.resolve();
      if (part !== undefined) parts.push(part);
      forward(incoming, outgoing, (answer) => answer.pipe(outgoing));
    });

    const broken = await holdfast.run(["put", source, "/film"], { environment, interrupt: held.promise });
    expect(broken.code).toBe(130);
    const next = /To resume, run: npx holdfast (.*)/.exec(broken.stderr)?.[1]?.split(" ") ?? [];
    expect(next).toEqual(["put", source, "/film"]);
    // Requests of the interrupted command must not get through any more.
    proxy.closeAllConnections();
    isHolding = false;
    await holdfast.ok(next, { environment });
    expect(parts.splice(0).sort()).toEqual(["0", "1", "2"]);
    const back = await holdfast.ok(["cat", "/film"]);
    expect(back.stdout.equals(await readFile(source))).toBe(true);
    // The upload is finished, so the same command starts a new one, whose parts are deltas.
    await holdfast.ok(next, { environment });
    expect(parts.sort()).toEqual(["0", "1", "2"]);
  });

  it.skipIf(!canMount)("reports a full and a read-only disk once", async () => {
    const { entry } = await cluster.user.drive.createFolder({ name: "disk" });
    await cluster.user.put("size.bin", Buffer.alloc(3 * 1024 * 1024, "y"), { parentId: entry?.entryId ?? 0n });
    const disk = path.join(folder, "disk");
    await mkdir(disk);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "holdfast-walk", disk]);
    try {
      const full = await holdfast.run(["get", "-r", "/disk", disk]);
      expect([full.code, full.stderr.match(/no space is left on this disk/g)?.length]).toEqual([6, 1]);
      expect(await readdir(path.join(disk, "disk"))).toEqual([]);
      execFileSync("mount", ["-o", "remount,ro", disk]);
      const locked = await holdfast.run(["get", "-r", "/disk", disk]);
      expect([locked.code, locked.stderr.match(/this disk is read-only/g)?.length]).toEqual([5, 1]);
    } finally {
      execFileSync("umount", ["-l", disk]);
    }
  });

  it.skipIf(process.platform !== "linux")("reports that standard output is full", async () => {
    await cluster.user.put("out.txt", Buffer.alloc(100_000, "x"));
    const full = await open("/dev/full", "w");
    await full.close();
    const main = path.resolve(import.meta.dirname, "../../../packages/cli/src/main.ts");
    const shell = `"${process.execPath}" "${main}" cat /out.txt > /dev/full; echo $?`;
    const environment = { ...process.env, XDG_CONFIG_HOME: path.join(folder, "profile") };
    const said = execFileSync("sh", ["-c", `(${shell}) 2>&1`], { env: environment }).toString();
    expect(said).toBe("error: standard output cannot be written: no space is left on this disk.\n6\n");
  });

  it("finishes its work when the reader of its output ends early, unless it only prints", async () => {
    await cluster.user.put("long.txt", Buffer.alloc(1_000_000, "x"));
    const run = (...words: string[]) => holdfast.run(words, { isOutputClosed: true });
    expect(await run("cat", "/long.txt")).toMatchObject({ code: 0, stderr: "" });
    expect((await run("mkdir", "/early-1", "/early-2", "/no-parent/early-3", "--json")).code).toBe(3);
    await cluster.user.drive.getEntry({ path: "/early-2" });
  });
});
