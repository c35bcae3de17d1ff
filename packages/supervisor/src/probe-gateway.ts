import { get as getPlain } from "node:http";
import { get as getSecure } from "node:https";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";

const timeoutMs = 2000;

export interface GatewayAnswer {
  /** Whether the HTTP status is 200. */
  readonly isOk: boolean;
  readonly text: string;
}

/**
 * Requests a public page from the supervisor's own gateway, and returns undefined if there is no response. The
 * certificate is not checked, because it is issued for the public name and the request does not leave this machine.
 */
export function probeGateway(url: string): Promise<GatewayAnswer | undefined> {
  const get = url.startsWith("https:") ? getSecure : getPlain;
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(timeoutMs) };
  return new Promise((resolve) => {
    const fail = (): void => resolve(undefined);
    get(url, options, (response) => {
      text(response).then((body) => resolve({ isOk: response.statusCode === 200, text: body }), fail);
    }).on("error", fail);
  });
}

/**
 * Returns when the local gateway's certificate expires, in milliseconds since 1970, or undefined if the TLS handshake fails.
 */
export function probeCertificateEndMs(host: string, port: number): Promise<number | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: timeoutMs });
    const end = (endMs?: number): void => {
      socket.destroy();
      resolve(endMs);
    };
    socket.on("secureConnect", () => end(socket.getPeerX509Certificate()?.validToDate.getTime()));
    socket.on("timeout", () => end()).on("error", () => end());
  });
}
