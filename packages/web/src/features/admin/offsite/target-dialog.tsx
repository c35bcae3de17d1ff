import { minuteMs, targetLimits } from "@holdfast/base";
import { JobKind, type TargetSettings } from "@holdfast/proto/offsite/v1/model";
import type { Target } from "@holdfast/proto/offsite/v1/offsite";
import { useNavigate } from "@tanstack/react-router";
import { useState, type ChangeEvent, type ReactNode } from "react";
import { formatTimeOfDay } from "../../../lib/format.ts";
import { queryClient } from "../../../lib/query.ts";
import { nowMs } from "../../../lib/time.ts";
import { changedFields } from "../parts/changed-fields.ts";
import { Field, FormDialog, SelectField, TextAreaField, verbatim } from "../parts/form-dialog.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./offsite.module.css";
import { credentialsOf, draftOf, settingsOf, type Draft } from "./target-draft.ts";
import { intervalText, minutesPerDay, placeText } from "./target-words.ts";
import { offsite, offsiteProblemOf } from "./use-offsite.ts";

/** The server responds only after a machine has connected to the target. */
const connectionTest = { timeoutMs: 5 * minuteMs };
const usualIntervalMinutes = [60, 6 * 60, 12 * 60, minutesPerDay, 7 * minutesPerDay];

/**
 * Holds the text of the fields. It is kept outside the dialog, whose contents are unmounted while the web app asks for
 * the administrator's password.
 */
function useDraft(settings: TargetSettings) {
  const [draft, setDraft] = useState<Draft>(() => draftOf(settings));
  const bind = (name: keyof Draft) => ({
    value: draft[name],
    onChange: ({ target: { value } }: ChangeEvent<HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>) =>
      setDraft((current) => ({ ...current, [name]: value })),
  });
  return { draft, bind };
}

type FieldsProps = ReturnType<typeof useDraft>;

/** Adds a target, and opens its page. `defaults` contains the suggested schedule and retention. */
export function AddTargetDialog({ defaults, onClose }: { defaults: TargetSettings; onClose: () => void }): ReactNode {
  const fields = useDraft(defaults);
  const { draft, bind } = fields;
  const navigate = useNavigate();
  const save = async () => {
    const settings = settingsOf(draft);
    await offsite.addTarget({ settings, ...withCredentials(draft), backupKey: draft.backupKey }, connectionTest);
    await queryClient.invalidateQueries({ queryKey: ["admin"] });
    await navigate({ to: "/admin/backup/$name", params: { name: settings.name } });
    return `${settings.name} was added`;
  };
  return (
    <FormDialog
      title="Add an off-site target"
      text="Backups are encrypted, and you cannot restore them without the backup key. Keep a copy of that key in another building."
      verb="Add target"
      pendingVerb="Connecting…"
      isWide
      explain={offsiteProblemOf}
      save={save}
      onClose={onClose}
    >
      <div className={styles.fields}>
        <Field
          label="Name"
          required
          maxLength={targetLimits.nameLengthMax}
          hint="Use letters, digits, dots, dashes or underscores."
          {...verbatim}
          {...bind("name")}
        />
        <SelectField
          label="Type"
          choices={[
            ["directory", "Directory (USB disk or network share)"],
            ["bucket", "S3 bucket"],
          ]}
          {...bind("kind")}
        />
        {draft.kind === "directory" ? (
          <Field
            label="Directory"
            required
            placeholder="/mnt/usb/holdfast"
            hint="Enter an absolute path to which Holdfast may write."
            {...verbatim}
            {...bind("directory")}
          />
        ) : (
          <>
            <Field
              label="Bucket and prefix"
              required
              placeholder="s3://backups/holdfast"
              hint="The bucket must already exist."
              {...verbatim}
              {...bind("bucket")}
            />
            <Field
              label="Endpoint"
              type="url"
              placeholder="https://s3.example.org"
              hint="Leave blank for Amazon S3."
              {...verbatim}
              {...bind("endpoint")}
            />
          </>
        )}
        <AccessFields {...fields} isNew />
      </div>
      <details className={styles.more}>
        <summary>This location already contains backups</summary>
        <TextAreaField
          label="Backup key"
          hint="Paste the contents of the backup key file that opens the existing backups. The key is not stored."
          {...bind("backupKey")}
        />
      </details>
      <PlanFields {...fields} />
    </FormDialog>
  );
}

interface EditTargetDialogProps {
  readonly target: Target;
  readonly settings: TargetSettings;
  readonly onClose: () => void;
}

/** Changes a target's settings, except its location. */
export function EditTargetDialog({ target, settings, onClose }: EditTargetDialogProps): ReactNode {
  const fields = useDraft(settings);
  const { draft } = fields;
  const save = async () => {
    await saveTarget(settings, draft, target.isSuspended);
    return `${settings.name} was saved`;
  };
  const warning = target.isSuspended ? `\nSaving also resumes the backups. ${resumeWarning}` : "";
  return (
    <FormDialog
      title={`Edit ${settings.name}`}
      text={`The location is ${placeText(settings)}. To use another location, add a new target.${warning}`}
      verb={target.isSuspended ? "Save and resume" : "Save"}
      pendingVerb="Saving…"
      isWide
      explain={offsiteProblemOf}
      save={save}
      onClose={onClose}
    >
      <div className={styles.fields}>
        <AccessFields {...fields} isNew={false} />
      </div>
      <PlanFields {...fields} />
    </FormDialog>
  );
}

