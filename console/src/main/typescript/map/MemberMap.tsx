import { geoGraticule10, geoPath, type GeoProjection } from "d3-geo";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { feature, mesh } from "topojson-client";
import type { GeometryCollection, Topology } from "topojson-specification";
import atlas from "world-atlas/countries-110m.json";
import { count, millis, sum } from "../format";
import type { Member } from "../model";
import { arrange, embed, samplesAmong } from "./distances";
import {
  fitProjection,
  GROUP_RADIUS,
  groupMarkers,
  LabelSpace,
  line,
  type Marker,
  MARKER_RADIUS,
  project,
  route,
  type Size,
} from "./layout";
import { COORDINATES_ANNOTATION } from "./regions";

const topology = atlas as unknown as Topology<Record<"land" | "countries", GeometryCollection>>;
const LAND = feature(topology, topology.objects.land);
const BORDERS = mesh(topology, topology.objects.countries, (a, b) => a !== b);

/** A line between two members. A faint one is drawn without its latency. */
export interface MapLink {
  from: string;
  to: string;
  millis?: number;
  style: "strong" | "normal" | "faint";
}

interface Props {
  members: Member[];
  links: MapLink[];
  selected?: string;
  onPick: (members: Member[]) => void;
}

/**
 * The members on a world map that zooms to fit them or, if one has no coordinates, by their measured distances.
 * A marker's ring shows the share of its CPU that is free.
 */
export function MemberMap({ members, links, selected, onPick }: Props) {
  const [container, size] = useSize();
  const places = members.flatMap((member) => (member.coordinates ? [member.coordinates] : []));
  const projection = fitProjection(places, size);
  const [prefersWorld, setPrefersWorld] = useState(false);
  const isMixed = places.length > 0 && places.length < members.length;
  const isWorld = isMixed ? prefersWorld : places.length === members.length;
  const samples = isWorld ? [] : samplesAmong(members);
  const points = useMemo(() => embed(samples), [samples.join()]);
  const chart = isWorld ? undefined : arrange(members, points, size);

  const markers = groupMarkers(members, chart?.positions ?? project(members, projection));
  const markerOf = new Map(markers.flatMap((marker) => marker.members.map((member) => [member.name, marker])));
  const space = new LabelSpace(markers, size);
  const names = markers.map((marker) => {
    const name =
      marker.members.length === 1 ? marker.members[0]!.name : markerOf.get(selected ?? "") === marker && selected;
    const at = name && space.beside(marker, name);
    return (
      at && (
        <text class="name" {...at}>
          {name}
        </text>
      )
    );
  });
  const curves = links.flatMap((link) => {
    const [from, to] = [markerOf.get(link.from), markerOf.get(link.to)];
    if (!from || !to || from === to) return [];
    return (chart ? [line(from, to)] : route(from, to, size)).map((curve) => ({ ...link, ...curve }));
  });
  const latencies = curves.map((link) => {
    const text = link.style !== "faint" && link.millis !== undefined && millis(link.millis);
    const at = text && space.over(link.middle, text);
    return (
      at && (
        <text class={`latency ${link.style}`} {...at}>
          {text}
        </text>
      )
    );
  });

  return (
    <div class="map" ref={container}>
      <svg {...size} role="group" aria-label="Map of the members">
        {chart ? (
          points.size < members.length && <UnmeasuredArea from={chart.divider} {...size} />
        ) : (
          <World projection={projection} />
        )}
        {curves.map((link) => (
          <path class={`link ${link.style}`} d={link.path} />
        ))}
        <g aria-hidden="true">
          {latencies}
          {names}
        </g>
        {markers.map((marker) => (
          <MapMarker
            key={`${marker.x},${marker.y}`}
            marker={marker}
            isSelected={markerOf.get(selected ?? "") === marker}
            onPick={onPick}
          />
        ))}
      </svg>
      <p class="legend">
        Ring: free CPU · Line: measured round trip
        {points.size > 0 && " · Members with short round trips are drawn close together"}
        {isWorld &&
          isMixed &&
          ` · ${count(members.length - places.length, "member")} not shown: set the annotation ${COORDINATES_ANNOTATION} to LATITUDE,LONGITUDE`}
      </p>
      {isMixed && (
        <button onClick={() => setPrefersWorld(!prefersWorld)}>{isWorld ? "Show distances" : "Show world map"}</button>
      )}
    </div>
  );
}

function World({ projection }: { projection: GeoProjection }) {
  return useMemo(() => {
    const path = geoPath(projection).digits(1);
    return (
      <g>
        <path class="graticule" d={path(geoGraticule10())!} />
        <path class="land" d={path(LAND)!} />
        <path class="borders" d={path(BORDERS)!} />
      </g>
    );
  }, [projection.scale(), ...projection.translate()]);
}

function UnmeasuredArea({ from, width, height }: Size & { from: number }) {
  return (
    <g>
      {from > 0 && <path class="link faint" d={`M${from},0V${height}`} />}
      <text class="caption" x={(from + width) / 2} y={20}>
        Distance unknown
      </text>
    </g>
  );
}

function MapMarker({ marker, isSelected, onPick }: { marker: Marker; isSelected: boolean; onPick: Props["onPick"] }) {
  const { members } = marker;
  const { name, health } = members[0]!;
  const isGroup = members.length > 1;
  const radius = isGroup ? GROUP_RADIUS : MARKER_RADIUS;
  const total = sum(members.map((member) => member.cpu.total));
  const free = total && Math.round((100 * sum(members.map((member) => member.cpu.free))) / total);
  const label = `${isGroup ? `${members.length} members, such as ` : ""}${name}: ${health.label}, ${free}% of CPU free`;
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    onPick(members);
  };
  return (
    <g
      class={`marker ${health.tone}`}
      transform={`translate(${marker.x},${marker.y})`}
      role="button"
      tabindex={0}
      aria-label={label}
      aria-pressed={isSelected}
      onClick={() => onPick(members)}
      onKeyDown={onKeyDown}
    >
      <title>{label}</title>
      <circle class="halo" r={radius + 5} />
      <circle class="track" r={radius - 1} />
      <circle class="ring" r={radius - 1} pathLength={100} stroke-dasharray={`${free} 100`} transform="rotate(-90)" />
      {isGroup ? (
        <text>{members.length}</text>
      ) : health.tone === "bad" ? (
        <path d="M-3-3l6 6m0-6l-6 6" />
      ) : (
        <circle class="core" r={3.5} />
      )}
    </g>
  );
}

function useSize() {
  const element = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<Size>({ width: 800, height: 320 });
  useLayoutEffect(() => {
    const target = element.current!;
    const measure = () => setSize({ width: target.clientWidth, height: target.clientHeight });
    const observer = new ResizeObserver(measure);
    observer.observe(target);
    measure();
    return () => observer.disconnect();
  }, []);
  return [element, size] as const;
}
