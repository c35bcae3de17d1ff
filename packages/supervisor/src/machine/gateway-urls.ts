import { isLoopbackUrl, joinAddress } from "@holdfast/base";
import { shownHost } from "@holdfast/runtime/node";
import type { ClusterSettings } from "../settings.ts";

interface GatewayUrls {
  /** The URL that the supervisor uses to reach the gateway. */
  readonly own: string;
  /** The URL that is shown to users. */
  readonly shown: string;
  /** The URL for S3 clients, or undefined if S3 is turned off. */
  readonly s3: string | undefined;
}

/** Returns the URLs of this machine's gateway. */
export function gatewayUrls(settings: ClusterSettings): GatewayUrls {
  const { https, tlsCertificate, host, port, publicUrl, advertiseHost, s3Port, s3PublicUrl } = settings;
  const scheme = https === "off" && tlsCertificate === "" ? "http" : "https";
  const isAdvertised = isEveryAddress(host) && advertiseHost !== "127.0.0.1";
  const shown =
    publicUrl.replace(/\/+$/, "") || `${scheme}://${shownHost(isAdvertised ? advertiseHost : host)}:${port}`;
  const s3 = s3PublicUrl.replace(/\/+$/, "") || `${scheme}://${URL.parse(shown)?.hostname}:${s3Port}`;
  return { own: `${scheme}://${joinAddress(host, port)}`, shown, s3: s3Port === 0 ? undefined : s3 };
}

/** Whether a server that listens on this host accepts connections at all addresses of the machine. */
export function isEveryAddress(host: string): boolean {
  return ["0.0.0.0", "::"].includes(host);
}

/**
 * Explains how to open a link to this machine from another computer, such as the one from which the administrator has
 * connected with SSH. Returns undefined if the administrator has chosen a public URL.
 */
export function describeRemoteAccess(
  { host, port, publicUrl }: Pick<ClusterSettings, "host" | "port" | "publicUrl">,
  link: string,
  configFile: string | undefined,
): string | undefined {
  if (publicUrl !== "") return undefined;
  const linkHost = URL.parse(link)?.hostname;
  if (isEveryAddress(host))
    return `If your computer cannot reach ${linkHost}, replace it with the name or address that you use for this machine.`;
  if (!isLoopbackUrl(link)) return undefined;
  const setting = configFile === undefined ? "pass --host 0.0.0.0" : `set host = 0.0.0.0 in ${configFile}`;
  return `Only this machine can open the link. To open it on another computer, first run "ssh -L ${port}:${linkHost}:${port} USER@SERVER" there, or ${setting} and restart Holdfast.`;
}
