/** The longest time for which an administrator can have items kept in the trash, other than indefinitely. */
export const trashDaysMax = 3650;
