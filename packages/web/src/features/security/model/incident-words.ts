import { clientWords } from "../../../lib/client-words.ts";
import { t } from "../../../lib/i18n.ts";

/** See `holdfast.master.v1.AccountIncident`. */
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
const sentences: Readonly<Record<string, (incident: Incident) => string>> = {
  userCreated: () => t("Account created"),
  userReplaced: () => t("An administrator set a new password"),
  userPasswordChanged: () => t("Password changed"),
  sessionStarted: ({ subject }) => t("Signed in with {client}", { client: clientWords(subject) }),
  attemptsFailed: ({ count }) =>
    t("{count, plural, one {Incorrect password entered} other {# incorrect passwords in a row}}", { count }),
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
};

/** The kinds of incident that somebody other than the account's owner may have caused. */
const suspiciousKinds = new Set([
  "attemptsFailed",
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
  return incidents.flatMap((incident, position) => {
    const text = sentences[incident.kind]?.(incident);
    if (text === undefined) return [];
    const before = incidents.slice(position + 1);
    if (isInvitation(incident)) return [{ ...incident, text, isWarning: false }];
    if (isAcceptance(incident, before)) return [{ ...incident, text: t("Invitation accepted"), isWarning: false }];
    if (isFromNewClient(incident, before))
      return [
        {
          ...incident,
          text: t("New sign-in with {client}", { client: clientWords(incident.subject) }),
          isWarning: true,
        },
      ];
    return [{ ...incident, text, isWarning: suspiciousKinds.has(incident.kind) }];
  });
}

/** Whether an incident is a sign-in from a browser or system that none of the earlier sign-ins used. */
function isFromNewClient({ kind, subject }: Incident, before: readonly Incident[]): boolean {
  if (kind !== "sessionStarted") return false;
  const knownClients = before.filter((earlier) => earlier.kind === kind).map((earlier) => clientWords(earlier.subject));
  return knownClients.length > 0 && !knownClients.includes(clientWords(subject));
}
function isInvitation({ kind, subject }: Incident): boolean {
  return kind === "accountLinkIssued" && subject === "invitation";
}

/** Whether an incident is an invited user choosing their first password, without having used the account before. */
function isAcceptance({ kind }: Incident, before: readonly Incident[]): boolean {
  const wasInUse = before.some((one) => ["userPasswordChanged", "userReplaced", "sessionStarted"].includes(one.kind));
  return kind === "userPasswordChanged" && before.some(isInvitation) && !wasInUse;
}
