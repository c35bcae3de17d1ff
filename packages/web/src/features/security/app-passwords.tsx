import { deviceIdOf, fromHex, must } from "@holdfast/base";
import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import type { DeviceStatus } from "@holdfast/proto/master/v1/app_passwords";
import { Link, useNavigate } from "@tanstack/react-router";
import { Folder, KeyRound, Plus } from "lucide-react";
import { useRef, useState, type ReactNode } from "react";
import { formatExactDate, formatWhen } from "../../lib/format.ts";
import { t, tRich } from "../../lib/i18n.ts";
import { problemOf } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { HelpLink } from "../../ui/help-link.tsx";
import { Modal } from "../../ui/modal.tsx";
import { useSession } from "../auth/session.ts";
import { useLoadedEntry } from "../files/drive-store.ts";
import { historyRoute } from "../files/history/history-address.ts";
import { formatShortList } from "../files/model/item-text.ts";
import { reloadAllFolders } from "../files/reload-folders.ts";
import { NewAppPasswordDialog, type AppPasswordKind } from "./new-app-password-dialog.tsx";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useAppPasswords } from "./security-queries.ts";

const words = {
  password: {
    title: t("App passwords"),
    create: t("New app password"),
    intro: tRich(
      "Give each app its own password, which you can revoke without changing your account password. See how to <link>connect a phone or a file manager</link>.",
      {
        link: (text) => <Link to="/connect">{text}</Link>,
      },
    ),
  },
  s3Key: {
    title: t("S3 keys"),
    create: t("New S3 key"),
    intro: tRich(
      "With an S3 key, backup tools and scripts can access your folders as buckets. See how to <link>use restic, rclone or aws</link>.",
      {
        link: (text) => <HelpLink page="how-to/use-s3">{text}</HelpLink>,
      },
    ),
  },
} as const;

/** Lists the account's app passwords or its S3 keys, with buttons that create and revoke them. */
export function AppPasswords({ kind }: { readonly kind: AppPasswordKind }): ReactNode {
  const { data, error } = useAppPasswords();
  const listed = data?.appPasswords.filter(({ accessKeyId }) => kind === (accessKeyId === "" ? "password" : "s3Key"));
  const [isOpen, setOpen] = useState(false);
  const [revoked, setRevoked] = useState<AppPasswordInfo>();
  const newButton = useRef<HTMLButtonElement>(null);
  return (
    <SecuritySection
      title={words[kind].title}
      action={
        <Button ref={newButton} onClick={() => setOpen(true)} aria-label={words[kind].create}>
          <Plus size={16} aria-hidden />
          {t("New")}
        </Button>
      }
    >
      {error !== null && <p role="alert">{problemOf(error)}</p>}
      {listed?.length === 0 && <p className={styles.quiet}>{words[kind].intro}</p>}
      <ul>
        {listed?.map((appPassword) => (
          <SecurityItem
            key={appPassword.appPasswordId}
            icon={appPassword.folderId === 0n ? KeyRound : Folder}
            title={appPassword.name}
            tags={tagsOf(appPassword)}
            detail={[appPassword.accessKeyId, ...describeSync(appPassword.device), describeUse(appPassword)]
              .filter(Boolean)
              .join(" · ")}
            action={
              <div className={styles.actions}>
                <ReviewButton info={appPassword} />
                <Button
                  onClick={() => setRevoked(appPassword)}
                  aria-label={t("Revoke {name}", { name: appPassword.name })}
                >
                  {t("Revoke")}
                </Button>
              </div>
            }
          />
        ))}
      </ul>
      {isOpen && <NewAppPasswordDialog kind={kind} onClose={() => setOpen(false)} />}
      {revoked !== undefined && (
        <RevokeDialog
          info={revoked}
          onRevoked={() => newButton.current?.focus()}
          onClose={() => setRevoked(undefined)}
        />
      )}
    </SecuritySection>
  );
}

/** Opens the History of the device's folder with the device selected, so that a rewind undoes only its changes. */
function ReviewButton({ info: { appPasswordId, name, folderId } }: { readonly info: AppPasswordInfo }): ReactNode {
  const navigate = useNavigate();
  const rootId = useSession((state) => state.signedIn?.rootId);
  const user = useLoadedEntry(rootId, undefined)?.ownerId;
  const device = deviceIdOf(must(fromHex(appPasswordId), "the id is the start of the password's hash"));
  return (
    <Button
      disabled={user === undefined}
      onClick={() => void navigate(historyRoute(Number(folderId), { user, device }))}
      aria-label={t("Review changes by {name}", { name })}
    >
      {t("Review changes")}
    </Button>
  );
}

