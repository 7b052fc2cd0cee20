const DECIMAL: Record<string, number> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
};

/** Parses a Kubernetes quantity, such as 500m or 16Gi. An absent one is zero. */
export function parseQuantity(text = "0"): number {
  const [, number = "0", unit = ""] = /^(.*?)([KMGTPE]i|[numkMGTPE])?$/.exec(text) ?? [];
  return Number(number) * (unit.endsWith("i") ? 1024 ** ("KMGTPE".indexOf(unit[0]!) + 1) : (DECIMAL[unit] ?? 1));
}

const SECONDS: Record<string, number> = { ms: 0.001, s: 1, m: 60, h: 3600, d: 86400 };

/** Parses a duration, such as 1h30m, into seconds. */
export function parseDuration(text: string): number {
  return [...text.matchAll(/([\d.]+)(ms|[smhd])/g)].reduce((sum, [, n, unit]) => sum + Number(n) * SECONDS[unit!]!, 0);
}

export const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);

const integers = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const number = (value: number) => (value < 100 ? `${Math.round(value * 10) / 10}` : integers.format(value));

export const count = (value: number, noun: string) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

export const bytes = (value: number) =>
  value >= 2 ** 42 ? `${number(value / 2 ** 40)} TiB` : `${number(value / 2 ** 30)} GiB`;

export const millis = (value: number) => `${value < 10 ? number(value) : Math.round(value)} ms`;

export function duration(seconds: number): string {
  if (seconds < 120) return `${number(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} d`;
}

const times = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const days = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

/** Formats a time in the viewer's zone, with the day unless it is today. */
export function clock(time: string | number | undefined): string {
  const date = new Date(time ?? NaN);
  if (isNaN(date.getTime())) return "";
  return (date.toDateString() === new Date().toDateString() ? "" : `${days.format(date)} `) + times.format(date);
}

/** Returns true if every word of a filter occurs in one of the fields. */
export function matches(filter: string, ...fields: (string | undefined)[]): boolean {
  const text = fields.join(" ").toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
