import type { ListGuestsResponse } from "@holdfast/proto/sharing/v1/guests";
import type { UseQueryResult } from "@tanstack/react-query";
import { create } from "zustand";
import { basePath } from "../../../lib/base-path.ts";
import { queryClient, useQuery } from "../../../lib/query.ts";
import { showFailure } from "../../../ui/failure-toast.ts";
import { admin, guestAdmin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import { peopleFromWire, type Person } from "./person.ts";

/** A link that the server shows only once. */
export interface IssuedLink {
  readonly link: string;
  readonly expiresAtMs: number;
  readonly email: string;
  readonly isInvitation: boolean;
  /** Whether the link was also sent by e-mail. */
  readonly isSent: boolean;
}

/** A dialog of the People page. */
export type PeopleDialog =
  /** `guest` is set if the invitation converts that guest into a full account. */
  | { readonly kind: "invite"; readonly guest?: Pick<Person, "email" | "name"> }
  | { readonly kind: "change" | "codes" | "groups" | "disable" | "remove"; readonly person: Person }
  | { readonly kind: "link"; readonly issued: IssuedLink };

/** The store that holds the open dialog of the People page. */
export const usePeopleDialog = create<{ readonly dialog: PeopleDialog | undefined }>(() => ({ dialog: undefined }));

const queryKey = ["admin", "people"];
const refreshMs = 30_000;

/** Polls the list of all accounts. */
export function usePeople(): UseQueryResult<readonly Person[]> {
  return useQuery({
    queryKey,
    queryFn: async () => peopleFromWire(await admin.listUsers({})),
    refetchInterval: refreshMs,
  });
}

/** Polls the list of guests. It is reloaded together with the list of accounts. */
export function useGuests(): UseQueryResult<ListGuestsResponse> {
  return useQuery({
    queryKey: [...queryKey, "guests"],
    queryFn: () => guestAdmin.listGuests({}),
    refetchInterval: refreshMs,
  });
}

export function reloadPeople(): Promise<void> {
  return queryClient.invalidateQueries({ queryKey });
}

export function openPeopleDialog(dialog: PeopleDialog): void {
  usePeopleDialog.setState({ dialog });
}

export function closePeopleDialog(): void {
  usePeopleDialog.setState({ dialog: undefined });
}

/**
 * Performs a change, and reports its success or failure in a toast. If the change succeeds, the accounts are reloaded.
 */
export async function carryOut({ work, done }: { work: () => Promise<unknown>; done: string }): Promise<void> {
  try {
    await work();
    showAdminToast(done);
    await reloadPeople();
  } catch (thrown) {
    showFailure(thrown);
  }
}

/** Returns the base URL of the web app, from which the server builds links. */
function pageUrl(): string {
  return `${location.origin}${basePath}`;
}

/** Creates or renews an invitation, and shows its link. Throws if the request fails. */
export async function invite(
  invitation: Pick<Person, "email" | "name" | "isAdmin" | "quotaBytes">,
  convertsGuest = false,
): Promise<void> {
  const { email, name, isAdmin } = invitation;
  const quotaBytes = BigInt(invitation.quotaBytes);
  const issued = await admin.inviteUser({ email, name, isAdmin, quotaBytes, convertsGuest, pageUrl: pageUrl() });
  showLink({ ...issued, email, isInvitation: true });
  await reloadPeople();
}

/** Creates a password reset link and shows it. Throws if the request fails. */
export async function issuePasswordLink({ userId, email }: Pick<Person, "userId" | "email">): Promise<void> {
  const issued = await admin.createPasswordLink({ userId: BigInt(userId), pageUrl: pageUrl() });
  showLink({ ...issued, email, isInvitation: false, isSent: false });
}

function showLink(issued: Omit<IssuedLink, "expiresAtMs"> & { readonly expiresAtMs: bigint }): void {
  const { link, email, isInvitation, isSent } = issued;
  openPeopleDialog({
    kind: "link",
    issued: { link, email, isInvitation, isSent, expiresAtMs: Number(issued.expiresAtMs) },
  });
}
