import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { Link } from "@tanstack/react-router";
import { Folder, KeyRound, Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatWhen } from "../../lib/format.ts";
import { problemOf } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { NewAppPasswordDialog, type AppPasswordKind } from "./new-app-password-dialog.tsx";
import { SecurityItem, SecuritySection } from "./security-list.tsx";
import styles from "./security-page.module.css";
import { followChange, useAppPasswords } from "./security-queries.ts";

const words = {
  password: {
    title: "App passwords",
    create: "New app password",
    intro: "Give each program its own password, and end it without changing yours. For a phone or a file manager,",
  },
  s3Key: {
    title: "S3 keys",
    create: "New S3 key",
    intro: "Backup tools and scripts reach your folders as buckets. For restic, rclone or aws,",
  },
} as const;

/** Lists the account's app passwords or its S3 keys, with buttons that create and revoke them. */
export function AppPasswords({ kind }: { readonly kind: AppPasswordKind }): ReactNode {
  const { data, error } = useAppPasswords();
  const listed = data?.appPasswords.filter(({ accessKeyId }) => kind === (accessKeyId === "" ? "password" : "s3Key"));
  const [isOpen, setOpen] = useState(false);
  const revoke = ({ appPasswordId, name }: AppPasswordInfo) =>
    followChange(security.endAppPassword({ appPasswordId }), `“${name}” gives no access any more`);
  return (
    <SecuritySection
      title={words[kind].title}
      action={
        <Button onClick={() => setOpen(true)} aria-label={words[kind].create}>
          <Plus size={16} aria-hidden />
          New
        </Button>
      }
    >
      {error !== null && <p role="alert">{problemOf(error)}</p>}
      {listed?.length === 0 && (
        <p className={styles["quiet"]}>
          {words[kind].intro} <Link to="/connect">see the steps</Link>.
        </p>
      )}
      <ul>
        {listed?.map((appPassword) => (
          <SecurityItem
            key={appPassword.appPasswordId}
            icon={appPassword.folderId === 0n ? KeyRound : Folder}
            title={appPassword.name}
            tags={tagsOf(appPassword)}
            detail={[appPassword.accessKeyId, describeUse(appPassword)].filter(Boolean).join(" · ")}
            action={
              <Button onClick={() => revoke(appPassword)} aria-label={`End ${appPassword.name}`}>
                End
              </Button>
            }
          />
        ))}
      </ul>
      {isOpen && <NewAppPasswordDialog kind={kind} onClose={() => setOpen(false)} />}
    </SecuritySection>
  );
}

function tagsOf(info: AppPasswordInfo): readonly string[] {
  const { folderId, folderPath, isReadOnly, mayDeletePermanently, bypassesTrash, mayLockObjects } = info;
  const folderName = folderPath.slice(folderPath.lastIndexOf("/") + 1);
  const place = folderId === 0n ? "All files" : folderPath === "" ? "A deleted folder" : `Only ${folderName}`;
  const expiresAtMs = Number(info.expiresAtMs);
  const expiry = expiresAtMs <= nowMs() ? "Expired" : `Ends ${formatWhen(expiresAtMs, nowMs())}`;
  return [
    place,
    ...(isReadOnly ? ["Read only"] : []),
    ...(mayDeletePermanently ? ["Can delete permanently"] : []),
    ...(bypassesTrash ? ["Bypasses the trash"] : []),
    ...(mayLockObjects ? ["Can use Object Lock"] : []),
    ...(expiresAtMs === 0 ? [] : [expiry]),
  ];
}

function describeUse({ lastUsedAtMs, lastAddress }: AppPasswordInfo): string {
  if (lastUsedAtMs === 0n) return "Not used yet";
  const when = `Used ${formatWhen(Number(lastUsedAtMs), nowMs())}`;
  return lastAddress === "" ? when : `${when} from ${lastAddress}`;
}
