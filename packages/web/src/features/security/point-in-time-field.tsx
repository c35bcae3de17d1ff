import { useState, type ReactNode } from "react";
import { t } from "../../lib/i18n.ts";
import { Field } from "./field.tsx";

const choices = [
  ["current", t("Your current files")],
  ["now", t("Your files at this moment only")],
  ["earlier", t("Your files at an earlier time")],
] as const;

interface PointInTimeFieldProps {
  /** The error message for the choice, or an empty string. */
  readonly problem: string;
  /** Receives the `pinnedAtMs` of the request: undefined for the current files, 0 for now, or else a date. */
  readonly onChange: (pinnedAtMs: bigint | undefined) => void;
}

/** Asks whether a new app password or S3 key shows the current files or the files at one moment. */
export function PointInTimeField({ problem, onChange }: PointInTimeFieldProps): ReactNode {
  const [choice, setChoice] = useState("current");
  const [time, setTime] = useState("");
  const change = (nextChoice: string, nextTime: string) => {
    setChoice(nextChoice);
    setTime(nextTime);
    // The form can't be submitted with an incomplete time. Until then, the date 1 keeps the other fields read-only.
    const earlierMs = Math.max(1, new Date(nextTime).getTime() || 1);
    onChange(nextChoice === "current" ? undefined : BigInt(nextChoice === "now" ? 0 : earlierMs));
  };
  return (
    <>
      <Field
        label={t("The app sees")}
        problem={choice === "earlier" ? "" : problem}
        hint={
          choice === "current"
            ? ""
            : t(
                "This point-in-time view is read-only and doesn’t show later changes. It works for up to 30 days, but not with sync apps.",
              )
        }
      >
        <select value={choice} onChange={(event) => change(event.target.value, time)}>
          {choices.map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </Field>
      {choice === "earlier" && (
        <Field label={t("Date and time")} problem={problem}>
          <input
            type="datetime-local"
            step={1}
            required
            value={time}
            onChange={(event) => change(choice, event.target.value)}
          />
        </Field>
      )}
    </>
  );
}
