/** Describes lifecycle rules in plain sentences, which the web app and the command line show. */
import { formatBytes, phrase, type Phrase } from "@holdfast/base";
import type { LifecycleRule } from "@holdfast/proto/model/v1/lifecycle";

/** Returns the sentences of one rule: whether it is turned off, what it does, and what it is limited to. */
export function sentencesOf(rule: LifecycleRule): readonly Phrase[] {
  const state = rule.isEnabled ? undefined : phrase("This rule is turned off.");
  return [state, ...actionsOf(rule), ...conditionsOf(rule)].filter((sentence) => sentence !== undefined);
}

function actionsOf(rule: LifecycleRule): readonly (Phrase | undefined)[] {
  return [
    ifSet(rule.expirationDays, (days) =>
      phrase("Files are deleted {days, plural, one {# day} other {# days}} after they were uploaded.", { days }),
    ),
    ifSet(rule.expirationDateMs, (dateMs) =>
      phrase("Files are deleted from {date} onwards, whatever their age.", {
        date: new Date(Number(dateMs)).toISOString().slice(0, 10),
      }),
    ),
    ifSet(rule.noncurrentDays, (days) =>
      phrase("Old S3 versions are deleted {days, plural, one {# day} other {# days}} after they were replaced.", {
        days,
      }),
    ),
    ifSet(rule.keptVersionCount, (count) =>
      phrase("{count, plural, one {The newest old version is} other {The # newest old versions are}} always kept.", {
        count,
      }),
    ),
    rule.removesDeleteMarkers === true ? phrase("Delete markers are removed when they hide no versions.") : undefined,
    ifSet(rule.abortUploadDays, (days) =>
      phrase("Unfinished S3 uploads are cancelled after {days, plural, one {# day} other {# days}}.", { days }),
    ),
  ];
}

function conditionsOf(rule: LifecycleRule): readonly (Phrase | undefined)[] {
  return [
    ifSet(rule.prefix || undefined, (prefix) =>
      phrase("This rule applies only to paths that start with “{prefix}”.", { prefix }),
    ),
    ...rule.tags.map(({ name, value }) =>
      phrase("This rule applies only to files with the S3 tag “{tag}”.", { tag: `${name}=${value}` }),
    ),
    ifSet(rule.largerThanBytes, (bytes) =>
      phrase("This rule applies only to files larger than {size}.", { size: formatBytes(Number(bytes)) }),
    ),
    ifSet(rule.smallerThanBytes, (bytes) =>
      phrase("This rule applies only to files smaller than {size}.", { size: formatBytes(Number(bytes)) }),
    ),
  ];
}

function ifSet<T>(value: T | undefined, describe: (value: T) => Phrase): Phrase | undefined {
  return value === undefined ? undefined : describe(value);
}
