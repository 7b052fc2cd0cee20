// The small pieces that all views share. Preact renders every string as text, never as markup.

import type { ComponentChildren } from "preact";
import type { ApiError } from "../api/client";
import type { Condition, Share } from "../api/types";
import type { Health, Tone } from "../model";
import { href } from "../route";

interface Children {
  children?: ComponentChildren;
}

export function Status({ tone, label }: Health) {
  return <span class={`status ${tone}`}>{label}</span>;
}

/** A bar that is filled to a share from 0 to 1, with its value as text beside it. */
export function Bar({ share, tone = "accent", children }: { share: number; tone?: Tone | "accent" } & Children) {
  return (
    <span class={`bar ${tone}`}>
      <span class="track" aria-hidden="true">
        <span style={{ width: `${100 * Math.min(1, Math.max(0, share || 0))}%` }} />
      </span>
      <span class="value">{children}</span>
    </span>
  );
}

export function Section({ title, note, children }: { title: string; note?: string } & Children) {
  return (
    <section aria-label={title}>
      <h3>
        {title} {note && <small>{note}</small>}
      </h3>
      {children}
    </section>
  );
}

export const Note = ({ children }: Children) => <p class="note">{children}</p>;

/** The reason why data is missing or out of date; nothing if it is current. */
export function LoadState({ loaded, error }: { loaded: unknown; error?: ApiError }) {
  if (!error) return loaded ? null : <Note>Loading…</Note>;
  return (
    <p class={`problem ${error.isTransient ? "warn" : "neutral"}`} role="alert">
      {error.message}
      {error.isTransient && ` Retrying${loaded ? "; the data shown may be out of date" : ""}.`}
    </p>
  );
}

export function Filter({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  return (
    <input
      type="search"
      class="filter"
      aria-label={label}
      aria-keyshortcuts="/"
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

export const MemberLink = ({ name }: { name: string }) => <a href={href("members", { selected: name })}>{name}</a>;

const MAX_SHARES = 8;

export function Shares({ shares = [] }: { shares?: Share[] }) {
  return (
    <span class="chips">
      {shares.slice(0, MAX_SHARES).map((share) => (
        <span class="chip">
          {share.cluster} {!!share.replicas && <b>{share.replicas}</b>}
        </span>
      ))}
      {shares.length > MAX_SHARES && <span class="muted">and {shares.length - MAX_SHARES} more</span>}
      {shares.length === 0 && <span class="muted">nowhere</span>}
    </span>
  );
}

/** The conditions that report a problem by being true. */
const NEGATIVE = new Set(["DivergenceRetained"]);

export function Conditions({ conditions = [] }: { conditions?: Condition[] }) {
  const tone = ({ type, status }: Condition): Tone =>
    status === "Unknown" ? "neutral" : (status === "True") === NEGATIVE.has(type) ? "warn" : "good";
  return (
    <dl>
      {conditions.map((condition) => (
        <>
          <dt>
            <Status
              tone={tone(condition)}
              label={condition.type + (condition.status === "True" ? "" : `: ${condition.status}`)}
            />
          </dt>
          <dd>{condition.message || condition.reason}</dd>
        </>
      ))}
    </dl>
  );
}
