/** Starts real S3 servers, each as a single node on the loopback address. */
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import path from "node:path";
import { AwsClient } from "aws4fetch";
import { vi } from "vitest";
import { freePort } from "../../../tests/harness/src/free-port.ts";
import type { S3Access } from "../src/node/s3-access.ts";

const programs = path.join(homedir(), ".cache/holdfast-s3-clients/servers/bin");
export const hasServers = existsSync(path.join(programs, "../installed"));

export interface S3Server {
  readonly access: S3Access;
  readonly folder: string;
  /** Sends a request as the administrator, and returns the body. Throws unless it succeeds. */
  send(method: string, target: string, more?: { body?: string; headers?: Record<string, string> }): Promise<string>;
  stop(): Promise<void>;
}

async function start(
  region: string,
  launch: (folder: string, access: S3Access) => Promise<[string[], object]>,
): Promise<S3Server> {
  const folder = mkdtempSync(path.join(tmpdir(), "holdfast-offsite-"));
  const key = { accessKeyId: `GK${randomBytes(12).toString("hex")}`, secretAccessKey: randomBytes(32).toString("hex") };
  const endpoint = `http://127.0.0.1:${await freePort()}`;
  // The region is left out, as most users would leave it out.
  const access = { ...key, endpoint, region: "", sessionToken: "", authorityPem: "" };
  const [[program = "", ...words], environment] = await launch(folder, access);
  const child = spawn(path.join(programs, program), words, {
    cwd: folder,
    env: { HOME: folder, ...environment },
    stdio: "ignore",
  });
  const exited = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
    rmSync(folder, { recursive: true });
  };
  const send: S3Server["send"] = async (method, target, more) => {
    const client = new AwsClient({ ...key, region, service: target === "/" && method === "POST" ? "sts" : "s3" });
    const response = await client.fetch(endpoint + target, { method, ...more });
    if (!response.ok) throw new Error(`${method} ${target}: ${await response.text()}`);
    return response.text();
  };
  await vi
    .waitFor(() => fetch(endpoint), { timeout: 100_000, interval: 200 })
    .catch(async (error: unknown) => {
      await stop();
      throw error;
    });
  return { access, folder, send, stop };
}

export function startMinio(environment: Readonly<Record<string, string>> = {}): Promise<S3Server> {
  return start("us-east-1", (_, { endpoint, accessKeyId, secretAccessKey }) =>
    Promise.resolve([
      ["minio", "server", "--address", new URL(endpoint).host, "data"],
      {
        MINIO_ROOT_USER: accessKeyId,
        MINIO_ROOT_PASSWORD: secretAccessKey,
        MINIO_CI_CD: "on",
        MINIO_BROWSER: "off",
        MINIO_UPDATE: "off",
        ...environment,
      },
    ]),
  );
}

/** Runs one of Garage's administration commands. */
export function administerGarage({ folder }: S3Server, command: string): string {
  const words = ["-c", "garage.toml", ...command.split(" ")];
  return execFileSync(path.join(programs, "garage"), words, { cwd: folder, encoding: "utf8", stdio: "pipe" });
}

export async function startGarage(): Promise<S3Server> {
  const server = await start("garage", async (folder, { endpoint }) => {
    const rpcAddress = `127.0.0.1:${await freePort()}`;
    const configuration = `metadata_dir = "meta"
data_dir = "data"
replication_factor = 1
rpc_bind_addr = "${rpcAddress}"
rpc_public_addr = "${rpcAddress}"
rpc_secret = "${randomBytes(32).toString("hex")}"
[s3_api]
s3_region = "garage"
api_bind_addr = "${new URL(endpoint).host}"
`;
    writeFileSync(path.join(folder, "garage.toml"), configuration, { mode: 0o600 });
    return [["garage", "-c", "garage.toml", "server"], {}];
  });
  try {
    administerGarage(server, `layout assign -z here -c 1G ${administerGarage(server, "node id -q").split("@")[0]}`);
    administerGarage(server, "layout apply --version 1");
    administerGarage(server, `key import --yes -n test ${server.access.accessKeyId} ${server.access.secretAccessKey}`);
    administerGarage(server, "key allow --create-bucket test");
    return server;
  } catch (error) {
    await server.stop();
    throw error;
  }
}
