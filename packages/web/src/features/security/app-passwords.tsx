import type { AppPasswordInfo } from "@holdfast/proto/drive/v1/drive";
import { Folder, KeyRound, Plus } from "lucide-react";
import { useState, type ReactNode } from "react";
import { explainFailure } from "../../lib/failure.ts";
import { formatWhen } from "../../lib/format.ts";
import { security } from "../../lib/rpc.ts";
import { nowMs } from "../../lib/time.ts";
import { Button } from "../../ui/button.tsx";
import { showToast } from "../../ui/toast-store.ts";
import { NewAppPasswordDialog } from "./new-app-password-dialog.tsx";
import { SecurityItem, SecuritySection, type SecurityChanges } from "./security-list.tsx";
import { useLoaded } from "../../ui/use-loaded.ts";
import styles from "./security-page.module.css";

const load = async (): Promise<readonly AppPasswordInfo[]> => (await security.listAppPasswords({})).appPasswords;

/** Passwords for programs. */
export function AppPasswords({ changes, onChange }: SecurityChanges): ReactNode {
  const { value, problem } = useLoaded(load, changes);
  const [isOpen, setOpen] = useState(false);
  const end = async ({ appPasswordId, name }: AppPasswordInfo) => {
    try {
      await security.endAppPassword({ appPasswordId });
      showToast(`“${name}” gives no access any more`);
      onChange();
    } catch (thrown) {
      showToast(explainFailure(thrown).title, { isError: true });
    }
  };
  return (
    <SecuritySection
      title="App passwords"
      action={
        <Button onClick={() => setOpen(true)} aria-label="New app password">
          <Plus size={16} aria-hidden />
          New
        </Button>
      }
    >
      {problem !== "" && <p role="alert">{problem}</p>}
      {value?.length === 0 && (
        <p className={styles["quiet"]}>Give each program its own password, and end it without changing yours.</p>
      )}
      <ul>
        {value?.map((appPassword) => (
          <SecurityItem
            key={appPassword.appPasswordId}
            icon={appPassword.folderId === 0n ? KeyRound : Folder}
            title={appPassword.name}
            tags={tagsOf(appPassword)}
            detail={useOf(appPassword)}
            action={
              <Button onClick={() => void end(appPassword)} aria-label={`End ${appPassword.name}`}>
                End
              </Button>
            }
          />
        ))}
      </ul>
      {isOpen && <NewAppPasswordDialog onMade={onChange} onClose={() => setOpen(false)} />}
    </SecuritySection>
  );
}

function tagsOf({
  folderId,
  folderPath,
  isReadOnly,
  mayDeletePermanently,
  expiresAtMs,
}: AppPasswordInfo): readonly string[] {
  const folderName = folderPath.slice(folderPath.lastIndexOf("/") + 1);
  const place = folderId === 0n ? "All files" : folderPath === "" ? "A deleted folder" : `Only ${folderName}`;
  const end = Number(expiresAtMs);
  return [
    place,
    ...(isReadOnly ? ["Read only"] : []),
    ...(mayDeletePermanently ? ["Can delete permanently"] : []),
    ...(end === 0 ? [] : [end <= nowMs() ? "Expired" : `Ends ${formatWhen(end, nowMs())}`]),
  ];
}

function useOf({ lastUsedAtMs, lastAddress }: AppPasswordInfo): string {
  if (lastUsedAtMs === 0n) return "Not used yet";
  const when = `Used ${formatWhen(Number(lastUsedAtMs), nowMs())}`;
  return lastAddress === "" ? when : `${when} from ${lastAddress}`;
}
