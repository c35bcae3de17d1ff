import { get as getPlain } from "node:http";
import { get as getSecure } from "node:https";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";

export interface GatewayAnswer {
  /** The status is 200. */
  readonly isOk: boolean;
  readonly text: string;
}

/**
 * Reads a public text from the supervisor's own gateway; undefined without an answer. The certificate is not checked:
 * it is for the public name, and the request does not leave this machine.
 */
export function probeGateway(url: string): Promise<GatewayAnswer | undefined> {
  const get = url.startsWith("https:") ? getSecure : getPlain;
  const options = { agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(2_000) };
  return new Promise((resolve) => {
    const fail = (): void => resolve(undefined);
    get(url, options, (response) => {
      text(response).then((body) => resolve({ isOk: response.statusCode === 200, text: body }), fail);
    }).on("error", fail);
  });
}

/** When the certificate of the supervisor's own gateway ends, in ms since 1970; 0 if it shows none. */
export function probeCertificateEndMs(host: string, port: number): Promise<number> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: 2_000 });
    const end = (endMs = 0): void => {
      socket.destroy();
      resolve(endMs);
    };
    socket.on("secureConnect", () => end(socket.getPeerX509Certificate()?.validToDate.getTime()));
    socket.on("timeout", () => end()).on("error", () => end());
  });
}
