/**
 * The request header in which the `holdfast` command states the newest feature level of its build and its platform, as
 * in "12 linux".
 */
export const clientHeader = "Holdfast-Client";
