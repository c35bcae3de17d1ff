import { useNavigate, useSearch } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { Switch } from "../../../ui/switch.tsx";
import { ranges, type Range } from "./history.ts";

const offeredRanges = ["5min", "1h", "6h", "24h"] as const satisfies readonly Range[];

/** Returns the time range of the page's charts, which is stored in the URL. */
export function useRange(): Range {
  const asked = useSearch({ strict: false, select: (search) => search.range });
  return offeredRanges.find((each) => each === asked) ?? "5min";
}

/** Chooses the time range of the page's charts. */
export function RangeSwitch(): ReactNode {
  const navigate = useNavigate();
  const choose = (range: Range) =>
    void navigate({ to: ".", search: (search) => ({ ...search, range }), replace: true, resetScroll: false });
  const options = offeredRanges.map((value) => ({ value, label: ranges[value].label }));
  return <Switch<Range> label="Time range" value={useRange()} options={options} onChange={choose} />;
}
