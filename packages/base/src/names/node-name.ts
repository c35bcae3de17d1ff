/** Matches the valid names of nodes, machines and gateways. */
export const nodeNamePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

/** Describes `nodeNamePattern`. It completes a sentence whose subject is the name. */
export const nodeNameRule =
  "must have 1 to 63 letters, digits, dots, dashes or underscores, and begin with a letter or a digit";
