/** The response header in which a gateway lists the URLs of the cluster's gateways, separated by spaces. */
export const gatewaysHeader = "Holdfast-Gateways";
