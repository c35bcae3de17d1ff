/** What others would miss without an account, shown before it is disabled or removed. */
import { listWords } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { nameOf } from "../../../lib/profile-words.ts";
import { useQuery } from "../../../lib/query.ts";
import form from "../actions/form.module.css";
import { admin, teamAdmin } from "../admin-client.ts";
import { FormDialog } from "../teams/parts.tsx";
import styles from "../teams/teams.module.css";
import { closePeopleDialog } from "./people-store.ts";
import { shownName, type Person } from "./person.ts";

/**
 * Shows what an account shares, with the form field `shares` ("keep" or "end"). `keeping` explains the effect of
 * "keep".
 */
export function AccountShares({ person, keeping }: { readonly person: Person; readonly keeping: string }): ReactNode {
  const { data: shares, isError } = useQuery({
    queryKey: ["account shares", person.userId],
    queryFn: async () => (await teamAdmin.getAccountShares({ userId: BigInt(person.userId) })).shares ?? null,
  });
  if (!shares) return <p className={form["muted"]}>{isError ? "What they share is unknown. It is kept." : "…"}</p>;
  const { entryCount, linkCount, grantees, granteeCount, soleTeamFolders } = shares;
  const names = grantees.map(nameOf);
  if (granteeCount > names.length) names.push(`${formatCount(granteeCount - names.length)} more`);
  const ways = [
    granteeCount > 0 && `with ${listWords(names)}`,
    linkCount > 0 && `by ${formatItems(linkCount, "link")}`,
  ];
  return (
    <>
      {entryCount === 0 ? (
        <p className={form["muted"]}>They share none of their files.</p>
      ) : (
        <fieldset className={form["group"]}>
          <legend>
            They share {formatItems(entryCount, "item")} {ways.filter(Boolean).join(" or ")}
          </legend>
          <label className={form["choice"]}>
            <input type="radio" name="shares" value="keep" defaultChecked />
            <span>
              Keep the shares and links. <span>{keeping}</span>
            </span>
          </label>
          <label className={form["choice"]}>
            <input type="radio" name="shares" value="end" />
            <span>
              End them all. <span>This cannot be undone.</span>
            </span>
          </label>
        </fieldset>
      )}
      {soleTeamFolders.length > 0 && (
        <p className={styles["warning"]}>
          Nobody else manages {listWords(soleTeamFolders.map(nameOf))}. Afterwards, appoint a manager under Team
          folders.
        </p>
      )}
    </>
  );
}

/** Disables an account, and optionally revokes its shares and links. */
export function DisableDialog({ person }: { readonly person: Person }): ReactNode {
  const name = shownName(person);
  const userId = BigInt(person.userId);
  const save = async (field: (name: string) => string) => {
    await admin.changeUser({ userId, isDisabled: true });
    if (field("shares") === "end") await teamAdmin.endAccountShares({ userId });
    return `${name} can't sign in any more`;
  };
  const text = "They are signed out everywhere. Their files, their groups and what is shared with them stay.";
  return (
    <FormDialog
      title={`Disable ${name}?`}
      text={text}
      verb="Disable"
      isDangerous
      save={save}
      onClose={closePeopleDialog}
    >
      <AccountShares person={person} keeping="Shares go on working; links pause until the account is enabled." />
    </FormDialog>
  );
}
