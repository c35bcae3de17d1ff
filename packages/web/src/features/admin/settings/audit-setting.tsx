import { useState, type ReactNode } from "react";
import { submitHandler } from "../../../lib/form-text.ts";
import { formatItems } from "../../../lib/format.ts";
import { problemOf, useMutation, useQuery } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { HelpLink } from "../../../ui/help-link.tsx";
import { audit } from "../../security/audit-client.ts";
import { TextField } from "../actions/fields.tsx";
import { Problem } from "../actions/problem.tsx";
import { showAdminToast } from "../admin-toast.ts";
import { ActionForm } from "../parts/admin-sheet.tsx";
import pages from "../parts/pages.module.css";
import { Setting } from "./setting.tsx";
import styles from "./settings.module.css";

const toasts = {
  enable: "The audit log is on",
  disable: "The audit log is off",
  dismiss: "The warning was dismissed",
};

/** The section of the Settings page in which an administrator turns the audit log on or off. */
export function AuditSetting(): ReactNode {
  return (
    <Setting
      title="Audit log"
      text={
        <>
          Record every change, sign-in and read. The log is written to a folder, and everybody who can open it sees the
          names of all users’ files. <HelpLink page="administration/keep-an-audit-log">Learn more</HelpLink>
        </>
      }
    >
      <ActionForm>
        <FolderForm />
      </ActionForm>
    </Setting>
  );
}

function FolderForm(): ReactNode {
  const stored = useQuery({ queryKey: ["auditLog"], queryFn: () => audit.getAuditLog({}) });
  const { isOn = false, path = "", owner = "", missedCount = 0n } = stored.data ?? {};
  const [typed, setTyped] = useState("");
  const { mutate, error, isPending } = useMutation({
    async mutationFn(action: keyof typeof toasts) {
      const requestId = randomHex();
      if (action === "dismiss") return void (await audit.dismissAuditGaps({ requestId }));
      const { includesAppData } = await audit.getAuditLog({});
      await audit.setAuditLog({ requestId, path: action === "enable" ? typed : "", includesAppData });
    },
    async onSuccess(_response, action) {
      showAdminToast(toasts[action]);
      setTyped("");
      await stored.refetch();
    },
  });
  const folder = path === "" ? "a folder that has been deleted" : owner === "" ? path : `${path} of ${owner}`;
  return (
    <div className={pages.stack}>
      <form className={styles.send} onSubmit={submitHandler(() => isPending || mutate("enable"))}>
        <TextField
          label={isOn ? "New folder" : "Folder"}
          placeholder="/Team folders/Audit"
          required
          autoComplete="off"
          value={typed}
          onChange={setTyped}
        />
        <Button type="submit">{isOn ? "Change folder" : "Turn on audit log"}</Button>
      </form>
      {isOn && <p className={pages.small}>The audit log is written to {folder}.</p>}
      {missedCount > 0n && <p className={pages.small}>It has missed {formatItems(Number(missedCount), "action")}.</p>}
      {(isOn || missedCount > 0n) && (
        <div className={styles.buttons}>
          {isOn && <Button onClick={() => isPending || mutate("disable")}>Turn off audit log</Button>}
          {missedCount > 0n && <Button onClick={() => isPending || mutate("dismiss")}>Dismiss warning</Button>}
        </div>
      )}
      <Problem text={error?.message ?? problemOf(stored.error)} />
    </div>
  );
}
