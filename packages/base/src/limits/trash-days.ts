/** The longest trash retention period that an administrator can set, apart from keeping items indefinitely. */
export const trashDaysMax = 3650;
