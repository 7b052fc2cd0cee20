// The summaries that several views derive from the API's objects.

import type { Condition, MemberCluster, Placement, WorkloadReference } from "./api/types";
import { parseQuantity, sum } from "./format";
import { type Coordinates, locate } from "./map/regions";

export type Tone = "good" | "warn" | "bad" | "neutral";

export interface Health {
  tone: Tone;
  label: string;
}

/** The sort order that puts problems first. */
export const URGENCY: Record<Tone, number> = { bad: 0, warn: 1, neutral: 2, good: 2 };

export interface Capacity {
  free: number;
  total: number;
}

export interface Member {
  name: string;
  place: string;
  coordinates?: Coordinates;
  health: Health;
  nodes: number;
  cpu: Capacity;
  memory: Capacity;
  /** The round trips to other members, shortest first. */
  latency: { to: string; p50: number; p99: number }[];
  source: MemberCluster;
}

export const condition = (status: { conditions?: Condition[] } | undefined, type: string) =>
  status?.conditions?.find((candidate) => candidate.type === type);

const members = new WeakMap<MemberCluster, Member>();

/** Summarizes a member once per version, because most of a large fleet is unchanged between renders. */
export function toMember(source: MemberCluster): Member {
  const cached = members.get(source);
  if (cached) return cached;
  const shapes = source.status?.nodeShapes ?? [];
  const capacity = (resource: "cpu" | "memory") => ({
    free: sum(shapes.map((shape) => shape.count * parseQuantity(shape.free?.[resource]))),
    total: sum(shapes.map((shape) => shape.count * parseQuantity(shape.allocatable?.[resource]))),
  });
  const health = memberHealth(source);
  // A member that cannot be reached keeps its last measurements, which would show it as connected.
  const samples = health.tone === "bad" ? [] : (source.status?.latency ?? []);
  const member = {
    name: source.metadata.name,
    place: [source.spec.provider, source.spec.region].filter(Boolean).join(" · "),
    coordinates: locate(source),
    health,
    nodes: sum(shapes.map((shape) => shape.count)),
    cpu: capacity("cpu"),
    memory: capacity("memory"),
    latency: samples
      .filter((sample) => !source.status?.unreachable?.includes(sample.to))
      .map((sample) => ({ to: sample.to, p50: sample.p50Millis ?? 0, p99: sample.p99Millis ?? 0 }))
      .sort((a, b) => a.p50 - b.p50),
    source,
  };
  members.set(source, member);
  return member;
}

function memberHealth({ spec, status }: MemberCluster): Health {
  const ready = condition(status, "Ready")?.status;
  const serving = condition(status, "Serving")?.status;
  if (!ready) return { tone: "neutral", label: "Joining" };
  if (serving === "False") return { tone: "bad", label: "Lost" };
  if (ready !== "True") return { tone: serving === "True" ? "warn" : "bad", label: "Not ready" };
  if (spec.taints?.some((taint) => taint.key === "portolan.dev/drained")) return { tone: "warn", label: "Drained" };
  if (status?.alerts?.some((alert) => alert.state !== "Reported")) return { tone: "warn", label: "Alert" };
  if (condition(status, "AgentReady")?.status === "False") return { tone: "warn", label: "No agent" };
  if (condition(status, "CopiesAccountedFor")?.status === "False") return { tone: "warn", label: "Stray copies" };
  return { tone: "good", label: "Ready" };
}

export const workloadName = (workload: Partial<WorkloadReference>) =>
  `${workload.kind?.toLowerCase()}/${workload.name}`;

export const readyOn = (placement: Placement, cluster: string) =>
  placement.status?.clusters?.find((status) => status.cluster === cluster)?.ready ?? 0;

export function placementHealth(placement: Placement): Health {
  const shares = placement.spec.clusters ?? [];
  const unplaced = placement.status?.unplaced ?? 0;
  const placed = sum(shares.map((share) => share.replicas ?? 0));
  if (unplaced > 0) return { tone: "bad", label: `${unplaced} unplaced` };
  if (placed === 0) {
    if (shares.length === 0) return { tone: "neutral", label: "No replicas" };
    return condition(placement.status, "Applied")?.status === "True"
      ? { tone: "good", label: "Applied" }
      : { tone: "warn", label: "Not applied" };
  }
  const ready = sum(shares.map((share) => Math.min(share.replicas ?? 0, readyOn(placement, share.cluster))));
  const isHealthy = condition(placement.status, "Healthy")?.status === "True";
  return { tone: isHealthy ? "good" : ready ? "warn" : "bad", label: `${ready}/${placed} ready` };
}
