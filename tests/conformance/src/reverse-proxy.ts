import { execFileSync, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { freePort, waitFor } from "@holdfast/tests-harness";

/**
 * The tested proxies. Each name is the language tag of the proxy's snippet in
 * docs/administration/use-a-reverse-proxy.md.
 */
export const proxyKinds = ["nginx", "caddyfile", "haproxy"] as const;
export type ProxyKind = (typeof proxyKinds)[number];

const programs = { nginx: "/usr/sbin/nginx", caddyfile: "/usr/bin/caddy", haproxy: "/usr/sbin/haproxy" } as const;

/** Minimal configurations for plain HTTP, using the same ports as the documentation. */
export const leastConfigurations: Readonly<Record<ProxyKind, string>> = {
  nginx: "server {\n listen 443;\n location / { proxy_pass http://127.0.0.1:8080; }\n}",
  caddyfile: "http://drive.example.org:443 {\n\treverse_proxy 127.0.0.1:8080\n}",
  haproxy: "frontend f\n bind :443\n default_backend b\nbackend b\n server s 127.0.0.1:8080",
};

/** Returns whether the tests of a proxy must be skipped, and prints the reason. */
export function mustSkipProxy(kind: ProxyKind): boolean {
  const isMissing = !existsSync(programs[kind]);
  if (isMissing) process.stdout.write(`skipped: ${programs[kind]} is not installed (reverse proxies)\n`);
  return isMissing;
}

/** Reads the documented configuration. */
export async function documentedConfiguration(kind: ProxyKind): Promise<string> {
  const text = await readFile(
    path.resolve(import.meta.dirname, "../../../docs/administration/use-a-reverse-proxy.md"),
    "utf8",
  );
  const snippet = new RegExp(`\`\`\`${kind}\n(.*?)\n\`\`\``, "s").exec(text)?.[1];
  if (snippet === undefined)
    throw new Error(`docs/administration/use-a-reverse-proxy.md has no configuration for ${kind}`);
  return snippet;
}

export interface ReverseProxy {
  readonly port: number;
  /** PEM file of the proxy's certificate. */
  readonly certificateFile: string;
  stop(): Promise<void>;
}

/** Starts a proxy with Debian's default configuration and the given site. */
export async function startProxy(kind: ProxyKind, site: string, gatewayPort: number): Promise<ReverseProxy> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-proxy-"));
  const port = await freePort();
  const certificateFile = path.join(folder, "drive.crt");
  const keyFile = path.join(folder, "drive.key");
  const names = "subjectAltName=DNS:drive.example.org,IP:127.0.0.1";
  execFileSync(
    "/usr/bin/openssl",
    `req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=drive -addext ${names} -keyout ${keyFile} -out ${certificateFile}`.split(
      " ",
    ),
    { stdio: "ignore" },
  );
  const both = path.join(folder, "drive.pem");
  await writeFile(both, (await readFile(certificateFile, "utf8")) + (await readFile(keyFile, "utf8")));
  const adapted = site
    .replaceAll("127.0.0.1:8080", `127.0.0.1:${gatewayPort}`)
    .replaceAll(/\b443\b/g, String(port))
    .replaceAll("/etc/ssl/drive.crt", certificateFile)
    .replaceAll("/etc/ssl/drive.key", keyFile)
    .replaceAll("/etc/haproxy/drive.pem", both);
  const file = path.join(folder, "configuration");
  await writeFile(file, await wholeConfiguration(kind, { site: adapted, folder, port }));
  const words = {
    nginx: ["-c", file, "-g", "daemon off;"],
    caddyfile: ["run", "--adapter", "caddyfile", "--config", file],
    haproxy: ["-db", "-f", file],
  }[kind];
  const child = spawn(programs[kind], words, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, HOME: folder, XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder },
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (part: Buffer) => (output += part.toString()));
  const exited = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  await waitFor(`${kind} to listen`, async () => {
    if (child.exitCode !== null) throw new Error(`${kind} ended: ${output}`);
    return isListening(port);
  });
  return {
    port,
    certificateFile,
    async stop() {
      child.kill("SIGTERM");
      await exited;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Debian's default configuration with paths in a temporary folder. */
async function wholeConfiguration(
  kind: ProxyKind,
  { site, folder, port }: { readonly site: string; readonly folder: string; readonly port: number },
): Promise<string> {
  if (kind === "nginx") {
    const siteFile = path.join(folder, "site");
    await writeFile(siteFile, site);
    return (await readFile("/etc/nginx/nginx.conf", "utf8"))
      .replace("/etc/nginx/sites-enabled/*", siteFile)
      .replace("/run/nginx.pid", path.join(folder, "nginx.pid"))
      .replaceAll("/var/log/nginx", folder);
  }
  if (kind === "haproxy") {
    const shipped = await readFile("/etc/haproxy/haproxy.cfg", "utf8");
    return `${shipped.replaceAll(/^\s*(log|chroot|stats|user|group|daemon)\b.*$/gm, "")}\n${site}\n`;
  }
  const scheme = site.startsWith("http://") ? "http" : "https";
  // Use a local certificate and a port other than 443.
  return `{\n\tadmin off\n\tlocal_certs\n\tskip_install_trust\n\tauto_https disable_redirects\n\t${scheme}_port ${port}\n}\n${site}\n`;
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    socket.once("connect", () => socket.destroy());
  });
}
