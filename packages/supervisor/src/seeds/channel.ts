/**
 * The connections between machines that share the secret of the seeds (proto/holdfast/seeds/v1/seeds.proto). The secret
 * is the pre-shared key of a TLS 1.3 handshake. Both sides therefore prove that they know it without sending it, and a
 * recorded or relayed connection can neither be read nor changed.
 */
import { constants, hkdfSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { connect, createServer, type TLSSocket } from "node:tls";
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { errorCodeOf, errorMessageOf, HoldfastError, splitAddress } from "@holdfast/base";
import { SeedRequestSchema, SeedResponseSchema, type SeedRequest } from "@holdfast/proto/seeds/v1/seeds";
import { Connections } from "@holdfast/runtime/node";
import type { SeedAnswer } from "./plan.ts";

/** Anybody who records a handshake can test guesses of the secret offline, so it has to be long. */
const secretLengthMin = 32;
const secretsMax = 4;
const messageBytesMax = 64 * 1024;
const lengthBytes = 4;
const connectionsMax = 256;
const handshakeTimeoutMs = 5000;
/** The time for a whole exchange, which includes the calls that the seed makes in order to answer. */
const exchangeTimeoutMs = 15_000;
/** OpenSSL uses a pre-shared key only with a cipher suite that is based on SHA-256. */
const tlsOptions = { minVersion: "TLSv1.3", ciphers: "TLS_AES_128_GCM_SHA256" } as const;
const howToCreate = 'Create one with "openssl rand -hex 32", and give every machine the same file.';

interface PreSharedKey {
  readonly identity: string;
  readonly psk: Buffer;
}

/**
 * Returns a key for each line of the secret file. The file is read for every connection, so that the secret can be
 * changed without a restart. Throws `invalidArgument` if the file is unreadable or a secret is too short.
 */
export function readSeedKeys(file: string): readonly PreSharedKey[] {
  const invalid = (problem: string, cause?: unknown): HoldfastError =>
    new HoldfastError("invalidArgument", `${problem} Nothing was changed. ${howToCreate}`, { cause });
  if (file === "") throw invalid("--seeds requires a secret, but --join-secret-file is not set.");
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (cause) {
    throw invalid(`The secret file ${file} cannot be read (${errorCodeOf(cause) ?? errorMessageOf(cause)}).`, cause);
  }
  const secrets = text.split("\n").flatMap((line) => line.trim() || []);
  if (secrets.length === 0 || secrets.some((secret) => secret.length < secretLengthMin))
    throw invalid(`The secret in ${file} must have at least ${secretLengthMin} random characters.`);
  if (secrets.length > secretsMax) throw invalid(`${file} may contain at most ${secretsMax} secrets, one per line.`);
  return secrets.map((secret) => {
    const derive = (purpose: string): Buffer => Buffer.from(hkdfSync("sha256", secret, "holdfast seeds", purpose, 32));
    return { identity: derive("identity").toString("hex"), psk: derive("key") };
  });
}

/** Sends a request to a seed, trying each secret in turn. Throws only the errors of `readSeedKeys`. */
export async function askSeed(
  seed: string,
  secretFile: string,
  request: MessageInitShape<typeof SeedRequestSchema>,
  signal?: AbortSignal,
): Promise<SeedAnswer> {
  const bytes = toBinary(SeedRequestSchema, create(SeedRequestSchema, request));
  for (const key of readSeedKeys(secretFile)) {
    try {
      const response = fromBinary(SeedResponseSchema, await exchange(seed, key, bytes, signal));
      return { seed, kind: "answered", response };
    } catch (error) {
      const code = errorCodeOf(error) ?? errorMessageOf(error);
      if (!/ALERT_(HANDSHAKE_FAILURE|DECRYPT_ERROR)$/.test(code))
        return { seed, kind: "silent", reason: explain(code) };
    }
  }
  return { seed, kind: "wrongSecret" };
}

function explain(code: string): string {
  if (code === "ECONNREFUSED") return "connection refused";
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") return "its name does not resolve";
  return /CERT|^ERR_SSL|SIGNATURE|PURPOSE/.test(code) ? "another program or role is using that port" : code;
}

async function exchange(seed: string, key: PreSharedKey, request: Uint8Array, signal?: AbortSignal): Promise<Buffer> {
  const socket = connect({
    ...splitAddress(seed),
    ...tlsOptions,
    pskCallback: () => key,
    // A server can ignore the key and present a certificate instead. No certificate is trusted.
    ca: [],
    checkServerIdentity: () => new Error("CERT_PRESENTED"),
  });
  const abort = (): void => void socket.destroy(new Error("cancelled"));
  socket.on("timeout", () => socket.destroy(new Error("timed out")));
  signal?.addEventListener("abort", abort);
  try {
    socket.setTimeout(handshakeTimeoutMs);
    await once(socket, "secureConnect");
    // OpenSSL treats a handshake with a pre-shared key as a resumed session. This check does not depend on the
    // verification of certificates, which an environment variable can turn off.
    if (!socket.isSessionReused()) throw new Error("CERT_PRESENTED");
    socket.setTimeout(exchangeTimeoutMs);
    socket.write(framed(request));
    return await readMessage(socket);
  } finally {
    signal?.removeEventListener("abort", abort);
    socket.destroy();
  }
}

export interface SeedListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly secretFile: string;
  readonly answer: (request: SeedRequest) => Promise<MessageInitShape<typeof SeedResponseSchema>>;
  /** Called if the secret file has become unusable, or if the request of an authenticated caller fails. */
  readonly onError: (error: unknown) => void;
}

