import type { UseNavigateResult } from "@tanstack/react-router";
import { LogOut, MonitorSmartphone, ShieldCheck, UserRound } from "lucide-react";
import { signOut } from "../features/auth/session.ts";
import { clearClipboard } from "../features/files/clipboard.ts";
import { resetDrive } from "../features/files/drive-store.ts";
import { explainFailure } from "../lib/failure.ts";
import { openMenu, type OpenMenu } from "../ui/overlay-store.ts";
import { showToast } from "../ui/toast-store.ts";

/** Opens the menu of the account's button. `menu.items` are the top bar's own, which go before "Sign out". */
export function openAccountMenu(menu: OpenMenu, navigate: UseNavigateResult<string>): void {
  const leave = async () => {
    await signOut();
    resetDrive();
    clearClipboard();
    await navigate({ to: "/signin" });
  };
  const onSignOut = () =>
    void leave().catch((thrown: unknown) =>
      showToast(`Could not sign out. ${explainFailure(thrown).title}`, { isError: true }),
    );
  openMenu({
    ...menu,
    items: [
      { label: "Profile", icon: UserRound, startsGroup: true, onSelect: () => void navigate({ to: "/profile" }) },
      { label: "Security", icon: ShieldCheck, onSelect: () => void navigate({ to: "/security" }) },
      { label: "Connect a device", icon: MonitorSmartphone, onSelect: () => void navigate({ to: "/connect" }) },
      ...menu.items,
      { label: "Sign out", icon: LogOut, startsGroup: true, onSelect: onSignOut },
    ],
  });
}
