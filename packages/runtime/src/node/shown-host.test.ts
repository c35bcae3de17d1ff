import type { NetworkInterfaceInfo } from "node:os";
import { expect, test } from "vitest";
import { shownHost } from "./shown-host.ts";

const ipv4 = (address: string, internal: boolean): NetworkInterfaceInfo => ({
  address,
  internal,
  family: "IPv4",
  netmask: "255.255.255.0",
  mac: "00:00:00:00:00:00",
  cidr: null,
});
const ipv6 = (address: string): NetworkInterfaceInfo => ({ ...ipv4(address, false), family: "IPv6", scopeid: 0 });
const loopback = { lo: [ipv4("127.0.0.1", true)] };
const office = { ...loopback, eth0: [ipv4("192.168.1.10", false)] };

test.each([
  ["127.0.0.1", office, "127.0.0.1"],
  ["::1", office, "[::1]"],
  ["0.0.0.0", office, "192.168.1.10"],
  ["::", office, "192.168.1.10"],
  ["0.0.0.0", loopback, "127.0.0.1"],
  ["0.0.0.0", { usb0: [ipv4("169.254.3.1", false)], ...office }, "192.168.1.10"],
  ["::", { ...loopback, eth0: [ipv6("fe80::1"), ipv6("2001:db8::1")] }, "[2001:db8::1]"],
  ["0.0.0.0", { ...loopback, eth0: [ipv6("2001:db8::1")] }, "127.0.0.1"],
])("a link to %s", (host, interfaces, shown) => {
  expect(shownHost(host, interfaces)).toBe(shown);
});
