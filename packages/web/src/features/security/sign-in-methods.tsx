import { LockKeyhole } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Button } from "../../ui/button.tsx";
import { AuthenticatorItem } from "./authenticator-item.tsx";
import { ChangePasswordDialog } from "./change-password-dialog.tsx";
import { Passkeys } from "./passkeys.tsx";
import { ProviderConnection } from "./provider-connection.tsx";
import { SecurityItem, SecuritySection } from "./security-list.tsx";

/** The account's sign-in methods, a row each. */
export function SignInMethods(): ReactNode {
  return (
    <SecuritySection title="Sign-in methods">
      <ul>
        <Passkeys />
        <PasswordItem />
        <AuthenticatorItem />
        <ProviderConnection />
      </ul>
    </SecuritySection>
  );
}

function PasswordItem(): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <SecurityItem
        icon={LockKeyhole}
        title="Password"
        detail="A new one signs out all other devices"
        action={
          <Button onClick={() => setOpen(true)} aria-label="Change the password">
            Change
          </Button>
        }
      />
      {isOpen && <ChangePasswordDialog onClose={() => setOpen(false)} />}
    </>
  );
}
