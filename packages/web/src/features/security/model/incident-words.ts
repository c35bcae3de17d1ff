import { clientWords } from "../../../lib/client-words.ts";
import { t } from "../../../lib/i18n.ts";

/** A security-related event in an account's history. It mirrors `holdfast.master.v1.AccountIncident`. */
export interface Incident {
  readonly kind: string;
  readonly atMs: number;
  readonly count: number;
  readonly address: string;
  readonly subject: string;
}

export interface IncidentDescription {
  readonly text: string;
  /** Whether somebody other than the account's owner may have caused it. */
  readonly isWarning: boolean;
}

/** A sentence for each kind of incident. */
const sentences = {
  userCreated: () => t("Account created"),
  userReplaced: () => t("An administrator set a new password"),
  userPasswordChanged: () => t("Password changed"),
  sessionStarted: ({ subject }) => t("Signed in with {client}", { client: clientWords(subject) }),
  attemptsFailed: ({ count }) =>
    t("{count, plural, one {Incorrect password entered} other {# incorrect passwords in a row}}", { count }),
  proofRefused: ({ count }) =>
    t(
      "{count, plural, one {Correct password, but an incorrect code} other {Correct password, but # incorrect codes}}",
      { count },
    ),
  appPasswordCreated: ({ subject }) => t("App password “{name}” created", { name: subject }),
  appPasswordEnded: ({ subject }) => t("App password “{name}” revoked", { name: subject }),
  s3KeyCreated: ({ subject }) => t("S3 key “{name}” created", { name: subject }),
  s3KeyEnded: ({ subject }) => t("S3 key “{name}” revoked", { name: subject }),
  authenticatorSet: () => t("Authenticator app set up"),
  authenticatorRemoved: () => t("Authenticator app removed"),
  passkeyAdded: ({ subject }) => t("Passkey “{name}” added", { name: subject }),
  passkeyRemoved: ({ subject }) => t("Passkey “{name}” removed", { name: subject }),
  identityConnected: ({ subject }) => t("Connected to {provider}", { provider: subject }),
  identityDisconnected: ({ subject }) => t("Disconnected from {provider}", { provider: subject }),
  codeWaysSet: () => t("An administrator changed how you receive sign-in codes"),
  accountLinkIssued: ({ subject }) =>
    subject === "invitation" ? t("Invitation created") : t("Password reset link created"),
} satisfies Record<string, (incident: Incident) => string>;

type IncidentKind = keyof typeof sentences;
type KnownIncident = Incident & { readonly kind: IncidentKind };

/** The kinds of incident that somebody other than the account's owner may have caused. */
const suspiciousKinds = new Set<IncidentKind>([
  "attemptsFailed",
  "proofRefused",
  "userReplaced",
  "authenticatorRemoved",
  "identityConnected",
  "codeWaysSet",
  "accountLinkIssued",
]);

/**
 * Describes each incident in a list that is sorted newest first. Kinds that this version of the web app does not know
 * are skipped.
 */
export function describeIncidents(incidents: readonly Incident[]): readonly (Incident & IncidentDescription)[] {
  const known = incidents.filter(isKnown);
  return known.map((incident, position) => {
    const text = sentences[incident.kind](incident);
    const before = known.slice(position + 1);
    if (isInvitation(incident)) return { ...incident, text, isWarning: false };
    if (isAcceptance(incident, before)) return { ...incident, text: t("Invitation accepted"), isWarning: false };
    if (isFromNewClient(incident, before)) {
      const client = clientWords(incident.subject);
      return { ...incident, text: t("New sign-in with {client}", { client }), isWarning: true };
    }
    return { ...incident, text, isWarning: suspiciousKinds.has(incident.kind) };
  });
}

function isKnown(incident: Incident): incident is KnownIncident {
  return Object.hasOwn(sentences, incident.kind);
}

/** Whether an incident is a sign-in from a browser or system that none of the earlier sign-ins used. */
function isFromNewClient({ kind, subject }: KnownIncident, before: readonly KnownIncident[]): boolean {
  if (kind !== "sessionStarted") return false;
  const knownClients = before.filter((earlier) => earlier.kind === kind).map((earlier) => clientWords(earlier.subject));
  return knownClients.length > 0 && !knownClients.includes(clientWords(subject));
}

function isInvitation({ kind, subject }: KnownIncident): boolean {
  return kind === "accountLinkIssued" && subject === "invitation";
}

/** Whether an incident is an invited user choosing their first password, without having used the account before. */
function isAcceptance({ kind }: KnownIncident, before: readonly KnownIncident[]): boolean {
  const signsOfUse: readonly IncidentKind[] = ["userPasswordChanged", "userReplaced", "sessionStarted"];
  const wasInUse = before.some((earlier) => signsOfUse.includes(earlier.kind));
  return kind === "userPasswordChanged" && before.some(isInvitation) && !wasInUse;
}
