import { useNavigate, useSearch } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Switch } from "../../../ui/switch.tsx";
import { useAdmin } from "../use-admin.ts";
import { ranges, type Range } from "./history.ts";
import { rangeOfRepair } from "./live.ts";

const offeredRanges = ["5min", "1h", "6h", "24h"] as const satisfies readonly Range[];

function useChoice(): Range | "auto" {
  const asked = useSearch({ strict: false, select: (search) => search.range });
  return offeredRanges.find((each) => each === asked) ?? "auto";
}

/** Returns the charts' time range. Unless the URL names one, it is at least `shortest` and fits the repair. */
export function useRange(shortest: Range = "5min"): Range {
  const { cluster } = useAdmin();
  const choice = useChoice();
  return choice === "auto" ? rangeOfRepair(cluster, shortest) : choice;
}

/** Chooses the time range of the page's charts. */
export function RangeSwitch(): ReactNode {
  const navigate = useNavigate();
  const choose = (range: Range | "auto") =>
    void navigate({ to: ".", search: (search) => ({ ...search, range }), replace: true, resetScroll: false });
  const options = [
    { value: "auto" as const, label: "Auto" },
    ...offeredRanges.map((value) => ({ value, label: ranges[value].label })),
  ];
  return <Switch<Range | "auto"> label="Time range" value={useChoice()} options={options} onChange={choose} />;
}
