import { paths, url } from "../api/client";
import { useCollection, useQuery } from "../api/hooks";
import { keyOf } from "../api/informer";
import type { Explanation, Placement, Verdict } from "../api/types";
import { clock } from "../format";
import { placementHealth, readyOn, workloadName } from "../model";
import type { Route } from "../route";
import { Bar, Conditions, LoadState, MemberLink, Note, Section, Shares, Status } from "../ui/parts";
import { type Column, Table } from "../ui/Table";
import { WorkloadList } from "../ui/WorkloadList";

export function WorkloadsView({ namespace, parameters: { selected } }: Route) {
  return (
    <WorkloadList
      noun="workload"
      collection={useCollection<Placement>(paths.placements(namespace))}
      selected={selected}
      statusTitle="Health"
      health={placementHealth}
      keywords={(placement) => (placement.spec.clusters ?? []).map((share) => share.cluster)}
      empty="No workload is placed. A PlacementPolicy must select it."
      missing="has no placement."
      detail={(placement) => <Decision key={keyOf(placement)} placement={placement} />}
    />
  );
}

function Decision({ placement }: { placement: Placement }) {
  const { metadata, spec, status } = placement;
  const explanation = useQuery<Explanation>(
    url("portolan/v1/explain", { ...spec.workload, namespace: spec.workload.namespace ?? metadata.namespace }),
    `${spec.basedOn} ${spec.turn}`,
  );
  // The Placement has only the top-ranked clusters, but is always current.
  const verdicts = explanation.data?.decision.verdicts ?? status?.verdicts ?? [];
  const troubles = status?.clusters?.filter((cluster) => cluster.message) ?? [];
  return (
    <>
      <header>
        <h2>
          {workloadName(spec.workload)} <Status {...placementHealth(placement)} />
        </h2>
        <Note>{[`Namespace ${metadata.namespace}`, spec.policy].filter(Boolean).join(" · ")}</Note>
      </header>
      <p class={`outcome ${status?.unplaced ? "bad" : "accent"}`}>{status?.reason}</p>
      {troubles.slice(0, 5).map(({ cluster, message }) => (
        <p class="problem warn">
          {cluster}: {message}
        </p>
      ))}

      <Section title="Scores" note="0 to 100, at the time of the decision">
        <Scores placement={placement} verdicts={verdicts.filter((verdict) => !verdict.refusedBy)} />
      </Section>
      <Section
        title="Refusals"
        note={Object.entries(status?.refusals ?? {})
          .map(([filter, clusters]) => `${clusters} by ${filter}`)
          .join(", ")}
      >
        <LoadState loaded={explanation.data} error={explanation.error} />
        {explanation.data?.expired ? (
          <Note>
            The state behind this decision has been compacted. Only the top-ranked members and the number of refusals
            remain.
          </Note>
        ) : (
          explanation.data && <Refusals verdicts={verdicts.filter((verdict) => verdict.refusedBy)} />
        )}
      </Section>
      <Section title="Conditions">
        <Conditions conditions={status?.conditions} />
      </Section>
      <Section title="History">
        <Table
          label="History"
          rows={status?.history ?? []}
          rowKey={(past) => `${past.at} ${past.reason}`}
          empty="No earlier decision."
          columns={[
            { title: "Time", cell: (past) => clock(past.at), class: "time" },
            { title: "Members", cell: (past) => <Shares shares={past.clusters} />, class: "shares" },
            { title: "Reason", cell: (past) => past.reason, class: "muted wide" },
          ]}
        />
      </Section>
    </>
  );
}

function Scores({ placement, verdicts }: { placement: Placement; verdicts: Verdict[] }) {
  const assigned = new Map(placement.spec.clusters?.map((share) => [share.cluster, share.replicas ?? 0]));
  const isChosen = (verdict: Verdict) => assigned.has(verdict.cluster);
  const ranked = verdicts.toSorted(
    (a, b) => Number(isChosen(b)) - Number(isChosen(a)) || (b.total ?? 0) - (a.total ?? 0),
  );
  const runnerUp = ranked.find((verdict) => !isChosen(verdict));
  const scoreBar = (verdict: Verdict, value = 0) => (
    <Bar share={value / 100} tone={isChosen(verdict) ? "accent" : "neutral"}>
      {Math.round(value)}
    </Bar>
  );
  const role = (verdict: Verdict) => {
    const replicas = assigned.get(verdict.cluster);
    if (replicas === undefined) return verdict === runnerUp && <span class="tag neutral">Runner-up</span>;
    return (
      <span class="tag accent">{replicas ? `${readyOn(placement, verdict.cluster)}/${replicas} ready` : "Chosen"}</span>
    );
  };
  const columns: Column<Verdict>[] = [
    {
      title: "Member",
      cell: (verdict) => (
        <>
          <MemberLink name={verdict.cluster} /> {role(verdict)} <small>{verdict.reason}</small>
        </>
      ),
      class: "member",
    },
    { title: "Total", cell: (verdict) => scoreBar(verdict, verdict.total), class: "total" },
    ...(ranked[0]?.scores ?? []).map(({ name, weight }) => ({
      title: name,
      subtitle: `weight ${weight}`,
      cell: (verdict: Verdict) => {
        const score = verdict.scores?.find((candidate) => candidate.name === name);
        return (
          score && (
            <>
              {scoreBar(verdict, score.value)} <small>{score.detail}</small>
            </>
          )
        );
      },
    })),
  ];
  return (
    <div class="scores">
      <Table
        label="Scores"
        rows={ranked}
        columns={columns}
        rowKey={(verdict) => verdict.cluster}
        pageSize={Math.min(assigned.size, 20) + 5}
        empty="No member passed the filters."
      />
    </div>
  );
}

function Refusals({ verdicts }: { verdicts: Verdict[] }) {
  return (
    <Table
      label="Refusals"
      rows={verdicts}
      rowKey={(verdict) => verdict.cluster}
      pageSize={10}
      empty="No member was refused."
      columns={[
        { title: "Member", cell: (verdict) => <MemberLink name={verdict.cluster} />, class: "name" },
        { title: "Filter", cell: (verdict) => <span class="tag warn">{verdict.refusedBy}</span> },
        { title: "Reason", cell: (verdict) => verdict.reason, class: "wide" },
      ]}
    />
  );
}
