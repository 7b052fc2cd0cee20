// The positions of members by their measured round trips, for a fleet that has no place on the world map.

import { sum } from "../format";
import type { Member } from "../model";
import { extent, type Point, type Size } from "./layout";

/** Pairs without a measurement are kept apart only from this many members, so the work is linear in the fleet. */
const MAX_PIVOTS = 16;
/** A large fleet gets fewer rounds, because they block the page. */
const ROUNDS = { min: 8, max: 60, steps: 200_000 };
const MIN_MILLIS = 0.05;
const MARGIN = { side: 80, top: 40, bottom: 64 };
const CELL = { width: 140, height: 56 };

/** The round trips in milliseconds from each measured member to its neighbours. */
type Graph = Map<string, Map<string, number>>;

/** A measured round trip between two members. */
export type Sample = [from: string, to: string, millis: number];

/** Returns the round trips among the members. Those of a lost member count too, so that it keeps its place. */
export function samplesAmong(members: Member[]): Sample[] {
  const names = new Set(members.map((member) => member.name));
  return members.flatMap(({ name, source }) =>
    (source.status?.latency ?? [])
      .filter(({ to }) => to !== name && names.has(to))
      .map(({ to, p50Millis = 0 }): Sample => [name, to, Math.max(MIN_MILLIS, p50Millis)]),
  );
}

/**
 * Returns points whose distances approximate the square roots of the round trips. The root keeps the members of one
 * site apart beside a distant one. This is stress minimization by gradient descent (Zheng, Pawar and Goodman, 2018),
 * in a fixed order, so equal samples give an equal picture.
 */
export function embed(samples: Sample[]): Map<string, Point> {
  const graph: Graph = new Map();
  const link = (from: string, to: string, millis: number) => {
    const neighbours = graph.get(from) ?? new Map<string, number>();
    graph.set(from, neighbours.set(to, Math.min(millis, neighbours.get(to) ?? Infinity)));
  };
  for (const [from, to, millis] of samples) {
    link(from, to, millis);
    link(to, from, millis);
  }
  const names = [...graph.keys()].sort();
  const points = new Map(names.map((name, index) => [name, { x: Math.cos(index), y: Math.sin(index) }]));
  const springs = names.flatMap((from, index) => {
    const isPivot = index % Math.ceil(names.length / MAX_PIVOTS) === 0;
    const lengths = new Map([...(isPivot ? shortestPaths(graph, from) : []), ...graph.get(from)!]);
    lengths.delete(from);
    return [...lengths].map(([to, millis]) => ({ a: points.get(from)!, b: points.get(to)!, millis }));
  });
  const longest = springs.reduce((max, { millis }) => (millis < Infinity ? Math.max(max, millis) : max), 0);
  const rounds = Math.max(ROUNDS.min, Math.min(ROUNDS.max, Math.floor(ROUNDS.steps / springs.length)));
  for (let round = 0; round < rounds; round++) {
    const step = 4 * longest * (MIN_MILLIS / 40 / longest) ** (round / (rounds - 1));
    for (const { a, b, millis } of springs) {
      // Groups without any path between them lie farther apart than all others.
      const wanted = Math.min(millis, 4 * longest);
      const [dx, dy] = [b.x - a.x, b.y - a.y];
      const pull = (Math.min(1, step / wanted) * (1 - Math.sqrt(wanted / (dx * dx + dy * dy || 1)))) / 2;
      a.x += pull * dx;
      a.y += pull * dy;
      b.x -= pull * dx;
      b.y -= pull * dy;
    }
  }
  return levelled(points);
}

function shortestPaths(graph: Graph, origin: string) {
  const lengths = new Map([...graph.keys()].map((name) => [name, name === origin ? 0 : Infinity]));
  const queue = new Set([origin]);
  for (const from of queue) {
    queue.delete(from);
    for (const [to, millis] of graph.get(from)!) {
      const length = lengths.get(from)! + millis;
      if (length >= lengths.get(to)!) continue;
      lengths.set(to, length);
      queue.add(to);
    }
  }
  return lengths;
}

/** Turns the points so that their longest axis is horizontal, and the first lies towards the top left. */
function levelled(points: Map<string, Point>): Map<string, Point> {
  const mean = (value: (point: Point) => number) => sum([...points.values()].map(value)) / points.size;
  const [cx, cy] = [mean(({ x }) => x), mean(({ y }) => y)];
  const covariance = mean(({ x, y }) => (x - cx) * (y - cy));
  const elongation = mean(({ x, y }) => (x - cx) ** 2 - (y - cy) ** 2);
  const angle = Math.atan2(2 * covariance, elongation) / 2;
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  const turned = [...points].map(([name, { x, y }]) => ({
    name,
    x: (x - cx) * cos + (y - cy) * sin,
    y: (y - cy) * cos - (x - cx) * sin,
  }));
  return new Map(
    turned.map(({ name, x, y }) => [name, { x: turned[0]!.x > 0 ? -x : x, y: turned[0]!.y > 0 ? -y : y }]),
  );
}

/**
 * Returns the positions in pixels. Members without a measurement stand in a grid to the right of `divider`, which is
 * zero if nothing is measured.
 */
export function arrange(members: Member[], points: Map<string, Point>, size: Size) {
  const height = Math.max(1, size.height - MARGIN.top - MARGIN.bottom);
  const middle = MARGIN.top + height / 2;
  const unmeasured = members.map((member) => member.name).filter((name) => !points.has(name));
  const needed = CELL.width * Math.ceil(unmeasured.length / Math.ceil(height / CELL.height));
  const divider = points.size && size.width - Math.min(needed, size.width / 2);

  const [x, y] = [extent([...points.values()].map(({ x }) => x)), extent([...points.values()].map(({ y }) => y))];
  const scale = Math.min(Math.max(1, divider - 2 * MARGIN.side) / x.span, height / y.span);
  const positions = new Map<string, Point>();
  points.forEach((point, name) =>
    positions.set(name, { x: divider / 2 + scale * (point.x - x.middle), y: middle + scale * (point.y - y.middle) }),
  );

  const width = size.width - divider;
  const columns = Math.max(1, Math.min(unmeasured.length, Math.floor(width / CELL.width)));
  const rows = Math.ceil(unmeasured.length / columns);
  unmeasured.sort().forEach((name, index) =>
    positions.set(name, {
      x: divider + (width * ((index % columns) + 0.5)) / columns,
      y: middle + Math.min(CELL.height, height / rows) * (Math.floor(index / columns) - (rows - 1) / 2),
    }),
  );
  return { positions, divider };
}