/** Resumes a target that a restore has suspended. If its machine is gone, the administrator chooses another one. */
export function ResumeDialog({ settings, onClose }: Omit<EditTargetDialogProps, "target">): ReactNode {
  const gateways = useGatewayNames();
  const isMachineGone = settings.machine !== "" && !gateways.includes(settings.machine);
  const { draft, bind } = useDraft(isMachineGone ? { ...settings, machine: gateways[0] ?? "" } : settings);
  const save = async () => {
    await saveTarget(settings, draft, true);
    return `Backups to ${settings.name} were resumed`;
  };
  return (
    <FormDialog
      title={`Resume the backups to ${settings.name}?`}
      text={`The backups to ${placeText(settings)} were suspended when the cluster was restored or copied. ${resumeWarning}`}
      verb="Resume"
      pendingVerb="Resuming…"
      explain={offsiteProblemOf}
      save={save}
      onClose={onClose}
    >
      {isMachineGone && (
        <SelectField
          label={machineLabelOf(draft)}
          choices={gateways.map((name) => [name, name] as const)}
          hint={`The cluster no longer has a gateway on ${settings.machine}.`}
          {...bind("machine")}
        />
      )}
    </FormDialog>
  );
}

/** Saves a target, which also resumes it. After a restore, its list of snapshots is out of date and is read again. */
async function saveTarget(shown: TargetSettings, edited: Draft, isSuspended: boolean): Promise<void> {
  const { targets } = await offsite.listTargets({});
  const stored = targets.find(({ settings }) => settings?.name === shown.name)?.settings ?? shown;
  const draft = { ...draftOf(stored), ...changedFields(draftOf(shown), edited) };
  await offsite.changeTarget({ settings: settingsOf(draft), ...withCredentials(draft) }, connectionTest);
  if (isSuspended) await offsite.startJob({ targetName: draft.name, kind: JobKind.REFRESH });
}

function useGatewayNames(): readonly string[] {
  const { machines } = useAdmin().overview;
  return machines.filter(({ hasGateway, machineId }) => hasGateway && machineId !== 0).map(({ name }) => name);
}

function machineLabelOf({ kind }: Draft): string {
  return kind === "directory" ? "Machine that has the directory" : "Machine that runs the backups";
}

/** What an administrator must check before resuming a suspended target. */
const resumeWarning =
  "Resume them only if you still trust this target, and the original cluster no longer writes to it.";

function withCredentials(draft: Draft) {
  const credentials = credentialsOf(draft);
  return credentials && { credentials };
}

function AccessFields({ draft, bind, isNew }: FieldsProps & { readonly isNew: boolean }): ReactNode {
  const names = new Set([draft.machine, ...useGatewayNames()].filter((name) => name !== ""));
  const machines = [...names].map((name) => [name, name] as const);
  if (draft.kind === "directory")
    return (
      <SelectField
        label={machineLabelOf(draft)}
        choices={isNew || draft.machine === "" ? [["", "The machine that serves this page"], ...machines] : machines}
        hint="Only machines with a gateway can run backups."
        {...bind("machine")}
      />
    );
  const secret = { required: isNew, placeholder: isNew ? "" : "Unchanged", ...verbatim };
  return (
    <>
      <Field label="Access key ID" {...secret} {...bind("accessKeyId")} />
      <Field
        label="Secret access key"
        type="password"
        autoComplete="new-password"
        {...secret}
        {...bind("secretAccessKey")}
      />
      <Field label="Region" placeholder="Optional" {...verbatim} {...bind("region")} />
      <SelectField
        label={machineLabelOf(draft)}
        choices={[["", "Any machine with a gateway"], ...machines]}
        {...bind("machine")}
      />
      <details className={styles.more}>
        <summary>The service uses a private certificate authority</summary>
        <TextAreaField
          label="Certificate of the authority (PEM)"
          hint="The certificate is stored with the access key, so enter it again whenever you change the key."
          {...bind("authorityPem")}
        />
      </details>
    </>
  );
}

function PlanFields({ draft, bind }: FieldsProps): ReactNode {
  const [initialMinutes] = useState(Number(draft.intervalMinutes));
  const intervals = new Set([
    ...[...usualIntervalMinutes, initialMinutes].filter(Boolean).toSorted((left, right) => left - right),
    0,
  ]);
  const startMs = Date.parse(`${new Date(nowMs()).toISOString().slice(0, 10)}T${draft.startTime}Z`);
  const count = { type: "number", min: 0, max: targetLimits.keptCountMax, required: true } as const;
  return (
    <>
      <div className={`${styles.fields} ${styles.three}`}>
        <SelectField
          label="Schedule"
          choices={[...intervals].map((minutes) => [String(minutes), intervalText(minutes)])}
          {...bind("intervalMinutes")}
        />
        <Field
          label="Start time (UTC)"
          type="time"
          required
          disabled={draft.intervalMinutes === "0"}
          hint={Number.isNaN(startMs) ? "" : `Your local time: ${formatTimeOfDay(startMs)}`}
          {...bind("startTime")}
        />
        <Field label="Bandwidth limit (MB/s)" inputMode="decimal" placeholder="No limit" {...bind("bandwidth")} />
      </div>
      <div className={`${styles.fields} ${styles.three}`}>
        <Field label="Daily snapshots to keep" {...count} {...bind("keepDaily")} />
        <Field label="Weekly snapshots to keep" {...count} {...bind("keepWeekly")} />
        <Field label="Monthly snapshots to keep" {...count} {...bind("keepMonthly")} />
        <Field
          label="Verify all data within (days)"
          {...count}
          min={1}
          max={targetLimits.verificationDaysMax}
          {...bind("verificationDays")}
        />
      </div>
    </>
  );
}
