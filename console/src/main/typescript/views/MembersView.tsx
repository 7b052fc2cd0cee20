import { useState } from "preact/hooks";
import { paths } from "../api/client";
import { useCollection } from "../api/hooks";
import { keyOf } from "../api/informer";
import type { MemberCluster, Placement } from "../api/types";
import { bytes, count, matches, millis, number, sum } from "../format";
import { type MapLink, MemberMap } from "../map/MemberMap";
import { type Capacity, type Member, placementHealth, toMember, URGENCY } from "../model";
import { href, navigate, type Route } from "../route";
import { Bar, Filter, LoadState, Note, Section, Status } from "../ui/parts";
import { type Column, Table } from "../ui/Table";
import { MemberPanel } from "./MemberPanel";

const MAX_LINKS = 12;

export function MembersView({ namespace, parameters: { selected } }: Route) {
  const fleet = useCollection<MemberCluster>(paths.members);
  const placements = useCollection<Placement>(paths.placements(namespace));
  const members = fleet.items?.map(toMember);
  const workloads = placements.items ?? [];
  return (
    <div class="split detail-right">
      <div class="pane">
        {fleet.error?.code === 403 ? (
          <MembersInUse placements={workloads} selected={selected} />
        ) : (
          <LoadState loaded={members} error={fleet.error} />
        )}
        {members && <Fleet members={members} placements={workloads} selected={selected} />}
      </div>
      <aside class="pane detail" aria-label="Details">
        <LoadState loaded={placements.items} error={placements.error} />
        {selected && (placements.items || placements.error) ? (
          <MemberPanel
            key={selected}
            name={selected}
            member={members?.find((member) => member.name === selected)}
            placements={workloads}
            namespace={namespace}
          />
        ) : (
          placements.items && <WorkloadSummary placements={workloads} />
        )}
      </aside>
    </div>
  );
}

function Fleet({ members, placements, selected }: { members: Member[]; placements: Placement[]; selected?: string }) {
  const [filter, setFilter] = useState("");
  const [group, setGroup] = useState<Set<string>>();
  const shown = members.filter(
    (member) => (group?.has(member.name) ?? true) && matches(filter, member.name, member.place, member.health.label),
  );
  const replicas = replicasByMember(placements);
  const pick = (picked: Member[]) =>
    picked.length === 1
      ? navigate("members", { selected: picked[0]!.name })
      : setGroup(new Set(picked.map((member) => member.name)));
  const columns: Column<Member>[] = [
    { title: "Member", cell: (member) => member.name },
    { title: "Health", cell: (member) => <Status {...member.health} /> },
    { title: "Location", cell: (member) => member.place, class: "muted" },
    {
      title: "Free CPU",
      cell: ({ cpu, health }) => <FreeBar isStale={health.tone === "bad"} capacity={cpu} format={number} />,
    },
    {
      title: "Free memory",
      cell: ({ memory, health }) => <FreeBar isStale={health.tone === "bad"} capacity={memory} format={bytes} />,
    },
    { title: "Replicas", cell: (member) => replicas.get(member.name) ?? 0, class: "number" },
    { title: "Nearest", cell: ({ latency: [nearest] }) => (nearest ? millis(nearest.p50) : "–"), class: "number" },
  ];
  return (
    <>
      <Totals members={members} placements={placements} />
      <MemberMap members={shown} links={latencyLinks(shown, selected)} selected={selected} onPick={pick} />
      <div class="toolbar">
        <Filter label="Filter members" value={filter} onChange={setFilter} />
        {group && <button onClick={() => setGroup(undefined)}>Show all members</button>}
        <span class="muted">{count(shown.length, "member")}</span>
      </div>
      <div class="scroll">
        <Table
          label="Members"
          columns={columns}
          rows={shown.toSorted((a, b) => URGENCY[a.health.tone] - URGENCY[b.health.tone])}
          rowKey={(member) => member.name}
          link={(member) => href("members", { selected: member.name })}
          selected={selected}
          empty={members.length ? "No member matches." : "No cluster has joined yet. Add one with portolan join."}
        />
      </div>
    </>
  );
}

interface FreeBarProps {
  capacity: Capacity;
  format: (value: number) => string;
  /** True if the member no longer reports. */
  isStale: boolean;
}

