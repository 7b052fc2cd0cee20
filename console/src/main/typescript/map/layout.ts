// The geometry of the map, in pixels: the projection, the markers and their labels.

import { geoNaturalEarth1, type GeoProjection } from "d3-geo";
import { type Member, URGENCY } from "../model";
import type { Coordinates } from "./regions";

export interface Point {
  x: number;
  y: number;
}

/** One member, or several that are too close to tell apart. The first has the worst health. */
export interface Marker extends Point {
  members: Member[];
}

export interface Size {
  width: number;
  height: number;
}

export const MARKER_RADIUS = 9;
export const GROUP_RADIUS = 13;
const MARGIN = 70;
const MAX_SCALE = 900;
const CHARACTER_WIDTH = 6.8;
const LABEL_HEIGHT = 16;
const WORLD: Coordinates[] = [
  [-125, 55],
  [150, -40],
];

/** Returns the projection that shows all the places, no closer than the atlas's detail allows. */
export function fitProjection(places: Coordinates[], { width, height }: Size): GeoProjection {
  const projection = geoNaturalEarth1().scale(1).translate([0, 0]);
  const points = (places.length ? places : WORLD).map((place) => projection(place)!);
  const [x, y] = [extent(points.map(([x]) => x)), extent(points.map(([, y]) => y))];
  const scale = Math.min(MAX_SCALE, Math.max(1, width - 2 * MARGIN) / x.span, Math.max(1, height - MARGIN) / y.span);
  return projection.scale(scale).translate([width / 2 - scale * x.middle, height / 2 - scale * y.middle]);
}

export function extent(values: number[]) {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  return { middle: (low + high) / 2, span: high - low };
}

/** Returns the positions of the members that have coordinates. */
export function project(members: Member[], projection: GeoProjection): Map<string, Point> {
  return new Map(
    members.flatMap(({ name, coordinates }) => {
      const point = coordinates && projection(coordinates);
      return point ? [[name, { x: point[0], y: point[1] }]] : [];
    }),
  );
}

/** Merges members that would overlap, so that the number of markers depends on the map's size and not the fleet's. */
export function groupMarkers(members: Member[], positions: Map<string, Point>): Marker[] {
  const minDistance = 2 * (members.length > 20 ? GROUP_RADIUS + 2 : MARKER_RADIUS);
  const markers: Marker[] = [];
  for (const member of members) {
    if (!positions.has(member.name)) continue;
    const { x, y } = positions.get(member.name)!;
    const near = markers.find((marker) => Math.hypot(marker.x - x, marker.y - y) < minDistance);
    if (near) near.members.push(member);
    else markers.push({ x, y, members: [member] });
  }
  for (const marker of markers) marker.members.sort((a, b) => URGENCY[a.health.tone] - URGENCY[b.health.tone]);
  return markers;
}

/** Returns the straight line between two points, and its middle. */
export function line(from: Point, to: Point) {
  return { path: `M${from.x},${from.y}L${to.x},${to.y}`, middle: { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 } };
}

/** Returns a curve between two points that bends upwards, and its middle. */
function curve(from: Point, to: Point): { path: string; middle: Point } {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const bend = 0.16 * Math.sign(dx);
  const at = (share: number) => ({ x: from.x + dx / 2 + share * bend * dy, y: from.y + dy / 2 - share * bend * dx });
  return { path: `M${from.x},${from.y}Q${at(1).x},${at(1).y} ${to.x},${to.y}`, middle: at(0.5) };
}

/** Returns the curve between two markers, or two curves to the map's edges if the shorter way crosses the date line. */
export function route(a: Marker, b: Marker, { width }: Size) {
  const [west, east] = a.x < b.x ? [a, b] : [b, a];
  const longitude = (marker: Marker) => marker.members[0]!.coordinates![0];
  if (longitude(east) - longitude(west) <= 180) return [curve(west, east)];
  const y = (west.y + east.y) / 2;
  return [curve({ x: 0, y }, west), curve(east, { x: width, y })];
}

/** The space on the map that is not yet taken by a marker or a label. */
export class LabelSpace {
  private readonly taken: (Point & Size)[];

  constructor(
    markers: Marker[],
    private readonly size: Size,
  ) {
    this.taken = markers.map(({ x, y }) => ({ x, y, width: 2 * GROUP_RADIUS, height: 2 * MARKER_RADIUS }));
  }

  /** Reserves the first free place next to a marker, and returns its centre. */
  beside({ x, y }: Point, text: string): Point | undefined {
    const dx = GROUP_RADIUS + 2 + (text.length * CHARACTER_WIDTH) / 2;
    const dy = MARKER_RADIUS + 3 + LABEL_HEIGHT / 2;
    return this.reserve(text, [
      { x, y: y + dy },
      { x: x + dx, y },
      { x: x - dx, y },
      { x, y: y - dy },
    ]);
  }

  /** Reserves a place on a point or just above it, and returns its centre. */
  over({ x, y }: Point, text: string): Point | undefined {
    return this.reserve(text, [
      { x, y },
      { x, y: y - 1.3 * LABEL_HEIGHT },
    ]);
  }

  private reserve(text: string, centres: Point[]): Point | undefined {
    const width = text.length * CHARACTER_WIDTH;
    const isFree = ({ x, y }: Point) =>
      x > width / 2 &&
      x < this.size.width - width / 2 &&
      this.taken.every(
        (box) => 2 * Math.abs(box.x - x) >= box.width + width || 2 * Math.abs(box.y - y) >= box.height + LABEL_HEIGHT,
      );
    const centre = centres.find(isFree);
    if (centre) this.taken.push({ ...centre, width, height: LABEL_HEIGHT });
    return centre;
  }
}
