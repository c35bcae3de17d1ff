import type { ReactNode } from "react";

interface KelpProps {
  readonly widthPx: number;
  readonly heightPx: number;
  /** Distance between plants. */
  readonly everyPx: number;
  /** The height of the tallest plants, as a fraction of the total height. */
  readonly reach: number;
  /** Different seeds give different drawings. */
  readonly seed: number;
  readonly colour: string;
}

/** Draws a kelp forest. The project is named after the holdfast, the root-like structure that anchors kelp. */
export function Kelp({ widthPx, heightPx, everyPx, reach, seed, colour }: KelpProps): ReactNode {
  const count = Math.ceil(widthPx / everyPx);
  const stalks = Array.from({ length: count }, (_, index) => {
    const chance = (draw: number) => noise(seed * 31 + index * 7.3 + draw * 1.7);
    return stalk({
      x: (index + 0.2 + 0.6 * chance(1)) * everyPx,
      bottom: heightPx,
      length: heightPx * reach * (0.55 + 0.45 * chance(2)),
      lean: (chance(3) - 0.5) * everyPx * 0.5,
      leaf: Math.min(heightPx / 7, everyPx * 0.42) * (0.8 + 0.4 * chance(4)),
    });
  });
  return (
    <g>
      <path
        d={stalks.map(({ stem }) => stem).join("")}
        fill="none"
        stroke={colour}
        strokeWidth={Math.max(1.6, heightPx / 260)}
        strokeLinecap="round"
      />
      <path d={stalks.map(({ leaves }) => leaves).join("")} fill={colour} />
    </g>
  );
}

/** Maps a value to a pseudo-random number in [0, 1), so that the drawing is the same on every render. */
function noise(value: number): number {
  const spread = Math.sin(value * 12.9898) * 43_758.5453;
  return spread - Math.floor(spread);
}

interface Stalk {
  readonly x: number;
  readonly bottom: number;
  readonly length: number;
  /** The horizontal offset of the tip. */
  readonly lean: number;
  /** The length of the lowest leaf. */
  readonly leaf: number;
}

/** Returns the SVG paths of a wavy stem and of its leaves, which alternate sides and get smaller towards the tip. */
function stalk({ x, bottom, length, lean, leaf }: Stalk): { readonly stem: string; readonly leaves: string } {
  const at = (share: number) => ({
    x: x + lean * share + Math.sin(share * 5 + x) * leaf * 0.3,
    y: bottom - length * share,
  });
  const steps = Math.max(5, Math.round(length / (leaf * 0.85)));
  const points = Array.from({ length: steps + 1 }, (_, step) => at(step / steps));
  const stem = points.map((point, step) => `${step === 0 ? "M" : "L"}${round(point.x)} ${round(point.y)}`).join("");
  const leaves = points.slice(1).map((point, step) => {
    const isTip = step === steps - 1;
    const size = leaf * (1 - 0.35 * (step / steps));
    const angle = isTip ? -Math.PI / 2 : step % 2 === 0 ? -0.72 : Math.PI + 0.72;
    return blade(point.x, point.y, { size: isTip ? size * 0.7 : size, angle });
  });
  return { stem, leaves: leaves.join("") };
}

/** Draws a leaf from two arcs. */
function blade(x: number, y: number, leaf: { readonly size: number; readonly angle: number }): string {
  const tip = { x: x + Math.cos(leaf.angle) * leaf.size, y: y + Math.sin(leaf.angle) * leaf.size };
  const side = (turn: number) => {
    const angle = leaf.angle + turn;
    return `${round(x + Math.cos(angle) * leaf.size * 0.62)} ${round(y + Math.sin(angle) * leaf.size * 0.62)}`;
  };
  return `M${round(x)} ${round(y)}Q${side(0.5)} ${round(tip.x)} ${round(tip.y)}Q${side(-0.5)} ${round(x)} ${round(y)}`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
