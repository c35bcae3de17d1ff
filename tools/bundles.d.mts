/** The programs that have a bundle. `folder` is the absolute path of the bundle's files. */
export const programs: readonly { readonly folder: string }[];
