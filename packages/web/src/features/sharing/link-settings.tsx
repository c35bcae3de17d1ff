/** The settings of a link: a chip for each, which opens its form. */
import { formatBytes } from "@holdfast/base";
import type { Link, LinkPolicy } from "@holdfast/proto/model/v1/link";
import type { UpdateLinkRequest } from "@holdfast/proto/sharing/v1/links";
import { CalendarDays, HardDrive, LockKeyhole, Users } from "lucide-react";
import { useRef, useState, type ReactNode, type Ref } from "react";
import { formatAmount, parseAmount } from "../../lib/amount.ts";
import { formatDay, formatLastMinute } from "../../lib/format.ts";
import { placesOf } from "../../lib/link-words.ts";
import { nowMs } from "../../lib/time.ts";
import { links, useLinkChange } from "./link-client.ts";
import styles from "./link-section.module.css";
import { dayAfter, endOfDayMs, lastDayOf } from "./model/end-date.ts";
import { SettingForm, type LeaveForm, type SettingFormProps } from "./setting-form.tsx";

type Change = Partial<Pick<UpdateLinkRequest, "password" | "expiresAtMs" | "visitorsMax" | "uploadBytesMax">>;

interface SettingProps {
  readonly link: Link;
  readonly policy: LinkPolicy;
  readonly save: (change: Change) => Promise<unknown>;
  readonly leave: Ref<LeaveForm>;
  readonly onClose: () => void;
}

const usualDays = 30;
const gigabyte = 1e9;

/**
 * Returns the suggested expiry time: the end of the day in 30 days, or the latest day that the policy allows if that is
 * sooner.
 */
export function defaultEndMs(policy: LinkPolicy): number {
  return endOfDayMs(dayAfter(nowMs(), Math.min(usualDays, daysMaxOf(policy) ?? usualDays))) ?? 0;
}

function daysMaxOf({ requiresExpiry, expiryDaysMax }: LinkPolicy): number | undefined {
  return requiresExpiry && expiryDaysMax > 0 ? expiryDaysMax : undefined;
}

export function LinkSettings({ link, policy }: Pick<SettingProps, "link" | "policy">): ReactNode {
  const [openName, setOpenName] = useState<string>();
  const opener = useRef<HTMLElement>(undefined);
  const leave = useRef<LeaveForm>(null);
  const update = useLinkChange((requestId, change: Change) =>
    links.updateLink({ requestId, linkId: link.linkId, ...change }),
  );
  const endsAtMs = Number(link.expiresAtMs);
  const end = endsAtMs > 0 ? `${endsAtMs > nowMs() ? "Ends" : "Ended"} ${formatDay(endsAtMs - 1)}` : "";
  const size = `Up to ${formatBytes(Number(link.uploadBytesMax))}`;
  const settings = [
    { name: "End date", value: end, icon: CalendarDays, Form: EndSetting },
    { name: "Password", value: link.hasPassword ? "Password set" : "", icon: LockKeyhole, Form: PasswordSetting },
    { name: "Visitor limit", value: placesOf(link), icon: Users, Form: VisitorsSetting },
    ...(link.isUploadOnly ? [{ name: "Size limit", value: size, icon: HardDrive, Form: SizeSetting }] : []),
  ];
  const Open = settings.find(({ name }) => name === openName)?.Form;
  const close = () => {
    setOpenName(undefined);
    opener.current?.focus();
  };
  return (
    <>
      <div className={styles["chips"]}>
        {settings.map(({ name, value, icon: Icon }) => (
          <button
            key={name}
            type="button"
            data-on={value !== ""}
            aria-expanded={name === openName}
            onClick={({ currentTarget }) => {
              const open = () => {
                opener.current = currentTarget;
                setOpenName(name === openName ? undefined : name);
              };
              if (leave.current === null) open();
              else leave.current(open);
            }}
          >
            <Icon size={16} aria-hidden />
            {value || name}
          </button>
        ))}
      </div>
      {Open !== undefined && (
        <Open link={link} policy={policy} save={update.mutateAsync} leave={leave} onClose={close} />
      )}
    </>
  );
}

