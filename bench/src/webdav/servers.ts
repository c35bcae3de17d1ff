/** The WebDAV servers that are compared. */
import { execFileSync } from "node:child_process";
import { chmod, mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { type EdgeClient, freePort, signIn, startLocalCluster } from "@holdfast/tests-harness";
import { startServer, type Place } from "../versus/store.ts";

export interface DavServer {
  readonly name: string;
  readonly origin: string;
  /** The base path, which starts and ends with a slash. */
  readonly rootPath: string;
  /** Every process of the server is this one or a descendant of it. */
  readonly pid: number;
  /** The credentials. The other servers do not require any. */
  readonly credentials?: { readonly user: string; readonly password: string };
}

/** Returns the request header lines that authenticate the client. */
export function authorizationFor({ credentials }: DavServer): string {
  return credentials ? `Authorization: Basic ${btoa(`${credentials.user}:${credentials.password}`)}\r\n` : "";
}

/** Starts Holdfast as `npm start` does, with three masters, four nodes and three replicas. */
export async function startHoldfast({ folder, cleanup }: Place): Promise<DavServer & { readonly api: EdgeClient }> {
  const cluster = await startLocalCluster({ dataPath: folder });
  cleanup.defer(() => cluster.destroy());
  const api = await signIn(cluster.origin);
  const { password } = await api.security.createAppPassword({ name: "bench" });
  const pid = (await cluster.pidOf("supervisor")) ?? 0;
  const credentials = { user: api.email, password };
  return { name: "Holdfast", origin: cluster.origin, rootPath: "/dav/", pid, credentials, api };
}

/** Starts Debian's Apache (apache2-bin) with `mod_dav` and without request logging. */
export async function startApache(place: Place): Promise<DavServer> {
  const [program, port, files] = ["/usr/sbin/apache2", await freePort(), await openFolder(place)];
  const modules = ["mpm_event", "authz_core", "mime", "dav", "dav_fs"];
  const lines = [
    ...modules.map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`),
    `ServerName 127.0.0.1\nListen 127.0.0.1:${port}\nMaxKeepAliveRequests 0\nKeepAliveTimeout 600\nUser nobody\nGroup nogroup`,
    `PidFile pid\nErrorLog /dev/stderr\nTypesConfig /dev/null\nDavLockDB ${place.folder}/locks\nDocumentRoot ${files}`,
    `<Directory ${files}>\nDav On\n</Directory>`,
  ];
  await writeFile(path.join(place.folder, "httpd.conf"), `${lines.join("\n")}\n`);
  const command = [program, "-d", place.folder, "-f", "httpd.conf", "-DFOREGROUND"];
  return startPeer(`Apache ${versionOf(program, "-v")}`, { place, command, port });
}

/** `rclone serve webdav` on a local folder. */
export async function startRclone(program: string, place: Place): Promise<DavServer> {
  const port = await freePort();
  const command = [program, "--config", "", "serve", "webdav", "--addr", `127.0.0.1:${port}`, await openFolder(place)];
  return startPeer(`rclone serve ${versionOf(program, "version")}`, { place, command, port });
}

/** Returns the first dotted version number that a program prints. */
export function versionOf(program: string, word: string): string {
  return /\d+(\.\d+)+/.exec(execFileSync(program, [word], { encoding: "utf8" }))?.[0] ?? "";
}

/** Prepares a folder that other users can access, because Apache does not serve files as root. */
async function openFolder({ folder }: Place): Promise<string> {
  const files = path.join(folder, "files");
  await mkdir(files, { recursive: true });
  for (const one of [folder, files]) await chmod(one, 0o777);
  return files;
}

async function startPeer(
  name: string,
  { place, command, port }: { readonly place: Place; readonly command: readonly string[]; readonly port: number },
): Promise<DavServer> {
  const origin = `http://127.0.0.1:${port}`;
  const server = await startServer(place, command, {}, "SIGTERM");
  await server.until("its first answer", () => fetch(origin, { method: "OPTIONS" }).then(Boolean, () => false));
  return { name, origin, rootPath: "/", pid: server.pid };
}
