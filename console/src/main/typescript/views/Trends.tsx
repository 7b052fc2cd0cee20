import { url } from "../api/client";
import { useQuery } from "../api/hooks";
import type { Trend } from "../api/types";
import { count, number } from "../format";
import { LoadState, Section } from "../ui/parts";

/** The days that a chart shows before today, and after it. */
const DAYS = 14;
const [WIDTH, HEIGHT] = [336, 64];
const POLL_MILLIS = 300_000;

/** The history and forecast of a member's capacity or an application's claims; nothing without recorded series. */
export function Trends({ of }: { of: Record<string, string> }) {
  const { data, error } = useQuery<{ trends: Trend[] }>(url("portolan/v1/trends", of), "", POLL_MILLIS);
  if (!error && !data?.trends.length) return null;
  return (
    <Section title="Trend" note="share of the capacity">
      <LoadState loaded={data} error={error} />
      {data?.trends.map((trend) => (
        <Chart key={trend.name} {...trend} />
      ))}
    </Section>
  );
}

function Chart({ name, history = [], growthPerDay, daysLeft }: Trend) {
  const point = (day: number, share: number) => `${((day + DAYS) / DAYS) * (WIDTH / 2)},${(1 - share) * HEIGHT}`;
  const past = history.map(({ epochSeconds, share = 0 }) => point((epochSeconds - Date.now() / 1000) / 86_400, share));
  const peaks =
    growthPerDay === undefined || daysLeft === undefined
      ? []
      : [0, Math.min(DAYS, daysLeft)].map((day) => point(day, 1 - (daysLeft - day) * growthPerDay));
  const summary = `${number(100 * (history.at(-1)?.share ?? 0))}% in use, ${outlook(growthPerDay, daysLeft)}`;
  return (
    <figure class={`trend ${daysLeft !== undefined && daysLeft < DAYS ? "warn" : "neutral"}`}>
      <figcaption>
        <b>{name}</b> {summary}
      </figcaption>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={`${name}: ${summary}`}>
        <path d={`M0,0H${WIDTH}M0,${HEIGHT}H${WIDTH}M${WIDTH / 2},0V${HEIGHT}`} />
        <polyline points={past.join(" ")} />
        <polyline class="forecast" points={peaks.join(" ")} />
      </svg>
      <small>
        <span>{DAYS} days ago</span> <span>today</span> <span>in {DAYS} days</span>
      </small>
    </figure>
  );
}

function outlook(growthPerDay?: number, daysLeft?: number) {
  if (growthPerDay === undefined) return "too little history for a forecast";
  return daysLeft === undefined ? "no fuller than a week ago" : `full in about ${count(Math.round(daysLeft), "day")}`;
}
