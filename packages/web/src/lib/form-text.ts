import type { FormEvent } from "react";

/** Returns an `onSubmit` handler that passes the form's fields to `submit` instead of loading another page. */
export function submitHandler(submit: (form: FormData) => void): (event: FormEvent<HTMLFormElement>) => void {
  return (event) => {
    event.preventDefault();
    submit(new FormData(event.currentTarget));
  };
}

/** Returns the text of a form field, which is empty if the form has no such field. */
export function formText(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === "string" ? value : "";
}

/**
 * The attributes of a field for an e-mail address. The input type for e-mail is not used, because browsers then refuse
 * or rewrite international addresses.
 */
export const emailInput = {
  inputMode: "email",
  autoCapitalize: "none",
  autoCorrect: "off",
  spellCheck: false,
} as const;