function EndSetting({ link, policy, save, ...form }: SettingProps): ReactNode {
  const savedMs = Number(link.expiresAtMs);
  const [day, setDay] = useState(() => lastDayOf(savedMs > nowMs() ? savedMs : defaultEndMs(policy)));
  // An expiry time that was set in another time zone or through the API is kept, unless the user chooses another day.
  const endMs = savedMs > 0 && day === lastDayOf(savedMs) ? savedMs : endOfDayMs(day);
  const daysMax = daysMaxOf(policy);
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone.replaceAll("_", " ");
  return (
    <SettingForm
      name="end date"
      isUnsaved={endMs !== savedMs}
      label="Last day"
      input={{
        type: "date",
        value: day,
        min: dayAfter(nowMs(), 0),
        max: daysMax === undefined ? "9999-12-30" : dayAfter(nowMs(), daysMax),
        onChange: ({ target }) => setDay(target.value),
      }}
      hint={endMs === undefined ? "Choose a day." : `It works until ${formatLastMinute(endMs)} (${zone}).`}
      onSave={endMs === undefined ? undefined : () => save({ expiresAtMs: BigInt(endMs) })}
      onRemove={savedMs > 0 && !policy.requiresExpiry ? () => save({ expiresAtMs: 0n }) : undefined}
      {...form}
    />
  );
}

function PasswordSetting({ link, policy, save, ...form }: SettingProps): ReactNode {
  return (
    <PasswordForm
      hint="Visitors who are there now must give it too. It can’t be shown again."
      onSave={(password) => save({ password })}
      onRemove={link.hasPassword && !policy.requiresPassword ? () => save({ password: "" }) : undefined}
      {...form}
    />
  );
}

type PasswordFormProps = Pick<SettingFormProps, "hint" | "verb" | "leave" | "onRemove" | "onClose"> & {
  readonly onSave: (password: string) => Promise<unknown>;
};

/** Asks for the password of a new or an existing link. */
export function PasswordForm({ onSave, ...rest }: PasswordFormProps): ReactNode {
  const [password, setPassword] = useState("");
  return (
    <SettingForm
      name="password"
      isUnsaved={password !== ""}
      label="New password of the link"
      input={{
        type: "password",
        autoComplete: "new-password",
        minLength: 4,
        maxLength: 256,
        onChange: ({ target }) => setPassword(target.value),
      }}
      onSave={() => onSave(password)}
      {...rest}
    />
  );
}

function VisitorsSetting({ link, save, leave, onClose }: SettingProps): ReactNode {
  const [text, setText] = useState(String(link.visitorsMax || 1));
  const [first, span] = link.isUploadOnly ? ["upload", "a week"] : ["preview or download", "12 hours"];
  return (
    <SettingForm
      name="visitor limit"
      isUnsaved={text !== String(link.visitorsMax)}
      leave={leave}
      label="Visitors at most"
      input={{ type: "number", min: 1, max: 1000, value: text, onChange: ({ target }) => setText(target.value) }}
      hint={`A visitor counts with their first ${first}, and can go on for ${span}. Opening the address costs nothing.`}
      onSave={() => save({ visitorsMax: Number(text) })}
      onRemove={link.visitorsMax > 0 ? () => save({ visitorsMax: 0 }) : undefined}
      onClose={onClose}
    />
  );
}

function SizeSetting({ link, save, leave, onClose }: SettingProps): ReactNode {
  const savedText = formatAmount(Number(link.uploadBytesMax), gigabyte);
  const [text, setText] = useState(savedText);
  const sizeBytes = parseAmount(text, gigabyte) ?? 0;
  const received = `It has received ${formatBytes(Number(link.uploadedBytes))}. That counts for the folder’s owner.`;
  return (
    <SettingForm
      name="size limit"
      isUnsaved={text !== savedText}
      leave={leave}
      label="GB in all"
      input={{ inputMode: "decimal", value: text, onChange: ({ target }) => setText(target.value) }}
      hint={sizeBytes === 0 ? "Give a number above 0, such as 0.5." : received}
      onSave={sizeBytes === 0 ? undefined : () => save({ uploadBytesMax: BigInt(sizeBytes) })}
      onClose={onClose}
    />
  );
}
