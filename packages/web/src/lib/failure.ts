import { isHoldfastError, type ErrorKind } from "@holdfast/base";

/** An error message for the user: what happened, and what to do. */
export interface Failure {
  readonly kind: ErrorKind;
  readonly title: string;
  readonly advice: string;
  /** The id under which the server logged the request. It is empty if there is none. */
  readonly requestId: string;
}

const advice: Partial<Record<ErrorKind, string>> = {
  notFound: "It may have been moved or deleted in the meantime. Nothing else changed.",
  nameTaken: "Nothing was changed. Choose another name.",
  wouldCycle: "Choose another folder.",
  versionConflict: "It changed while you looked at it. Look again, then repeat.",
  notEmpty: "Nothing was deleted.",
  unauthenticated: "Your files are safe. Sign in again to go on.",
  denied: "Ask an administrator if you need this.",
  passwordNeeded: "Try again, and give your password when asked.",
  quotaExceeded: "The storage page shows what takes the space.",
  noSpace:
    "What is stored is safe. Empty the trash or delete files permanently, or ask an administrator for more space.",
  tooBusy: "Nothing was lost. Try again in a moment.",
  notLeader: "Your files are safe. The cluster is choosing a leader; try again in a moment.",
  unavailable: "Your files are safe. This page keeps trying.",
  deadline: "It took too long; it may still happen. Your files are safe.",
  checksumMismatch: "The damaged copy was refused. Try again.",
  dataLoss: "No good copy answered in time. An administrator should look at the admin page.",
  tooLarge: "Nothing was stored.",
  diskFailed: "What is stored elsewhere is safe. Try again in a moment.",
};

const titles: Partial<Record<ErrorKind, string>> = {
  unavailable: "The server cannot be reached",
  deadline: "The server did not answer in time",
  internal: "Something went wrong on the server",
};

/** Converts any error to a message for the user. The server's messages are written for users and are kept. */
export function explainFailure(thrown: unknown): Failure {
  if (!isHoldfastError(thrown)) {
    return {
      kind: "internal",
      title: "Something went wrong on this page",
      advice: "Your files are safe. Reload the page.",
      requestId: "",
    };
  }
  const title = titles[thrown.kind] ?? (thrown.message === "" ? "That did not work" : thrown.message);
  // Refusals because of Object Lock have no error kind of their own, but `checkObjectLock` always names it.
  const isObjectLock = thrown.kind === "denied" && thrown.message.includes("(Object Lock)");
  // The server's message often includes advice, so sentences that it already contains are dropped.
  const newSentences = (isObjectLock ? "This holds for administrators too." : (advice[thrown.kind] ?? ""))
    .split(/(?<=\.) /)
    .filter((sentence) => !title.toLowerCase().includes(sentence.slice(0, -1).toLowerCase()));
  return { kind: thrown.kind, title, advice: newSentences.join(" "), requestId: thrown.requestId ?? "" };
}

/** Joins the title and the advice of a failure into one text. */
export function failureText({ title, advice }: Failure): string {
  return `${title.replace(/\.$/, "")}. ${advice}`.trim();
}

/** Whether a retry may succeed without the user. */
export function isRetryable(thrown: unknown): boolean {
  return isHoldfastError(
    thrown,
    "unavailable",
    "deadline",
    "tooBusy",
    "notLeader",
    "checksumMismatch",
    "diskFailed",
    "internal",
  );
}
