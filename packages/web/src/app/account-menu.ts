import type { UseNavigateResult } from "@tanstack/react-router";
import { BookOpen, LogOut, MonitorSmartphone, ShieldCheck, UserRound } from "lucide-react";
import { forgetSession, isGuest, isSignOutPending } from "../features/auth/session.ts";
import { hasUnsentFiles, signOut } from "../features/auth/sign-out.ts";
import { clearClipboard } from "../features/files/clipboard.ts";
import { resetDrive } from "../features/files/drive-store.ts";
import { explainFailure, failureText } from "../lib/failure.ts";
import { t } from "../lib/i18n.ts";
import { openDocumentation } from "../ui/help-link.tsx";
import { openDialog, openMenu, type OpenMenu } from "../ui/overlay-store.ts";
import { showToast } from "../ui/toast-store.ts";

/** Opens the account menu. The top bar's own items (`menu.items`) are inserted before "Sign out". */
export function openAccountMenu(menu: OpenMenu, navigate: UseNavigateResult<string>): void {
  const leave = async () => {
    const to = isGuest() ? "/guest" : "/signin";
    await signOut().catch((thrown: unknown) => {
      if (!isSignOutPending()) throw thrown;
      forgetSession();
    });
    resetDrive();
    clearClipboard();
    await navigate({ to });
  };
  const onConfirm = () =>
    void leave().catch((thrown: unknown) =>
      showToast(t("You could not be signed out"), { detail: failureText(explainFailure(thrown)), isError: true }),
    );
  const onSignOut = () =>
    hasUnsentFiles()
      ? openDialog({
          kind: "confirm",
          title: t("Some files have not been uploaded yet"),
          text: t("If you sign out, these uploads are cancelled, and you will have to choose the files again."),
          verb: t("Sign out"),
          onConfirm,
        })
      : onConfirm();
  const deviceItems = [
    { label: t("Security"), icon: ShieldCheck, onSelect: () => void navigate({ to: "/security" }) },
    { label: t("Connect a device"), icon: MonitorSmartphone, onSelect: () => void navigate({ to: "/connect" }) },
  ];
  openMenu({
    ...menu,
    items: [
      { label: t("Profile"), icon: UserRound, startsGroup: true, onSelect: () => void navigate({ to: "/profile" }) },
      ...(isGuest() ? [] : deviceItems),
      { label: t("Documentation"), icon: BookOpen, onSelect: openDocumentation },
      ...menu.items,
      { label: t("Sign out"), icon: LogOut, startsGroup: true, onSelect: onSignOut },
    ],
  });
}
