/**
 * `npm run soak -- clients`: every real client against real processes, directly and behind nginx under a path. With
 * HOLDFAST_WRITE_CLIENT_TABLE=1 it writes what passed both ways into docs/guide/devices.md.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { signIn } from "../edge-client.ts";
import { freePort } from "../free-port.ts";
import { startLocalCluster, type LocalCluster } from "../local-cluster.ts";
import { documentedConfiguration, mustSkipProxy, proxyKinds, startProxy, type ReverseProxy } from "../reverse-proxy.ts";
import { allClients } from "./all-clients.ts";
import { writeClientTable } from "./client-table.ts";
import { Workplace, type Client, type Drive } from "./client.ts";
import { tryClient, versionOf } from "./try-clients.ts";

const passed: { readonly client: Client; readonly check: string }[] = [];

function tryAll(drive: () => Drive): void {
  for (const client of allClients) tryClient(client, drive, (check) => void passed.push({ client, check }));
}

describe("directly", () => {
  let cluster: LocalCluster;
  let drive: Drive;
  beforeAll(async () => {
    cluster = await startLocalCluster();
    drive = { url: cluster.origin, admin: await signIn(cluster.origin) };
  });
  afterAll(() => cluster.destroy());
  tryAll(() => drive);

  for (const kind of proxyKinds)
    test.skipIf(mustSkipProxy(kind))(
      `the documented ${kind} takes a stream, and says 503 without a gateway`,
      async () => {
        const workplace = await Workplace.open(drive);
        const curl = async (gatewayPort: number, input: string): Promise<string> => {
          const { port, stop } = await startProxy(kind, await documentedConfiguration(kind), gatewayPort);
          const host = `drive.example.org:${port}`;
          const words = [
            "--silent",
            "--insecure",
            "--resolve",
            `${host}:127.0.0.1`,
            "--user",
            `:${workplace.appPassword}`,
          ];
          // Caddy makes its certificate after it has begun to listen.
          await expect.poll(async () => (await workplace.attempt("curl", [...words, `https://${host}`])).code).toBe(0);
          const put = ["--output", "/dev/null", "--write-out", "%{http_code}", "--upload-file", "-"];
          return workplace.run("curl", [...words, ...put, `https://${host}/dav/stream`], { input }).finally(stop);
        };
        try {
          expect(await curl(cluster.port, "a".repeat(3_000_000))).toBe("201");
          expect(await workplace.stored("/stream")).toHaveLength(3_000_000);
          expect(await curl(await freePort(), "a")).toBe("503");
        } finally {
          await workplace.close();
        }
      },
    );
});

describe.skipIf(mustSkipProxy("nginx"))("behind nginx under a path", () => {
  let cluster: LocalCluster;
  let proxy: ReverseProxy;
  let drive: Drive;
  beforeAll(async () => {
    const port = await freePort();
    // Without TLS, because each client has its own way to trust a certificate.
    const site = (await documentedConfiguration("nginx"))
      .replace(" ssl http2;", ";")
      .replace("location / {", "location /drive/ {");
    proxy = await startProxy("nginx", site, port);
    const url = `http://127.0.0.1:${proxy.port}/drive`;
    cluster = await startLocalCluster({ port, flags: ["--public-url", url, "--trusted-proxies", "127.0.0.1"] });
    drive = { url, admin: await signIn(cluster.origin) };
  });
  afterAll(async () => {
    await proxy.stop();
    await cluster.destroy();
  });
  tryAll(() => drive);
});

afterAll(async () => {
  if (process.env["HOLDFAST_WRITE_CLIENT_TABLE"] !== "1") return;
  const rows = [...Map.groupBy(passed, ({ client }) => client)].map(([client, runs]) => {
    const works = Object.keys(client.checks).filter((name) => runs.filter(({ check }) => check === name).length === 2);
    return { name: client.name, version: versionOf(client), works: works.join("; ") };
  });
  await writeClientTable(rows);
});
