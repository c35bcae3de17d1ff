/**
 * The text fields that a support bundle may contain, for logs, events, settings, metric labels and the cluster's status.
 * The value of any other text field is omitted, so a new field stays private until it is listed here.
 *
 * - `keyword`: a single word that the program chooses. It is kept. A sentence or a path is treated as `text`, because
 *   another part of the program may use the same field name for a message. In logs, the word must also appear in the
 *   source code.
 * - `route`: the name of a request handler or a help page, which the program chooses. It is kept.
 * - `id`: a number, or a random id that grants no access. It is kept.
 * - `text`: a message or name that may quote users' data. Only known phrases and names are kept.
 * - `constant`: like `text`, but a value that appears in the source code, such as "tookTooLong", is kept too.
 * - `stack`: like `text`, but the frames of a stack trace are kept too.
 * - `url`: only the scheme and port are kept, and the host if it is a machine's address.
 * - `pseudonym`: the value is replaced, but equal values can be recognised.
 */
export type FieldRule = "keyword" | "route" | "id" | "text" | "constant" | "stack" | "url" | "pseudonym";

const fieldsByRule: Readonly<Record<FieldRule, string>> = {
  keyword: `actor channel component controller diskState end event eventKinds featureLevel gatewayFeatures https injected
    intent kind learners le level limit liveness logLevel masterRole mcp ocr oidcClientAuthentication part preset process
    purpose quantile resource role severity signal standing state status step time transport type validUntil version
    voters wanted`,
  route: "helpPage method route",
  id: "answeredCluster chunkId clusterId id incidentId nodeUuid requestId",
  constant: "action cause readiness reason",
  text: `address advice advertiseHost archiveFailure backupFailure
    caution cautions command detail error fault firstFullZone health host
    ip listen machine master masters message mustStayReason name nextStep node peers rack repairedDamage s3Address seeds
    sentence stoppedReason subject summary supervisor title waitingFor zone`,
  stack: "stack stderr",
  url: "acmeUrl gatewayUrl issuer officeCallbackUrl officeUrl oidcIssuer publicUrl s3PublicUrl smsUrl",
  pseudonym: "data defaultUserEmail directory folder mailFrom path peerAddress recoverAccount",
};

/** The rule for each field that a bundle may contain. */
export const ruleByField: ReadonlyMap<string, FieldRule> = new Map(
  Object.entries(fieldsByRule).flatMap(([rule, fields]) =>
    fields.split(/\s+/).map((field) => [field, rule as FieldRule] as const),
  ),
);
