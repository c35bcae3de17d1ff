import { presetChoices } from "@holdfast/base";
import { defineSettings, type SettingsOf } from "@holdfast/runtime/node";
import { defaultGatewayConfig } from "./gateway-config.ts";
import { defaultHttpConfig } from "./http/http-config.ts";

const mebibyte = 1024 * 1024;

/** Describes a text setting that is empty unless it is set. */
function optionalText(help: string) {
  return { type: "text", default: "", help } as const;
}

/** Describes a port to listen on. `help` says what 0 means. */
function listeningPort(defaultPort: number, help: string) {
  return { type: "integer", unit: "port", default: defaultPort, min: 0, max: 65_535, help } as const;
}

/** All settings of the gateway's process. */
export const gatewaySettings = defineSettings({
  name: {
    type: "text",
    default: defaultGatewayConfig.name,
    help: "Name shown to people, and the actor of its own commands.",
  },
  host: { type: "text", default: defaultHttpConfig.host, help: "Address to listen on." },
  port: listeningPort(defaultHttpConfig.port, "Port to listen on; 0 takes a free one."),
  s3Port: listeningPort(0, "Port for S3; 0 = none."),
  s3PortOptional: { type: "boolean", default: false, help: "Go on without S3 if that port can't be used." },
  s3PublicUrl: optionalText(
    "Address S3 programs use, such as https://s3.example.org behind a proxy; empty = the page's host with that port.",
  ),
  masters: { type: "list", help: "host:port of every master, with commas." },
  addressesFile: optionalText(
    "The supervisor's addresses.json; it replaces --masters whenever it changes, and names the other gateways.",
  ),
  webDirectory: { type: "text", default: "packages/web/dist", help: "Directory of the built page." },
  runDirectory: optionalText("Directory for the set-up link; empty = none is handed out."),
  clusterId: optionalText("Refuse any other cluster; empty = whichever answers."),
  preset: {
    type: "choice",
    choices: presetChoices,
    default: "auto",
    help: "Accepted like by the other processes; nothing depends on it here yet.",
  },
  authority: optionalText("File with the certificate of the cluster's authority: everything inside speaks TLS."),
  joinSecretFile: optionalText(
    "With it: file with the cluster's join secret, for which the masters give this gateway a certificate.",
  ),
  trustedNetwork: {
    type: "boolean",
    default: false,
    help: "Speak in the clear to masters and nodes, because nobody else is on this network and this machine.",
  },
  publicUrl: optionalText(
    "Address people use, such as https://drive.example.org behind a proxy; empty = the one it listens on.",
  ),
  trustedProxies: {
    type: "list",
    default: [],
    help: "Addresses and networks of proxies that are believed about whom they ask for, with commas; docs/administration/use-a-reverse-proxy.md.",
  },
  tlsCertificate: optionalText("PEM file of a certificate, to serve HTTPS; it is read again when it changes."),
  tlsKey: optionalText("PEM file of its key."),
  https: {
    type: "choice",
    choices: ["off", "acme", "private"],
    default: "off",
    help: "Without such files: get certificates from a public authority, or from an own one (docs/administration/set-up-https.md).",
  },
  tlsDirectory: optionalText("Folder in which their keys are kept."),
  acmeUrl: {
    type: "text",
    default: "https://acme-v02.api.letsencrypt.org/directory",
    help: "ACME directory of the public authority; using it accepts its terms.",
  },
  httpPort: listeningPort(0, "Port on which plain HTTP is led to HTTPS; 0 = none, or 80 with ACME."),
  passkeyDomain: optionalText(
    "Domain that passkeys belong to, such as the Drive's name before a move; empty = the present name.",
  ),
  partSizeBytes: {
    type: "integer",
    unit: "bytes",
    default: defaultGatewayConfig.partSizeBytes,
    min: mebibyte,
    max: 256 * mebibyte,
    help: "Bytes of an upload's part; a multiple of the chunk size.",
  },
  uploadsHeldBytes: {
    type: "integer",
    unit: "bytes",
    default: defaultGatewayConfig.uploadsHeldBytesMax,
    min: 32 * mebibyte,
    max: 64 * 1024 * mebibyte,
    help: "Memory that all uploads together may hold.",
  },
  cacheDirectory: optionalText("Folder for thumbnails, which may be emptied at any time; empty = none are made."),
  cacheBytes: {
    type: "integer",
    unit: "bytes",
    default: 1024 * mebibyte,
    min: mebibyte,
    max: 1024 * 1024 * mebibyte,
    help: "What it may hold; at most a tenth of the room on its disk.",
  },
  searchIndexBytes: {
    type: "integer",
    unit: "bytes",
    default: 4096 * mebibyte,
    min: 0,
    max: 1024 * 1024 * mebibyte,
    help: "What the search index in the cache folder may hold; at most a tenth of the room on its disk. 0 = only names are searched.",
  },
  ocr: {
    type: "choice",
    choices: ["auto", "off"],
    default: "auto",
    help: "Whether search reads pictures and scanned pages; auto = if tesseract is installed.",
  },
  smtpHost: optionalText(
    "Mail server for codes and links; empty = no e-mail is sent (docs/administration/set-up-email.md).",
  ),
  smtpPort: {
    type: "integer",
    unit: "port",
    default: 587,
    min: 1,
    max: 65_535,
    help: "Its port; on 465 the connection begins with TLS.",
  },
  smtpUser: optionalText("User at the mail server."),
  smtpPasswordFile: optionalText("File with that user's password."),
  smtpAuthorityFile: optionalText(
    "PEM file of the authority of the mail server's certificate; empty = the usual ones.",
  ),
  mailFrom: optionalText("Sender of e-mail, such as files@example.org; empty = smtpUser."),
  smsUrl: optionalText("Address of an SMS provider, which gets a POST for each message; empty = no SMS is sent."),
  smsHeadersFile: optionalText("File with headers for the provider, one a line, such as Authorization."),
  smsBody: {
    type: "text",
    default: '{"to":"{to}","text":"{text}"}',
    help: "Body for the provider; {to} and {text} are replaced.",
  },
  oidcIssuer: optionalText(
    "OpenID Connect provider with which people can sign in, as it names itself; empty = none (docs/administration/set-up-single-sign-on.md).",
  ),
  oidcName: optionalText("Its name on the sign-in page; empty = its host."),
  oidcClientId: optionalText("Id of this Drive at the provider."),
  oidcClientSecretFile: optionalText("File with the secret that the provider gave for it."),
  oidcClientAuthentication: {
    type: "choice",
    choices: ["basic", "post"],
    default: "basic",
    help: "How the provider wants the secret: in the Authorization header, or in the body.",
  },
  oidcScopes: { type: "text", default: "openid email profile", help: "Scopes to ask for, with blanks between them." },
  oidcGroupsClaim: { type: "text", default: "groups", isEmptyAllowed: true, help: "Claim with a person's groups." },
  oidcAdminGroup: optionalText(
    "Its members are administrators, and nobody else who signs in there; empty = roles are given here.",
  ),
  oidcGroups: optionalText(
    'Its groups that people can share with: names with commas between them, which may end in "*"; empty = none.',
  ),
  oidcMakesAccounts: {
    type: "boolean",
    default: false,
    help: "A first sign-in with the provider makes the account.",
  },
  recoverAccount: optionalText(
    "E-mail address of an account. A link that gives it a new password and no second factor is written to the run directory.",
  ),
  userStore: {
    type: "text",
    environment: "DFS_USER_STORE",
    default: "",
    help: "Accounts file imported at start; accounts that exist are kept as they are.",
  },
  defaultUserEmail: {
    type: "text",
    environment: "DFS_DEFAULT_USER_EMAIL",
    default: "",
    help: "First administrator, made at start if absent.",
  },
  defaultUserPassword: {
    type: "text",
    environment: "DFS_DEFAULT_USER_PASSWORD",
    default: "",
    isSecret: true,
    help: "Its password.",
  },
  defaultUserPasswordFile: {
    type: "text",
    environment: "DFS_DEFAULT_USER_PASSWORD_FILE",
    default: "",
    help: "Instead of the password: absolute path of a file that holds it.",
  },
  supervisor: optionalText(
    "host:port of the supervisor of npm start, which starts and stops nodes here; empty = there is none.",
  ),
  supervisorSecretFile: optionalText("File that holds its secret."),
  logLevel: {
    type: "choice",
    choices: ["debug", "info", "warn", "error"],
    default: "info",
    help: "Lines below are dropped.",
  },
});

export type GatewaySettings = SettingsOf<typeof gatewaySettings.table>;
