import { Menu } from "@base-ui/react/menu";
import { ChevronRight, Ellipsis } from "lucide-react";
import { useRef, type ReactNode } from "react";
import { t } from "../lib/i18n.ts";
import { fields } from "./hooks/use-window-event.ts";
import { closeMenu, useOverlays, type MenuItem, type OpenMenu } from "./overlay-store.ts";
import styles from "./overlay.module.css";

const obstacleId = "menu-obstacle";

/** Renders the open menu. Only one menu can be open at a time. */
export function MenuHost(): ReactNode {
  const open = useOverlays((state) => state.menu);
  // A closing menu stays rendered, so that it can restore the keyboard focus.
  const last = useRef<OpenMenu | undefined>(undefined);
  if (open !== undefined) last.current = open;
  const menu = last.current;
  if (menu === undefined) return null;
  const returnTo = menu.returnTo ?? (menu.anchor instanceof HTMLElement ? menu.anchor : undefined);
  const obstacle = menu.items.find((item) => item.obstacle !== undefined)?.obstacle;
  return (
    <Menu.Root open={open !== undefined} onOpenChange={(isOpen) => !isOpen && closeMenu()}>
      <Menu.Portal>
        <Menu.Positioner
          className={styles.positioner ?? ""}
          anchor={anchorOf(menu)}
          align={menu.align ?? "start"}
          // A menu that fits neither below nor above its anchor opens beside it, instead of scrolling.
          collisionAvoidance={{ fallbackAxisSide: "end" }}
          sideOffset={4}
          collisionPadding={8}
        >
          <Menu.Popup
            className={styles.menu ?? ""}
            aria-label={menu.label}
            lang={returnTo?.closest<HTMLElement>("[lang]")?.lang}
            finalFocus={() => (isDialogOpen(returnTo) || isFocusTaken() ? false : (returnTo ?? true))}
          >
            {menu.heading !== undefined && (
              <p className={styles.menuHeading} aria-hidden>
                {menu.heading.title}
                <small>{menu.heading.detail}</small>
              </p>
            )}
            <Items items={menu.items} />
            {obstacle !== undefined && (
              <p id={obstacleId} className={styles.obstacle} aria-hidden>
                {obstacle}
              </p>
            )}
          </Menu.Popup>
        </Menu.Positioner>
      </Menu.Portal>
    </Menu.Root>
  );
}

/** A menu with at most this many items needs no submenu. */
const flatItemsMax = 8;

function Items({ items }: Pick<OpenMenu, "items">): ReactNode {
  const rare = items.length > flatItemsMax ? items.filter(({ isRare }) => isRare) : [];
  return items.map((item) => {
    if (item === rare.at(-1)) return <Submenu key={item.label} items={rare} />;
    return !rare.includes(item) && <Item key={item.label} item={item} />;
  });
}

function Submenu({ items }: Pick<OpenMenu, "items">): ReactNode {
  return (
    <Menu.SubmenuRoot>
      <Menu.SubmenuTrigger className={styles.item ?? ""}>
        <Ellipsis size={16} />
        <span className={styles.itemLabel}>{t("More")}</span>
        <ChevronRight size={16} />
      </Menu.SubmenuTrigger>
      <Menu.Portal>
        <Menu.Positioner className={styles.positioner ?? ""} sideOffset={4} alignOffset={-5} collisionPadding={8}>
          {/* After a choice, the outer menu decides where the focus goes. */}
          <Menu.Popup className={styles.menu ?? ""} finalFocus={() => useOverlays.getState().menu !== undefined}>
            {items.map((item) => (
              <Item key={item.label} item={item} />
            ))}
          </Menu.Popup>
        </Menu.Positioner>
      </Menu.Portal>
    </Menu.SubmenuRoot>
  );
}

function Item({ item }: { readonly item: MenuItem }): ReactNode {
  return (
    <>
      {item.startsGroup === true && <Menu.Separator className={styles.separator ?? ""} />}
      <Menu.Item
        className={`${styles.item} ${item.isDangerous === true ? styles.dangerous : ""}`}
        disabled={item.obstacle !== undefined}
        aria-describedby={item.obstacle && obstacleId}
        onClick={() => item.onSelect()}
      >
        {item.icon !== undefined && <item.icon size={16} />}
        <span className={styles.itemLabel}>{item.label}</span>
        {item.shortcut !== undefined && <span className={styles.shortcut}>{item.shortcut}</span>}
      </Menu.Item>
    </>
  );
}

/**
 * Returns whether the user has opened a dialog from the menu. If so, the closing menu must leave the focus in that
 * dialog.
 */
function isDialogOpen(returnTo: HTMLElement | undefined): boolean {
  const dialogs = Array.from(document.querySelectorAll("[role=dialog]"));
  return useOverlays.getState().dialog !== undefined || dialogs.some((dialog) => !dialog.contains(returnTo ?? null));
}

/**
 * Returns whether a field or a side panel has taken the focus while the menu was closing. The focus must stay there,
 * because the rename field, for example, closes when it loses the focus.
 */
function isFocusTaken(): boolean {
  return document.querySelector(`:is(${fields}, aside):focus-within`) !== null;
}

function anchorOf(menu: OpenMenu): Element | { getBoundingClientRect(): DOMRect } {
  const { anchor } = menu;
  return anchor instanceof Element ? anchor : { getBoundingClientRect: () => new DOMRect(anchor.x, anchor.y, 0, 0) };
}
