import type { ReactNode } from "react";
import { problemOf, useMutation, useQuery } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { security } from "../../../lib/security-client.ts";
import { HelpLink } from "../../../ui/help-link.tsx";
import form from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import { admin } from "../admin-client.ts";
import { ActionForm } from "../parts/admin-sheet.tsx";
import { Setting } from "./setting.tsx";

/** The section of the Settings page in which an administrator turns offline files off. */
export function OfflineSetting(): ReactNode {
  const stored = useQuery({ queryKey: ["offlinePolicy"], queryFn: () => security.getOfflinePolicy({}) });
  const { mutate, error, isPending } = useMutation({
    mutationFn: (isOff: boolean) => admin.setOfflinePolicy({ requestId: randomHex(), isOff }),
    onSettled: () => stored.refetch(),
  });
  return (
    <Setting
      title="Offline files"
      text={
        <>
          If you turn this off, each browser deletes its copies the next time it opens the web app online.{" "}
          <HelpLink page="how-to/work-offline#turn-offline-files-off">Learn more</HelpLink>
        </>
      }
    >
      <ActionForm>
        <label className={form.check}>
          <input
            type="checkbox"
            disabled={stored.data === undefined}
            checked={stored.data?.isAllowed === true}
            onChange={({ target }) => isPending || mutate(!target.checked)}
          />
          Let users make files available offline in the web app
        </label>
      </ActionForm>
      <Problem text={error?.message ?? problemOf(stored.error)} />
    </Setting>
  );
}
