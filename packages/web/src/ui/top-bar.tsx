import { CircleHelp, Menu as MenuIcon, Monitor, Moon, Sun, WifiOff } from "lucide-react";
import { useEffect, useState, type MouseEvent, type ReactNode } from "react";
import { initialsOf } from "../lib/initials.ts";
import { after } from "../lib/time.ts";
import { IconButton } from "./button.tsx";
import { setDrawerOpen, useChrome } from "./chrome-store.ts";
import { openDialog, openMenu, type MenuItem, type OpenMenu } from "./overlay-store.ts";
import styles from "./top-bar.module.css";
import { setTheme, useTheme } from "./theme.ts";
import { useIsNarrow, useMedia } from "./use-media.ts";

/** A shorter interruption of the connection is not shown. */
const lostAfterMs = 1500;

/** These items have their own button. On a phone they are in the account menu, to leave room for the search field. */
const themeItems: readonly MenuItem[] = [
  { label: "System theme", icon: Monitor, onSelect: () => setTheme("system") },
  { label: "Light theme", icon: Sun, onSelect: () => setTheme("light") },
  { label: "Dark theme", icon: Moon, onSelect: () => setTheme("dark") },
];

interface TopBarProps {
  readonly children: ReactNode;
  readonly bell: ReactNode;
  /** Completes the menu of the account's button, and opens it. */
  readonly onAccountMenu: (menu: OpenMenu) => void;
}

/** The header of every signed-in page. `children` is the search field. */
export function TopBar({ children, bell, onAccountMenu }: TopBarProps): ReactNode {
  const isDrawerOpen = useChrome((chrome) => chrome.isDrawerOpen);
  return (
    <header className={styles["header"]}>
      <IconButton
        label="Open the menu"
        className={styles["menu"] ?? ""}
        aria-expanded={isDrawerOpen}
        onClick={() => setDrawerOpen(true)}
      >
        <MenuIcon size={20} />
      </IconButton>
      {children}
      <ConnectionNote />
      <IconButton
        label="Keyboard shortcuts"
        className={styles["wideOnly"] ?? ""}
        onClick={() => openDialog({ kind: "shortcuts" })}
      >
        <CircleHelp size={18} />
      </IconButton>
      <ThemeButton className={styles["wideOnly"] ?? ""} />
      <div className={styles["bell"]}>{bell}</div>
      <AccountButton onAccountMenu={onAccountMenu} />
    </header>
  );
}

function ConnectionNote(): ReactNode {
  const isLost = useChrome((chrome) => chrome.connection === "lost");
  const [isShown, setShown] = useState(false);
  useEffect(() => {
    if (!isLost) return setShown(false);
    return after(lostAfterMs, () => setShown(true));
  }, [isLost]);
  return (
    <div role="status">
      {isShown && (
        <span
          className={styles["lost"]}
          data-tip="Your files are safe. What you see may be out of date until the connection is back."
        >
          <WifiOff size={14} aria-hidden />
          Reconnecting…
        </span>
      )}
    </div>
  );
}

/** Shows whether the theme is light or dark, and opens the theme menu. */
export function ThemeButton({ className = "" }: { readonly className?: string }): ReactNode {
  const theme = useTheme((state) => state.theme);
  const isSystemDark = useMedia("(prefers-color-scheme: dark)");
  const Icon = theme === "dark" || (theme === "system" && isSystemDark) ? Moon : Sun;
  const choose = (event: MouseEvent<HTMLButtonElement>) =>
    openMenu({ label: "Theme", anchor: event.currentTarget, align: "end", items: themeItems });
  return (
    <IconButton label="Theme" className={className} aria-haspopup="menu" onClick={choose}>
      <Icon size={18} />
    </IconButton>
  );
}

function AccountButton({ onAccountMenu }: Pick<TopBarProps, "onAccountMenu">): ReactNode {
  const isNarrow = useIsNarrow();
  const email = useChrome((chrome) => chrome.email);
  const name = useChrome((chrome) => chrome.name);
  const label = `Account ${name === "" ? email : `${name}, ${email}`}`;
  const open = (event: MouseEvent<HTMLButtonElement>) =>
    onAccountMenu({
      label,
      heading: name === "" ? { title: email } : { title: name, detail: email },
      anchor: event.currentTarget,
      align: "end",
      items: isNarrow ? themeItems.map((item, position) => ({ ...item, startsGroup: position === 0 })) : [],
    });
  return (
    <button
      type="button"
      className={styles["avatar"]}
      aria-label={label}
      aria-haspopup="menu"
      data-tip={name || email}
      data-initials={initialsOf({ name, email })}
      onClick={open}
    />
  );
}