interface RevokeDialogProps {
  readonly info: AppPasswordInfo;
  /** Moves the focus away from the row that is about to disappear. */
  readonly onRevoked: () => void;
  readonly onClose: () => void;
}

/** Says what stops working. If a key has set lifecycle rules, the dialog asks whether they should outlast the key. */
function RevokeDialog({ info, onRevoked, onClose }: RevokeDialogProps): ReactNode {
  const { appPasswordId, name } = info;
  const hasRules = info.ruleFolderCount > 0;
  const folders = formatShortList(info.ruleFolderPaths, info.ruleFolderCount);
  const revoke = (pausesRules: boolean) => () => {
    onClose();
    const revoking = security.endAppPassword({ appPasswordId, pausesRules }).then(onRevoked).then(reloadAllFolders);
    followChange(revoking, t("“{name}” was revoked", { name }));
  };
  return (
    <Modal
      isWide={hasRules}
      title={t("Revoke “{name}”?", { name })}
      text={t("The app loses access immediately. Any public links or public buckets that it created stop working.")}
      onClose={onClose}
      footer={
        <>
          <Button onClick={onClose}>{t("Cancel")}</Button>
          {hasRules && <Button onClick={revoke(false)}>{t("Revoke only")}</Button>}
          <Button look="primary" onClick={revoke(hasRules)}>
            {hasRules ? t("Revoke and pause") : t("Revoke")}
          </Button>
        </>
      }
    >
      {hasRules && (
        <p>
          {t(
            "This key has set lifecycle rules that delete files in {folders}. Pause the rules if the key may have been stolen.",
            { folders },
          )}
        </p>
      )}
    </Modal>
  );
}

function tagsOf(info: AppPasswordInfo): readonly string[] {
  return [
    describeScope(info),
    info.device?.state === "stuck" && t("Needs attention"),
    info.isReadOnly && t("Read-only"),
    info.pinnedAtMs !== undefined && t("Files as of {when}", { when: formatExactDate(Number(info.pinnedAtMs)) }),
    info.isMomentExpired && t("No longer in the history"),
    info.mayDeletePermanently && t("Can delete permanently"),
    info.bypassesTrash && t("Bypasses the trash"),
    info.mayLockObjects && t("Can use Object Lock"),
    info.expiresAtMs > 0n && describeExpiry(Number(info.expiresAtMs)),
  ].filter((tag) => tag !== false);
}

function describeScope({ folderId, folderPath }: AppPasswordInfo): string {
  if (folderId === 0n) return t("All files");
  if (folderPath === "") return t("Deleted folder");
  return t("Only {folder}", { folder: folderPath.slice(folderPath.lastIndexOf("/") + 1) });
}

function describeExpiry(expiresAtMs: number): string {
  return expiresAtMs <= nowMs() ? t("Expired") : t("Expires {when}", { when: formatWhen(expiresAtMs, nowMs()) });
}

function describeUse({ lastUsedAtMs, lastAddress }: AppPasswordInfo): string {
  if (lastUsedAtMs === 0n) return t("Not used yet");
  const when = formatWhen(Number(lastUsedAtMs), nowMs());
  return lastAddress === "" ? t("Used {when}", { when }) : t("Used {when} from {ip}", { when, ip: lastAddress });
}

/** Describes a sync client. Each state has a time, because the computer may have been switched off since. */
function describeSync(device: DeviceStatus | undefined): readonly (string | false)[] {
  if (device?.report === undefined) return [];
  const { state, report, seenAtMs, upToDateAtMs } = device;
  const when = formatWhen(Number(seenAtMs), nowMs());
  const counts = [
    report.stuckCount > 0 &&
      t("{count, plural, one {# item cannot be synced} other {# items cannot be synced}}", {
        count: report.stuckCount,
      }),
    report.heldFileCount > 0 &&
      t("{count, plural, one {# deletion needs confirmation} other {# deletions need confirmation}}", {
        count: report.heldFileCount,
      }),
    report.conflictCount > 0 &&
      t("{count, plural, one {# conflicted copy} other {# conflicted copies}}", { count: report.conflictCount }),
  ];
  return [
    state === "syncing" && t("Syncing (last seen: {when})", { when }),
    state === "stuck" && t("Sync is stuck (last seen: {when})", { when }),
    ...(state === "unknown" ? [t("Sync status unknown")] : counts),
    state === "stuck" && t("Run “holdfast sync status” on that computer"),
    upToDateAtMs > 0n && t("Last up to date: {when}", { when: formatWhen(Number(upToDateAtMs), nowMs()) }),
  ];
}
