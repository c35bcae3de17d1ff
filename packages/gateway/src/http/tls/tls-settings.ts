import { wrongSetting } from "../../node/settings-files.ts";

/** The gateway's settings for HTTPS; texts are empty if they are not set. */
export interface TlsSettings {
  readonly https: "off" | "acme" | "private";
  readonly tlsCertificate: string;
  readonly tlsKey: string;
  readonly tlsDirectory: string;
  readonly acmeUrl: string;
  readonly port: number;
  /** The port for plain HTTP. 0 means none, or port 80 with ACME. */
  readonly httpPort: number;
  readonly publicUrl: string;
  readonly passkeyDomain: string;
}

export interface TlsPlan {
  readonly source: "files" | "acme" | "private";
  /** Names that a new certificate must have. */
  readonly hosts: readonly string[];
  /** The port for plain HTTP, or 0 for none. */
  readonly httpPort: number;
}

/** Decides how HTTPS is served; undefined if it is not. Errors: invalidArgument for settings that don't fit together. */
export function planTls(settings: TlsSettings): TlsPlan | undefined {
  const { https, tlsCertificate, tlsKey, publicUrl, passkeyDomain } = settings;
  const hasFiles = tlsCertificate !== "";
  const httpPort = settings.httpPort === 0 && https === "acme" ? 80 : settings.httpPort;
  if (hasFiles !== (tlsKey !== "")) refuse("--tls-certificate and --tls-key go together.");
  if (passkeyDomain !== "" && (publicUrl === "" || !/^([a-z\d-]+\.)*[a-z][a-z\d-]*$/.test(passkeyDomain)))
    refuse("--passkey-domain is a name in small letters, such as old.example.org, and needs --public-url.");
  if (https === "off" && !hasFiles) {
    if (httpPort !== 0) refuse("--http-port leads to HTTPS, which is off. The port of the Drive is --port.");
    return undefined;
  }
  if (httpPort !== 0 && httpPort === settings.port)
    refuse(`HTTPS (--port) and HTTP (--http-port) can't share port ${httpPort}.`);
  if (publicUrl !== "" && new URL(publicUrl).protocol !== "https:")
    refuse("With HTTPS, --public-url must begin with https://.");
  if (https === "off") return { source: "files", hosts: [], httpPort };
  if (hasFiles) refuse(`--https ${https} gets its own certificate; leave it out, or --tls-certificate.`);
  if (settings.tlsDirectory === "") refuse(`--https ${https} needs --tls-directory for its keys.`);
  if (!URL.canParse(settings.acmeUrl)) refuse(`--acme-url is no web address: "${settings.acmeUrl}".`);
  return { source: https, hosts: hostsOf(settings), httpPort };
}

function hostsOf({ https, publicUrl, passkeyDomain, port }: TlsSettings): readonly string[] {
  const example = https === "acme" ? "https://drive.example.org" : `https://files.lan:${port}`;
  if (publicUrl === "") refuse(`--https ${https} needs the address that people open, such as --public-url ${example}.`);
  const { hostname } = new URL(publicUrl);
  if (hostname.startsWith("[") || (https === "acme" && /^[\d.]+$/.test(hostname)))
    refuse(`--https ${https} needs a name instead of ${hostname}, as in ${example}.`);
  // Browsers fetch `/.well-known/webauthn` from the passkey domain, unless the host is that domain or a subdomain of
  // it.
  const mustServePasskeyDomain = passkeyDomain !== "" && !`.${hostname}`.endsWith(`.${passkeyDomain}`);
  return mustServePasskeyDomain ? [hostname, passkeyDomain] : [hostname];
}

function refuse(sentence: string): never {
  throw wrongSetting(sentence);
}
