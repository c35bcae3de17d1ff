/** The settings of a public link. Each setting is a button that opens a small form. */
import { acceptsUploads, linkPasswordCharacters } from "@holdfast/base";
import { CollectionKind, type Link, type LinkPolicy } from "@holdfast/proto/model/v1/link";
import type { UpdateLinkRequest } from "@holdfast/proto/sharing/v1/links";
import {
  CalendarDays,
  Check,
  HardDrive,
  LockKeyhole,
  MessageSquare,
  Upload,
  Users,
  type LucideIcon,
} from "lucide-react";
import { useRef, useState, type ReactNode, type Ref } from "react";
import { formatAmount, parseAmount } from "../../lib/amount.ts";
import { formatDay, formatSize } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { placesOf } from "../../lib/link-words.ts";
import { nowMs } from "../../lib/time.ts";
import { showFailure } from "../../ui/failure-toast.ts";
import { ExpiryForm, suggestedEndMs } from "./expiry-form.tsx";
import { links, useLinkChange } from "./link-client.ts";
import styles from "./link-section.module.css";
import { SettingForm, type LeaveForm, type SettingFormProps } from "./setting-form.tsx";

type Change = Partial<Pick<UpdateLinkRequest, "password" | "expiresAtMs" | "visitorsMax" | "uploadBytesMax">>;

interface SettingProps {
  readonly link: Link;
  readonly policy: LinkPolicy;
  readonly save: (change: Change) => Promise<unknown>;
  readonly leave: Ref<LeaveForm>;
  readonly onClose: () => void;
}

const gigabyte = 1e9;

/** Returns the suggested expiry time of a link, within the limit of the policy. */
export function defaultEndMs(policy: LinkPolicy): number {
  return suggestedEndMs(daysMaxOf(policy));
}

function daysMaxOf({ requiresExpiry, expiryDaysMax }: LinkPolicy): number | undefined {
  return requiresExpiry && expiryDaysMax > 0 ? expiryDaysMax : undefined;
}

/** Shows a button for each setting of a link, and the form for the setting that is being edited. */
export function LinkSettings({ link, policy }: Pick<SettingProps, "link" | "policy">): ReactNode {
  const [openLabel, setOpenLabel] = useState<string>();
  const opener = useRef<HTMLElement>(undefined);
  const leave = useRef<LeaveForm>(null);
  const update = useLinkChange((requestId, change: Change) =>
    links.updateLink({ requestId, linkId: link.linkId, ...change }),
  );
  const password = link.hasPassword ? t("Password set") : "";
  const size = t("Up to {size}", { size: formatSize(link.uploadBytesMax) });
  const settings = [
    { label: t("Expiry date"), value: describeExpiry(link), icon: CalendarDays, Form: ExpirySetting },
    { label: t("Password"), value: password, icon: LockKeyhole, Form: PasswordSetting },
    { label: t("Visitor limit"), value: placesOf(link), icon: Users, Form: VisitorsSetting },
  ];
  const sizeLimit = { label: t("Size limit"), value: size, icon: HardDrive, Form: SizeSetting };
  const OpenForm = [...settings, sizeLimit].find(({ label }) => label === openLabel)?.Form;
  const close = () => {
    setOpenLabel(undefined);
    opener.current?.focus();
  };
  const chipOf = ({ label, value, icon: Icon }: typeof sizeLimit) => (
    <button
      key={label}
      type="button"
      data-on={value !== ""}
      aria-expanded={label === openLabel}
      onClick={({ currentTarget }) => {
        const open = () => {
          opener.current = currentTarget;
          setOpenLabel(label === openLabel ? undefined : label);
        };
        if (leave.current === null) open();
        else leave.current(open);
      }}
    >
      <Icon size={16} aria-hidden />
      {value || label}
    </button>
  );
  return (
    <>
      <div className={styles.chips}>
        {settings.map(chipOf)}
        {!link.isUploadOnly && (
          <SwitchSetting link={link} field="allowsComments" icon={MessageSquare} label={t("Allow comments")} />
        )}
        {!link.isUploadOnly && link.isFolder && link.collectionKind === CollectionKind.UNSPECIFIED && (
          <SwitchSetting link={link} field="allowsUploads" icon={Upload} label={t("Allow uploads")} />
        )}
        {acceptsUploads(link) && chipOf(sizeLimit)}
      </div>
      {link.allowsUploads && (
        <p className={styles.note}>
          {t("Visitors can add files, which other visitors can see. They can’t replace, rename or delete anything.")}
        </p>
      )}
      {link.allowsComments && (
        <p className={styles.note}>
          {t(
            "Visitors who give a name can comment. They see the comments written through this link and the replies to them, but no other comments.",
          )}
        </p>
      )}
      {OpenForm !== undefined && (
        <OpenForm link={link} policy={policy} save={update.mutateAsync} leave={leave} onClose={close} />
      )}
    </>
  );
}