function FreeBar({ capacity: { free, total }, format, isStale }: FreeBarProps) {
  return total ? (
    <Bar share={free / total} tone={isStale ? "neutral" : free < total / 10 ? "warn" : "accent"}>
      {format(free)}
    </Bar>
  ) : (
    <>–</>
  );
}

function Totals({ members, placements }: { members: Member[]; placements: Placement[] }) {
  const ready = members.filter((member) => member.health.tone === "good");
  const total = (resource: "cpu" | "memory", part: keyof Capacity) =>
    sum(ready.map((member) => member[resource][part]));
  const troubled = placements.filter((placement) => URGENCY[placementHealth(placement).tone] < URGENCY.good);
  const figures = [
    ["Members ready", number(ready.length), number(members.length)],
    ["Workloads healthy", number(placements.length - troubled.length), number(placements.length)],
    ["Free cores", number(total("cpu", "free")), number(total("cpu", "total"))],
    ["Free memory", bytes(total("memory", "free")), bytes(total("memory", "total"))],
  ];
  return (
    <ul class="totals" aria-label="Totals">
      {figures.map(([label, part, whole]) => (
        <li>
          {label}{" "}
          <span>
            <b>{part}</b> of {whole}
          </span>
        </li>
      ))}
    </ul>
  );
}

/** Returns the round trips from the selected member, or else the shortest ones that connect a small fleet. */
function latencyLinks(members: Member[], selected?: string): MapLink[] {
  const from = (member: Member, style: MapLink["style"]) =>
    member.latency.slice(0, MAX_LINKS).map(({ to, p50 }) => ({ from: member.name, to, millis: p50, style }));
  const origin = members.find((member) => member.name === selected);
  if (origin) return from(origin, "strong");
  if (members.length > MAX_LINKS) return [];
  // Kruskal's minimum spanning tree.
  const trees = new Map(members.map((member, index) => [member.name, index]));
  return members
    .flatMap((member) => from(member, "normal"))
    .sort((a, b) => a.millis - b.millis)
    .filter((link) => {
      const [kept, merged] = [trees.get(link.from)!, trees.get(link.to)];
      if (merged === undefined || merged === kept) return false;
      trees.forEach((tree, name) => tree === merged && trees.set(name, kept));
      return true;
    });
}

function replicasByMember(placements: Placement[]) {
  const replicas = new Map<string, number>();
  for (const share of placements.flatMap((placement) => placement.spec.clusters ?? [])) {
    replicas.set(share.cluster, (replicas.get(share.cluster) ?? 0) + (share.replicas ?? 0));
  }
  return replicas;
}

/** The fleet as a tenant knows it: by the placements of its own workloads. */
function MembersInUse({ placements, selected }: { placements: Placement[]; selected?: string }) {
  const byMember = replicasByMember(placements);
  const total = sum([...byMember.values()]);
  return (
    <div class="padded">
      <Section title="Members that run your workloads">
        <Note>The map, health and capacity need the permission to list memberclusters.</Note>
        <Table
          label="Members"
          rows={[...byMember].sort()}
          rowKey={([name]) => name}
          link={([name]) => href("members", { selected: name })}
          selected={selected}
          empty="Nothing is placed in this namespace."
          columns={[
            { title: "Member", cell: ([name]) => name, class: "name" },
            {
              title: "Replicas",
              cell: ([, replicas]) => (
                <Bar share={replicas / total}>
                  {replicas} of {total}
                </Bar>
              ),
              class: "wide",
            },
          ]}
        />
      </Section>
    </div>
  );
}

function WorkloadSummary({ placements }: { placements: Placement[] }) {
  const rows = placements.map((placement) => ({ placement, health: placementHealth(placement) }));
  return (
    <>
      <header>
        <h2>Federation</h2>
        <Note>Select a member to see what its loss would do.</Note>
      </header>
      <Section title="Workloads" note="problems first">
        <Table
          label="Workloads"
          rows={rows.sort((a, b) => URGENCY[a.health.tone] - URGENCY[b.health.tone])}
          pageSize={20}
          rowKey={({ placement }) => keyOf(placement)}
          link={({ placement }) => href("workloads", { selected: keyOf(placement) })}
          empty="No workload is placed yet."
          columns={[
            { title: "Workload", cell: ({ placement }) => placement.spec.workload.name },
            { title: "Namespace", cell: ({ placement }) => placement.metadata.namespace, class: "muted" },
            { title: "Health", cell: ({ health }) => <Status {...health} /> },
          ]}
        />
      </Section>
    </>
  );
}
