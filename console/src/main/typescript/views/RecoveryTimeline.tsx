import { useEffect, useState } from "preact/hooks";
import type { Recovery } from "../api/types";
import { clock, duration } from "../format";
import type { Tone } from "../model";

interface Span {
  label: string;
  tone: Tone;
  from: number;
  /** Absent while the span lasts. */
  to?: number;
}

/** One move of a primary: the spans of lost writes and of downtime on one time axis, and the steps that bound them. */
export function RecoveryTimeline({ recovery }: { recovery: Recovery }) {
  const { type, from, to, durationSeconds } = recovery;
  const now = useNow(durationSeconds === undefined || (!!recovery.outageStart && recovery.outageSeconds === undefined));
  const start = Date.parse(recovery.startTime);
  const end = durationSeconds === undefined ? undefined : start + 1000 * durationSeconds;
  const [snapshot, fenced] = [recovery.lostAfter, recovery.lostUntil].map((time) =>
    time ? Date.parse(time) : undefined,
  );

  const spans: Span[] = [{ label: "Recovery", tone: "warn", from: start, to: end }];
  const steps: [number | undefined, string][] = [
    [start, type === "Failover" ? `The failover from ${from} starts` : `${from} is asked to stop`],
    [end, `${to} is writable${recovery.epoch ? ` in epoch ${recovery.epoch}` : ""}`],
  ];
  if (snapshot !== undefined) {
    spans.unshift({ label: "Writes at risk", tone: "bad", from: snapshot, to: fenced });
    steps.unshift([snapshot, `Snapshot from which ${to} resumes`]);
    steps.splice(-1, 0, [fenced, `${from} is fenced and cannot write`]);
  }
  if (recovery.outageStart) {
    const down = Date.parse(recovery.outageStart);
    const up = recovery.outageSeconds === undefined ? undefined : down + 1000 * recovery.outageSeconds;
    spans.push({ label: "Whole outage, at most", tone: "bad", from: down, to: up });
    steps.push([up, `A pod is ready in ${to}`]);
  }
  const first = Math.min(...spans.map((span) => span.from));
  const last = Math.max(first + 1, ...spans.map((span) => span.to ?? now));
  const percent = (millis: number) => `${(100 * Math.max(0, millis)) / (last - first)}%`;

  return (
    <div class="timeline">
      <p>
        <b>
          {type} from {from} to {to}
        </b>{" "}
        <span class="muted">{summary(recovery)}</span>
      </p>
      <ol>
        {steps.map(([time, text]) => (
          <li class={time === undefined ? "pending" : undefined}>
            <span class="time">{time === undefined ? "pending" : clock(time)}</span>
            <span>{text}</span>
            <span class="axis" aria-hidden="true">
              {time !== undefined && <span style={{ marginLeft: percent(time - first) }} />}
            </span>
          </li>
        ))}
      </ol>
      {spans.map((span) => (
        <div class={`span ${span.tone}`}>
          <b>{duration(Math.max(0, Math.ceil(((span.to ?? now) - span.from) / 1000)))}</b>
          <span>{span.label}</span>
          <span class="axis" aria-hidden="true">
            <span style={{ marginLeft: percent(span.from - first), width: percent((span.to ?? now) - span.from) }} />
          </span>
        </div>
      ))}
    </div>
  );
}

function summary({ durationSeconds, lostAfter, maxLossSeconds }: Recovery) {
  if (durationSeconds === undefined) return "is in progress.";
  const loss = lostAfter ? `At most ${duration(maxLossSeconds ?? 0)} of writes are lost.` : "Nothing is lost.";
  return `took ${duration(durationSeconds)}. ${loss}`;
}

function useNow(isTicking: boolean) {
  const [, setTick] = useState(0);
  useEffect(() => {
    if (!isTicking) return;
    const timer = setInterval(() => setTick((tick) => tick + 1), 1000);
    return () => clearInterval(timer);
  }, [isTicking]);
  return Date.now();
}