/** Answers the requests of callers that know a secret. Throws `precondition` if the port cannot be used. */
export async function listenAsSeed(options: SeedListenerOptions): Promise<AsyncDisposable> {
  const { host, port, secretFile, answer, onError } = options;
  const findKey = (_socket: TLSSocket, identity: string): Buffer | null => {
    try {
      return readSeedKeys(secretFile).find((key) => key.identity === identity)?.psk ?? null;
    } catch (error) {
      onError(error);
      return null;
    }
  };
  const serve = async (socket: TLSSocket): Promise<void> => {
    socket.setTimeout(exchangeTimeoutMs, () => socket.destroy());
    const response = await answer(fromBinary(SeedRequestSchema, await readMessage(socket)));
    socket.end(framed(toBinary(SeedResponseSchema, create(SeedResponseSchema, response))));
  };
  // The server has no certificate, so a handshake can succeed only with a key. Session tickets are turned off, because
  // they would outlive the removal of a secret.
  const server = createServer(
    {
      ...tlsOptions,
      pskCallback: findKey,
      secureOptions: constants.SSL_OP_NO_TICKET,
      handshakeTimeout: handshakeTimeoutMs,
    },
    (socket) => {
      socket.on("error", () => socket.destroy());
      serve(socket).catch((error: unknown) => {
        if (!socket.destroyed && !socket.readableEnded) onError(error);
        socket.destroy();
      });
    },
  );
  const connections = new Connections(connectionsMax);
  server.on("connection", (socket: Socket) => connections.add(socket));
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  await once(server.listen({ host, port }), "listening").catch((cause: unknown) => {
    const message = `Holdfast cannot listen for other machines on port ${port} of ${host} (${errorCodeOf(cause)}). Nothing was started. Free the port, or add another port to each of the --seeds.`;
    throw new HoldfastError("precondition", message, { cause });
  });
  server.on("error", onError);
  return {
    async [Symbol.asyncDispose]() {
      connections.closeAll();
      await server[Symbol.asyncDispose]();
    },
  };
}

function framed(message: Uint8Array): Buffer {
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt32BE(message.length);
  return Buffer.concat([length, message]);
}

async function readMessage(socket: TLSSocket): Promise<Buffer> {
  let received = Buffer.alloc(0);
  for await (const piece of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    received = Buffer.concat([received, piece]);
    if (received.length < lengthBytes) continue;
    const end = lengthBytes + received.readUInt32BE();
    if (end > messageBytesMax) throw new Error("the message is too large");
    if (received.length >= end) return received.subarray(lengthBytes, end);
  }
  throw new Error("the connection was closed");
}
