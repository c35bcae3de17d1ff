/** Returns "MT" for Mirte van Terpstra, or the first letter of the e-mail address if there is no name. */
export function initialsOf({ name, email }: { readonly name: string; readonly email: string }): string {
  const [first = email, ...others] = name.match(/[\p{L}\p{N}]\S*/gu) ?? [];
  return [first, others.at(-1) ?? ""].map((word) => Array.from(word)[0]?.toUpperCase() ?? "").join("");
}
