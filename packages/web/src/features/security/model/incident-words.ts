import { clientWords } from "../../../lib/client-words.ts";

/** See `holdfast.master.v1.AccountIncident`. */
export interface Incident {
  readonly kind: string;
  readonly atMs: number;
  readonly count: number;
  readonly address: string;
  readonly subject: string;
}

export interface ToldIncident {
  readonly text: string;
  /** Whether somebody other than the account's owner may have caused it. */
  readonly isWarning: boolean;
}

/** A sentence for each kind of incident. */
const sentences: Readonly<Record<string, (incident: Incident) => string>> = {
  userCreated: () => "Account made",
  userReplaced: () => "An administrator set a new password",
  userPasswordChanged: () => "Password changed",
  sessionStarted: ({ subject }) => `Signed in with ${clientWords(subject)}`,
  attemptsFailed: ({ count }) => (count === 1 ? "A wrong password" : `${count} wrong passwords in a row`),
  appPasswordCreated: ({ subject }) => `New app password “${subject}”`,
  appPasswordEnded: ({ subject }) => `App password “${subject}” ended`,
  s3KeyCreated: ({ subject }) => `New S3 key “${subject}”`,
  s3KeyEnded: ({ subject }) => `S3 key “${subject}” ended`,
  authenticatorSet: () => "Authenticator app set up",
  authenticatorRemoved: () => "Authenticator app removed",
  passkeyAdded: ({ subject }) => `New passkey of ${subject}`,
  passkeyRemoved: ({ subject }) => `Passkey of ${subject} removed`,
  identityConnected: ({ subject }) => `Connected with ${subject}`,
  identityDisconnected: ({ subject }) => `No longer connected with ${subject}`,
  codeWaysSet: () => "An administrator changed how you get codes",
  accountLinkIssued: ({ subject }) => (subject === "invitation" ? "Invited" : "A link for a new password was made"),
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

/** Puts incidents, newest first, into words. Kinds that this version of the page does not know are left out. */
export function tellIncidents(incidents: readonly Incident[]): readonly (Incident & ToldIncident)[] {
  return incidents.flatMap((incident, position) => {
    const text = sentences[incident.kind]?.(incident);
    if (text === undefined) return [];
    const before = incidents.slice(position + 1);
    if (isInvitation(incident)) return [{ ...incident, text, isWarning: false }];
    if (isAcceptance(incident, before)) return [{ ...incident, text: "Invitation accepted", isWarning: false }];
    const earlier = before.filter(({ kind }) => kind === "sessionStarted");
    const isNewClient =
      incident.kind === "sessionStarted" &&
      earlier.length > 0 &&
      earlier.every(({ subject }) => clientWords(subject) !== clientWords(incident.subject));
    const isWarning = isNewClient || suspiciousKinds.has(incident.kind);
    const told = isNewClient ? `New sign-in with ${clientWords(incident.subject)}` : text;
    return [{ ...incident, text: told, isWarning }];
  });
}

function isInvitation({ kind, subject }: Incident): boolean {
  return kind === "accountLinkIssued" && subject === "invitation";
}

/** Whether an incident is an invited user choosing their first password, without having used the account before. */
function isAcceptance({ kind }: Incident, before: readonly Incident[]): boolean {
  const wasInUse = before.some((one) => ["userPasswordChanged", "userReplaced", "sessionStarted"].includes(one.kind));
  return kind === "userPasswordChanged" && before.some(isInvitation) && !wasInUse;
}
