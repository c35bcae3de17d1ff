import { linkLifetimeDaysMax } from "@holdfast/base";
import type { LinkPolicy } from "@holdfast/proto/model/v1/link";
import { useState, type FormEvent, type ReactNode } from "react";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import form from "../actions/form.module.css";
import { linkAdmin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import { Actions } from "../parts/admin-sheet.tsx";
import { changedFields } from "../parts/changed-fields.ts";
import pages from "../parts/pages.module.css";
import { NumberField, Setting } from "../settings/setting.tsx";
import settings from "../settings/settings.module.css";

const rules = [
  { name: "isForbidden", label: "Disable public links" },
  { name: "requiresPassword", label: "Require a password" },
  { name: "requiresExpiry", label: "Require an expiry date" },
] as const;

type Rules = Partial<Record<(typeof rules)[number]["name"], boolean>>;

function fieldsOf({ isForbidden, requiresPassword, requiresExpiry, expiryDaysMax }: LinkPolicy) {
  return { isForbidden, requiresPassword, requiresExpiry, expiryDaysMax };
}

/** Edits the policy that all links must comply with. */
export function PolicyForm({ policy, onSaved }: { policy: LinkPolicy; onSaved: () => Promise<void> }): ReactNode {
  const [ticked, setTicked] = useState<Rules>({});
  const [typedDays, setTypedDays] = useState<string>();
  const daysText = typedDays ?? String(policy.expiryDaysMax || "");
  const requiresExpiry = ticked.requiresExpiry ?? policy.requiresExpiry;
  const isValid = !requiresExpiry || (/^([1-9]\d*)?$/.test(daysText.trim()) && Number(daysText) <= linkLifetimeDaysMax);
  const wanted = { ...policy, ...ticked, expiryDaysMax: requiresExpiry ? Number(daysText) : 0 };
  const isChanged =
    rules.some(({ name }) => wanted[name] !== policy[name]) || wanted.expiryDaysMax !== policy.expiryDaysMax;
  const save = useMutation({
    mutationFn: async () => {
      const stored = (await linkAdmin.listAllLinks({ limit: 1 })).policy ?? policy;
      const changed = { ...fieldsOf(stored), ...changedFields(fieldsOf(policy), fieldsOf(wanted)) };
      await linkAdmin.setLinkPolicy({ requestId: randomHex(), policy: changed });
      await onSaved();
      setTicked({});
      setTypedDays(undefined);
      showAdminToast("The link policy was saved");
    },
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (isValid && isChanged) save.mutate();
  };
  return (
    <Setting
      title="Policy"
      text="The policy also applies to existing links. A link that doesn’t comply is paused until it does. No links are deleted. Each of these rules also pauses all public S3 buckets."
    >
      <form className={pages.stack} onSubmit={submit}>
        <div>
          {rules.map(({ name, label }) => (
            <label key={name} className={form.check}>
              <input
                type="checkbox"
                checked={wanted[name]}
                onChange={({ target }) => setTicked({ ...ticked, [name]: target.checked })}
              />
              {label}
            </label>
          ))}
        </div>
        {requiresExpiry && (
          <div className={settings.fields}>
            <NumberField
              label="Maximum lifetime in days"
              text={daysText}
              hint={
                isValid
                  ? "Leave blank to allow any expiry date."
                  : `Enter a whole number from 1 to ${linkLifetimeDaysMax}, or leave this blank.`
              }
              isValid={isValid}
              onChange={setTypedDays}
            />
          </div>
        )}
        <p role="alert" className={form.problem}>
          {problemOf(save.error)}
        </p>
        <div className={pages.buttons}>
          <Actions>
            <Button
              look={isChanged ? "primary" : "plain"}
              type="submit"
              disabled={!isValid || !isChanged || save.isPending}
            >
              Save policy
            </Button>
          </Actions>
        </div>
      </form>
    </Setting>
  );
}
