import { errorMessageOf, isHoldfastError, membersAtOnceMax, normaliseGranteeName } from "@holdfast/base";
import type { ListGuestsResponse } from "@holdfast/proto/sharing/v1/guests";
import type { UseQueryResult } from "@tanstack/react-query";
import { create } from "zustand";
import { basePath } from "../../../lib/base-path.ts";
import { queryClient, useQuery } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { showFailure } from "../../../ui/failure-toast.ts";
import { admin, guestAdmin, teamAdmin } from "../admin-client.ts";
import { showAdminToast } from "../admin-toast.ts";
import type { Invitee } from "./address-list.ts";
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
  | { readonly kind: "link"; readonly issued: IssuedLink }
  | { readonly kind: "invited"; readonly links: readonly IssuedLink[]; readonly failures: readonly string[] };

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

/** An open invitation keeps its role and quota unless they are given. */
interface InvitationOptions extends Partial<Pick<Person, "isAdmin" | "quotaBytes">> {
  /** The name of a group for the people, which is created if it does not exist. */
  readonly groupName?: string;
  readonly convertsGuest?: boolean;
}

/**
 * Creates or renews invitations, and shows their links together with anything that failed. Throws instead if the only
 * address is refused, or if the first request fails for a reason other than its address.
 */
export async function invite(people: readonly Invitee[], options: InvitationOptions): Promise<void> {
  const { isAdmin = false, quotaBytes = 0, groupName = "", convertsGuest = false } = options;
  const common = { isAdmin, quotaBytes: BigInt(quotaBytes), convertsGuest, pageUrl: pageUrl() };
  const links: (IssuedLink & { readonly userId: bigint })[] = [];
  const failures: string[] = [];
  for (const [position, { email, name }] of people.entries()) {
    try {
      const issued = await admin.inviteUser({ email, name, ...common });
      links.push({ ...issued, email, isInvitation: true, expiresAtMs: Number(issued.expiresAtMs) });
    } catch (thrown) {
      const isAboutAddress = isHoldfastError(thrown, "nameTaken", "invalidArgument");
      if (people.length === 1 || (position === 0 && !isAboutAddress)) throw thrown;
      const skipped = isAboutAddress ? [email] : people.slice(position).map((person) => person.email);
      failures.push(`Could not invite ${skipped.join(", ")}. ${errorMessageOf(thrown)}`);
      if (!isAboutAddress) break;
    }
  }
  // The links are shown only once, so a failure here must not hide them.
  if (groupName !== "" && links.length > 0)
    await addMembers(
      groupName,
      links.map(({ userId }) => userId),
    ).catch((thrown: unknown) => failures.push(`Could not add the people to ${groupName}. ${errorMessageOf(thrown)}`));
  const [only] = people.length === 1 && failures.length === 0 ? links : [];
  openPeopleDialog(only === undefined ? { kind: "invited", links, failures } : { kind: "link", issued: only });
  await reloadPeople();
}

async function findOrCreateGroup(name: string): Promise<bigint> {
  const { groups } = await teamAdmin.listGroups({});
  const found = groups.find((group) => group.name.toLowerCase() === normaliseGranteeName(name).toLowerCase());
  return (found ?? (await teamAdmin.createGroup({ requestId: randomHex(), name }))).groupId;
}

async function addMembers(groupName: string, userIds: readonly bigint[]): Promise<void> {
  const groupId = await findOrCreateGroup(groupName);
  for (let start = 0; start < userIds.length; start += membersAtOnceMax)
    await teamAdmin.changeGroupMembers({ groupId, addedIds: userIds.slice(start, start + membersAtOnceMax) });
}

/** Creates a password reset link and shows it. Throws if the request fails. */
export async function issuePasswordLink({ userId, email }: Pick<Person, "userId" | "email">): Promise<void> {
  const { link, expiresAtMs } = await admin.createPasswordLink({ userId: BigInt(userId), pageUrl: pageUrl() });
  openPeopleDialog({
    kind: "link",
    issued: { link, email, isInvitation: false, isSent: false, expiresAtMs: Number(expiresAtMs) },
  });
}