interface SwitchProps extends Pick<SettingProps, "link"> {
  readonly field: "allowsComments" | "allowsUploads";
  readonly icon: LucideIcon;
  readonly label: string;
}

function SwitchSetting({ link, field, icon, label }: SwitchProps): ReactNode {
  const isOn = link[field];
  const update = useLinkChange((requestId) => links.updateLink({ requestId, linkId: link.linkId, [field]: !isOn }));
  const Icon = isOn ? Check : icon;
  return (
    <button
      type="button"
      data-on={isOn}
      aria-pressed={isOn}
      onClick={() => update.isPending || update.mutate(undefined, { onError: showFailure })}
    >
      <Icon size={16} aria-hidden />
      {label}
    </button>
  );
}

/** Returns "Expires 17 Jan" or "Expired 17 Jan". The text is empty if the link has no expiry date. */
function describeExpiry({ expiresAtMs }: Link): string {
  if (expiresAtMs === 0n) return "";
  const when = formatDay(Number(expiresAtMs) - 1);
  return expiresAtMs > nowMs() ? t("Expires {when}", { when }) : t("Expired {when}", { when });
}

function ExpirySetting({ link, policy, save, ...form }: SettingProps): ReactNode {
  return (
    <ExpiryForm
      subject="link"
      savedMs={Number(link.expiresAtMs)}
      daysMax={daysMaxOf(policy)}
      isRequired={policy.requiresExpiry}
      onSave={(expiresAtMs) => save({ expiresAtMs })}
      {...form}
    />
  );
}

function PasswordSetting({ link, policy, save, ...form }: SettingProps): ReactNode {
  return (
    <PasswordForm
      hint={t("Current visitors will also have to enter this password. It will not be shown again.")}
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
      unsavedWarning={t("This password is not saved yet. Save it or discard it to continue.")}
      isUnsaved={password !== ""}
      label={t("New link password")}
      input={{
        type: "password",
        autoComplete: "new-password",
        minLength: linkPasswordCharacters.min,
        maxLength: linkPasswordCharacters.max,
        onChange: ({ target }) => setPassword(target.value),
      }}
      onSave={() => onSave(password)}
      {...rest}
    />
  );
}

function VisitorsSetting({ link, save, leave, onClose }: SettingProps): ReactNode {
  const [text, setText] = useState(String(link.visitorsMax || 1));
  const hint = link.isUploadOnly
    ? t(
        "A visitor is counted when they first upload a file, and can then continue for a week. Opening the link does not count.",
      )
    : t(
        "A visitor is counted when they first preview or download a file, and can then continue for 12 hours. Opening the link does not count.",
      );
  return (
    <SettingForm
      unsavedWarning={t("This visitor limit is not saved yet. Save it or discard it to continue.")}
      isUnsaved={text !== String(link.visitorsMax)}
      leave={leave}
      label={t("Maximum number of visitors")}
      input={{ type: "number", min: 1, max: 1000, value: text, onChange: ({ target }) => setText(target.value) }}
      hint={hint}
      onSave={() => save({ visitorsMax: Number(text) })}
      onRemove={link.visitorsMax > 0 ? () => save({ visitorsMax: 0 }) : undefined}
      onClose={onClose}
    />
  );
}

function SizeSetting({ link, save, leave, onClose }: SettingProps): ReactNode {
  const savedText = formatAmount(Number(link.uploadBytesMax), gigabyte);
  const [text, setText] = useState(savedText);
  const sizeBytes = parseAmount(text, gigabyte) || undefined;
  const received = t("This link has received {size} so far. Uploads count towards the folder owner’s storage quota.", {
    size: formatSize(link.uploadedBytes),
  });
  return (
    <SettingForm
      unsavedWarning={t("This size limit is not saved yet. Save it or discard it to continue.")}
      isUnsaved={text !== savedText}
      leave={leave}
      label={t("Total size limit (GB)")}
      input={{ inputMode: "decimal", value: text, onChange: ({ target }) => setText(target.value) }}
      hint={sizeBytes === undefined ? t("Enter a number greater than 0, such as 0.5.") : received}
      onSave={sizeBytes === undefined ? undefined : () => save({ uploadBytesMax: BigInt(sizeBytes) })}
      onClose={onClose}
    />
  );
}
