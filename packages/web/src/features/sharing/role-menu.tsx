import { Menu } from "@base-ui/react/menu";
import { roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { Check, ChevronDown } from "lucide-react";
import type { ReactNode } from "react";
import { capitalized } from "../../lib/format.ts";
import { formatRole } from "../../lib/profile-words.ts";
import overlay from "../../ui/overlay.module.css";
import styles from "./share-dialog.module.css";

const choices = [
  { role: roles.viewer, hint: "Open, download and copy the current version" },
  { role: roles.editor, hint: "Also add, change, delete and see version history" },
  { role: roles.manager, hint: "Also share with others" },
];

interface RoleMenuProps {
  /** Whose role it is, for screen readers. */
  readonly label: string;
  readonly role: number;
  /** Weaker roles can't be chosen. */
  readonly roleMin?: number;
  readonly onChange: (role: Role) => void;
  /** Additional menu items, shown below the roles. */
  readonly items?: readonly { readonly label: string; readonly isDangerous?: boolean; readonly onSelect: () => void }[];
}

/** A button that names a role, with the menu of all roles. */
export function RoleMenu({ label, role, roleMin = 0, onChange, items = [] }: RoleMenuProps): ReactNode {
  return (
    <Menu.Root>
      <Menu.Trigger className={styles["roleButton"] ?? ""} aria-label={`${label}: ${formatRole(role)}`}>
        {formatRole(role)}
        <ChevronDown size={14} aria-hidden />
      </Menu.Trigger>
      <Menu.Portal>
        <Menu.Positioner className={styles["roleMenu"] ?? ""} align="end" sideOffset={4} collisionPadding={8}>
          <Menu.Popup className={overlay["menu"] ?? ""}>
            <Menu.RadioGroup value={role} onValueChange={(chosen: Role) => chosen !== role && onChange(chosen)}>
              {choices.map((choice) => (
                <Menu.RadioItem
                  key={choice.role}
                  className={`${overlay["item"]} ${styles["roleItem"]}`}
                  value={choice.role}
                  disabled={choice.role < roleMin}
                  closeOnClick
                >
                  <span className={styles["words"]}>
                    {capitalized(formatRole(choice.role))}
                    <small>{choice.role < roleMin ? "Less than a folder above gives" : choice.hint}</small>
                  </span>
                  {choice.role === role && <Check size={16} aria-hidden />}
                </Menu.RadioItem>
              ))}
            </Menu.RadioGroup>
            {items.length > 0 && <Menu.Separator className={overlay["separator"] ?? ""} />}
            {items.map((item) => (
              <Menu.Item
                key={item.label}
                className={`${overlay["item"]} ${item.isDangerous === true ? overlay["dangerous"] : ""}`}
                onClick={item.onSelect}
              >
                <span className={overlay["itemLabel"]}>{item.label}</span>
              </Menu.Item>
            ))}
          </Menu.Popup>
        </Menu.Positioner>
      </Menu.Portal>
    </Menu.Root>
  );
}
