import path from "node:path";
import { presetChoices } from "@holdfast/base";
import { defineSettings, flagOf, type SettingsOf, type SettingsTable } from "@holdfast/runtime/node";

/** Settings that are passed to the gateway unchanged, and that it validates. */
const gatewaySettings = {
  https: {
    heading: "HTTPS",
    type: "choice",
    choices: ["off", "acme", "private"],
    default: "off",
    help: "serve HTTPS with certificates from Let's Encrypt, or from an own authority (docs/administration/set-up-https.md)",
  },
  tlsCertificate: {
    type: "text",
    default: "",
    valueName: "FILE",
    help: "or with the certificate in this PEM file",
  },
  tlsKey: { type: "text", default: "", valueName: "FILE", help: "PEM file of its key" },
  acmeUrl: { type: "text", default: "", help: "ACME directory to use instead of Let's Encrypt" },
  httpPort: {
    type: "integer",
    unit: "TCP port",
    min: 0,
    max: 65_535,
    default: 0,
    help: "port on which plain HTTP is led to HTTPS; 0 = none, or 80 with ACME",
  },
  passkeyDomain: {
    type: "text",
    default: "",
    help: "the Drive's name before a move, so that passkeys go on working",
  },
  searchIndexBytes: {
    heading: "Search",
    type: "integer",
    unit: "bytes",
    min: 0,
    max: 2 ** 40,
    default: 4 * 2 ** 30,
    help: "most room for the words inside files; 0 = only names are searched",
  },
  ocr: {
    type: "choice",
    choices: ["auto", "off"],
    default: "auto",
    help: "whether search reads pictures and scanned pages; auto = if tesseract is installed",
  },
  smtpHost: {
    heading: "E-mail and SMS",
    type: "text",
    default: "",
    help: "mail server for codes and links (docs/administration/set-up-email.md)",
  },
  smtpPort: { type: "integer", unit: "TCP port", min: 1, max: 65_535, default: 587, help: "port of the mail server" },
  smtpUser: { type: "text", default: "", help: "user at the mail server" },
  smtpPasswordFile: { type: "text", default: "", help: "file with that user's password" },
  smtpAuthorityFile: {
    type: "text",
    default: "",
    help: "authority of the mail server's certificate, a PEM file, if it is not a usual one",
  },
  mailFrom: {
    type: "text",
    default: "",
    valueName: "EMAIL",
    help: "sender of e-mail; empty = the user",
  },
  smsUrl: { type: "text", default: "", help: "web address of an SMS provider" },
  smsHeadersFile: { type: "text", default: "", help: "file with headers for it, one a line" },
  smsBody: { type: "text", default: "", help: "body for it, with {to} and {text}" },
  oidcIssuer: {
    heading: "Single sign-on",
    type: "text",
    default: "",
    valueName: "URL",
    help: "OpenID Connect provider with which people can sign in (docs/administration/set-up-single-sign-on.md)",
  },
  oidcName: { type: "text", default: "", help: "its name on the sign-in page" },
  oidcClientId: { type: "text", default: "", help: "id of this Drive there" },
  oidcClientSecretFile: { type: "text", default: "", help: "file with the secret for it" },
  oidcClientAuthentication: {
    type: "choice",
    choices: ["basic", "post"],
    default: "basic",
    help: "how the provider wants the secret",
  },
  oidcScopes: { type: "text", default: "openid email profile", help: "scopes to ask for" },
  oidcGroupsClaim: { type: "text", default: "groups", isEmptyAllowed: true, help: "claim with a person's groups" },
  oidcAdminGroup: { type: "text", default: "", help: "group whose members are administrators" },
  oidcGroups: { type: "text", default: "", help: 'its groups to share with, such as "staff,team-*"' },
  oidcMakesAccounts: { type: "boolean", default: false, help: "a first sign-in with the provider makes the account" },
  recoverAccount: {
    heading: "Backup and recovery",
    type: "text",
    default: "",
    valueName: "EMAIL",
    help: "print a link that gives the account with this e-mail address a new password and no second factor",
  },
} as const satisfies SettingsTable;

/** The port that S3 clients expect. If it is taken and was not requested explicitly, the cluster starts without S3. */
const usualS3Port = 9000;

const role = { type: "choice", choices: ["auto", "yes", "no"], default: "auto" } as const;

