import { url } from "../api/client";
import { useQuery } from "../api/hooks";
import { keyOf } from "../api/informer";
import type { MemberAlert, Placement, WhatIf } from "../api/types";
import { count, millis, sum } from "../format";
import { type Member, readyOn, workloadName } from "../model";
import { href } from "../route";
import { Bar, Conditions, LoadState, MemberLink, Note, Section, Shares, Status } from "../ui/parts";
import { Table } from "../ui/Table";
import { Trends } from "./Trends";

interface Props {
  name: string;
  /** Absent if the viewer may not read members. */
  member?: Member;
  placements: Placement[];
  namespace: string;
}

export function MemberPanel({ name, member, placements, namespace }: Props) {
  const here = placements.filter((placement) => placement.spec.clusters?.some((share) => share.cluster === name));
  // A simulation is costly, so it is repeated only when a decision about this member changes.
  const version = [member?.health.label, ...here.map((placement) => placement.spec.basedOn)].join();
  const loss = useQuery<WhatIf>(url("portolan/v1/what-if", { lose: name }), version);
  const status = member?.source.status;
  return (
    <>
      <header>
        <h2>
          {name} {member && <Status {...member.health} />}
        </h2>
        <a class="close" href={href("members")} aria-label="Close" aria-keyshortcuts="Escape">
          ×
        </a>
        {member && (
          <Note>
            {[member.place, count(member.nodes, "node"), status?.kubernetesVersion].filter(Boolean).join(" · ")}
          </Note>
        )}
      </header>
      {!!status?.alerts?.length && (
        <Section title="Alerts">
          {status.alerts.map((alert) => (
            <p key={alert.policy} class="problem warn">
              <strong>{alert.name}</strong>: {describeAlert(alert)}
            </p>
          ))}
        </Section>
      )}
      {loss.error?.code === 403 ? (
        <Section title="Your replicas here">
          <Note>Simulating the loss of a member needs the permission to list placements in all namespaces.</Note>
          <Replicas name={name} placements={here} />
        </Section>
      ) : (
        <Section title="If this member were lost" note="simulated">
          <LoadState loaded={loss.data} error={loss.error} />
          {loss.data && (
            <Loss
              name={name}
              changes={loss.data.changes.filter((change) => !namespace || change.workload.namespace === namespace)}
            />
          )}
        </Section>
      )}
      {member && (
        <>
          <Trends of={{ member: name }} />
          <Section title="Round trips">
            <RoundTrips member={member} />
            {!!status?.unreachable?.length && (
              <p class="problem warn">No answer from {status.unreachable.join(", ")}.</p>
            )}
          </Section>
          <Section title="Conditions">
            <Conditions conditions={status?.conditions} />
          </Section>
        </>
      )}
    </>
  );
}

function describeAlert({ policy, state, actions }: MemberAlert) {
  const asked = [
    actions.scorePenalty && `lower the score by ${actions.scorePenalty}`,
    actions.taint && `taint ${actions.taint}`,
    actions.divertTraffic && "divert traffic",
    actions.holdRollouts && "hold rollouts",
  ];
  const outcome = {
    Enforced: "",
    Limited: " The member keeps its work and traffic, because too many others are out.",
    Reported: " The policy only reports.",
  };
  return `${asked.filter(Boolean).join(", ")} (AlertPolicy ${policy}).${outcome[state]}`;
}

type Change = WhatIf["changes"][number];

/** Returns the replicas that each cluster would get in addition. */
function gains({ before, after }: Change) {
  const had = new Map(before.map((share) => [share.cluster, share.replicas ?? 0]));
  return after
    .map(({ cluster, replicas = 0 }) => ({ cluster, replicas: replicas - (had.get(cluster) ?? 0) }))
    .filter((gain) => gain.replicas > 0);
}

function Loss({ name, changes }: { name: string; changes: Change[] }) {
  if (changes.length === 0) return <p class="outcome good">No placement would change.</p>;
  const moved = sum(changes.flatMap(gains).map((gain) => gain.replicas));
  const unplaced = sum(changes.map((change) => change.unplaced));
  // Replicas that cannot move stay assigned to the lost member, and are as unavailable as unplaced ones.
  const stuck = (change: Change) =>
    change.unplaced || (change.after.find((share) => share.cluster === name)?.replicas ?? 0);
  const down = Math.max(unplaced, sum(changes.map(stuck)));
  return (
    <>
      <p class={`outcome ${down ? "bad" : "good"}`}>
        <b>{count(moved, "replica")} would start elsewhere.</b>{" "}
        {down ? `${count(down, "replica")} would have no place.` : "Everything would find a place."}
      </p>
      <Table
        label="Changes"
        rows={changes.toSorted((a, b) => stuck(b) - stuck(a))}
        pageSize={10}
        empty=""
        rowKey={({ workload }) => `${workload.namespace}/${workloadName(workload)}`}
        columns={[
          {
            title: "Workload",
            cell: ({ workload }) => (
              <span title={`${workloadName(workload)} in ${workload.namespace}`}>
                {workload.name} <small>{workload.namespace}</small>
              </span>
            ),
            class: "name",
          },
          {
            title: "New replicas in",
            cell: (change) => (
              <>
                {gains(change).length > 0 ? (
                  <Shares shares={gains(change)} />
                ) : (
                  !stuck(change) && <span class="muted">none needed</span>
                )}
                {stuck(change) > 0 && (
                  <div>
                    <Status tone="bad" label={`${stuck(change)} without a place`} /> <small>{change.reason}</small>
                  </div>
                )}
              </>
            ),
          },
        ]}
      />
    </>
  );
}

function Replicas({ name, placements }: { name: string; placements: Placement[] }) {
  const assigned = (placement: Placement) =>
    placement.spec.clusters?.find((share) => share.cluster === name)?.replicas ?? 0;
  return (
    <Table
      label="Replicas"
      rows={placements}
      rowKey={keyOf}
      link={(placement) => href("workloads", { selected: keyOf(placement) })}
      empty="None."
      columns={[
        { title: "Workload", cell: (placement) => placement.spec.workload.name },
        {
          title: "Ready here",
          cell: (placement) => `${readyOn(placement, name)}/${assigned(placement)}`,
          class: "number",
        },
        { title: "In total", cell: (placement) => placement.spec.replicas ?? 0, class: "number" },
      ]}
    />
  );
}

function RoundTrips({ member: { latency } }: { member: Member }) {
  const longest = latency.at(-1)?.p50 ?? 0;
  return (
    <Table
      label="Round trips"
      rows={latency}
      rowKey={(sample) => sample.to}
      pageSize={8}
      empty="There are no current measurements."
      columns={[
        { title: "To", cell: (sample) => <MemberLink name={sample.to} /> },
        { title: "Median", cell: (sample) => <Bar share={sample.p50 / longest}>{millis(sample.p50)}</Bar> },
        { title: "p99", cell: (sample) => millis(sample.p99), class: "number muted" },
      ]}
    />
  );
}
