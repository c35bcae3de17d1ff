import type { GetAuthenticatorResponse, ListPasskeysResponse } from "@holdfast/proto/drive/v1/drive";
import type { UseQueryResult } from "@tanstack/react-query";
import { isPasskeyCancelled } from "../../lib/passkeys.ts";
import { queryClient, useQuery } from "../../lib/query.ts";
import { security } from "../../lib/security-client.ts";
import { showFailure } from "../../ui/failure-toast.ts";
import { showToast } from "../../ui/toast-store.ts";

/** Loads a part of the security page. */
export function useSecurityQuery<Data>(name: string, load: () => Promise<Data>): UseQueryResult<Data> {
  return useQuery({ queryKey: ["security", name], queryFn: load });
}

export function usePasskeys(): UseQueryResult<ListPasskeysResponse> {
  return useSecurityQuery("passkeys", () => security.listPasskeys({}));
}

export function useAuthenticator(): UseQueryResult<GetAuthenticatorResponse> {
  return useSecurityQuery("authenticator", () => security.getAuthenticator({}));
}

/** Loads all parts again: one change can show in several, such as the sessions and the recent activity. */
export function reloadSecurity(): void {
  void queryClient.invalidateQueries({ queryKey: ["security"] });
}

/** Waits for a change of the account and tells how it went. */
export function followChange(change: Promise<unknown>, message: string): void {
  change.then(
    () => {
      showToast(message);
      reloadSecurity();
    },
    (thrown: unknown) => isPasskeyCancelled(thrown) || showFailure(thrown),
  );
}