/** Settings of `npm start`, as flags after `npm start --` or as environment variables. */
export const clusterSettings = defineSettings({
  port: {
    heading: "Where it serves and stores",
    type: "integer",
    unit: "TCP port",
    min: 1,
    max: 65_535,
    default: 8080,
    help: "the gateway's port",
  },
  s3Port: {
    type: "integer",
    unit: "TCP port",
    min: 0,
    max: 65_535,
    default: usualS3Port,
    help: "the gateway's port for S3; 0 = none",
  },
  host: { type: "text", default: "127.0.0.1", help: "the address the gateway listens on" },
  data: {
    type: "text",
    default: "data",
    valueName: "DIR",
    help: "folder of everything on disk, relative to where npm was called",
  },
  publicUrl: {
    type: "text",
    default: "",
    help: "address people use, such as https://drive.example.org behind a proxy (docs/administration/use-a-reverse-proxy.md)",
  },
  s3PublicUrl: {
    type: "text",
    default: "",
    help: "address S3 programs use, such as https://s3.example.org behind a proxy",
  },
  trustedProxies: {
    type: "list",
    default: [],
    valueName: "ADDRESS,...",
    help: "addresses and networks of proxies that are believed about whom they ask for, with commas",
  },
  advertiseHost: {
    heading: "This machine",
    type: "text",
    default: "127.0.0.1",
    help: "address of this machine at which machines that join reach it",
  },
  name: {
    type: "text",
    default: "",
    help: "this machine's name, at its first start; empty = its host name",
  },
  zone: {
    type: "text",
    default: "",
    help: "where it stands, at its first start; replicas are spread over zones",
  },
  moreData: {
    type: "list",
    default: [],
    valueName: "DIR,...",
    help: "further folders for its first node, one for each further disk, with commas",
  },
  small: {
    type: "boolean",
    default: false,
    help: "a new cluster gets one master and one node; chosen by itself below 2 GB of memory",
  },
  processes: {
    type: "boolean",
    default: false,
    help: "a process and a pid file for every role, instead of one process for all",
  },
  join: {
    heading: "Joining a cluster",
    type: "text",
    default: "",
    isSecret: true,
    valueName: "TOKEN",
    help: "join token of another machine's cluster",
  },
  master: { ...role, help: "whether a joining machine runs a master; auto = if the cluster lacks one" },
  gateway: { ...role, help: "the same for a gateway" },
  moved: {
    type: "list",
    default: [],
    valueName: "OLD=NEW,...",
    help: "OLD=NEW for each other machine with a new address, if this one can't find them",
  },
  masters: {
    heading: "The cluster",
    type: "choice",
    choices: ["1", "3", "5"],
    default: "3",
    help: "how many masters the cluster begins with",
  },
  chunkservers: { type: "integer", unit: "nodes", min: 1, max: 64, default: 4, help: "how many chunkservers" },
  replication: { type: "integer", unit: "replicas", min: 1, max: 10, default: 3, help: "replicas of a chunk" },
  noLeaderLease: {
    type: "boolean",
    default: false,
    help: "confirm every read with a majority of the masters instead of relying on their clocks",
  },
  basePort: {
    type: "integer",
    unit: "TCP port",
    min: 0,
    max: 65_000,
    default: 0,
    help: "first of the inner ports; 0 = any free ones",
  },
  chunkSizeBytes: {
    type: "integer",
    unit: "bytes",
    min: 1_048_576,
    max: 67_108_864,
    default: 4_194_304,
    help: "bytes of a full chunk; fixed by the first start",
  },
  preset: {
    type: "choice",
    choices: presetChoices,
    default: "auto",
    help: "times and rates; auto = demo while the cluster is one machine, then production",
  },
  noRestart: { type: "boolean", default: false, help: "leave a process or a role that died as it is" },
  ...gatewaySettings,
  backupIntervalSeconds: {
    type: "integer",
    unit: "seconds",
    min: 0,
    max: 31_536_000,
    default: 86_400,
    help: "time between the backups that this machine keeps; 0 = none",
  },
  newBackupKey: {
    type: "boolean",
    default: false,
    help: "encrypt backups for backup.key in the data folder from now on; it is made if absent",
  },
  restore: {
    type: "text",
    default: "",
    valueName: "BACKUP",
    help: "begin new masters from this backup (docs/administration/recover-from-a-failure.md)",
  },
  restoreKeyFile: {
    type: "text",
    default: "",
    help: "its key; empty = backup.key in the backup",
  },
  rolledBack: {
    type: "boolean",
    default: false,
    help: "use once after restoring the data folder or the machine from a snapshot, so that sync clients keep their newer files",
  },
});

/** The text of `npm start -- --help`. */
export function startHelp(): string {
  return `Runs a whole Holdfast cluster on this machine, until Ctrl+C.

Usage: npm start -- [SETTINGS]

${clusterSettings.help()}

Examples:
  npm start -- --port 8081 --data /srv/holdfast
  npm start -- --host 0.0.0.0 --advertise-host 192.168.1.20  # for your network`;
}

export type ClusterSettings = SettingsOf<typeof clusterSettings.table>;

/** The flags that are passed on to the gateway. Relative paths of files begin at `directory`. */
export function gatewayFlags(settings: ClusterSettings, directory: string): readonly string[] {
  const passed = Object.keys(gatewaySettings).flatMap((key) => {
    const value = String(settings[key as keyof typeof gatewaySettings]);
    if (value === "") return [];
    const isPath = key.endsWith("File") || key.startsWith("tls");
    return [flagOf(key), isPath ? path.resolve(directory, value) : value];
  });
  const { s3Port, s3PublicUrl } = settings;
  // Another cluster that starts at the same time may take the usual port after it was found free.
  const isOptional = s3Port === usualS3Port;
  const s3 = ["--s3-port", String(s3Port), "--s3-port-optional", String(isOptional), "--s3-public-url", s3PublicUrl];
  return [...passed, ...s3];
}

/** Names the message types that these settings cannot send: "e-mail or SMS", one of the two, or an empty string. */
export function missingTransports({ smtpHost, smsUrl }: Pick<ClusterSettings, "smtpHost" | "smsUrl">): string {
  return [smtpHost === "" ? "e-mail" : "", smsUrl === "" ? "SMS" : ""].filter((name) => name !== "").join(" or ");
}

/**
 * Lists the optional features that the gateway is configured for. All gateways of a cluster should have the same ones.
 */
export function gatewayFeatures({ smtpHost, smsUrl, oidcIssuer }: ClusterSettings): string[] {
  const features = { "e-mail": smtpHost, SMS: smsUrl, "single sign-on": oidcIssuer };
  return Object.entries(features).flatMap(([name, value]) => (value === "" ? [] : [name]));
}
