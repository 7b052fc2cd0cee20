import { useState } from "preact/hooks";
import { paths, url } from "../api/client";
import { useCollection, useQuery } from "../api/hooks";
import { keyOf } from "../api/informer";
import type { Explanation, Placement, Verdict } from "../api/types";
import { clock, count, matches } from "../format";
import { placementHealth, readyOn, workloadName } from "../model";
import { href, type Route } from "../route";
import { Bar, Conditions, Filter, LoadState, MemberLink, Note, Section, Shares, Status } from "../ui/parts";
import { type Column, Table } from "../ui/Table";

export function WorkloadsView({ namespace, parameters: { selected } }: Route) {
  const { items, error } = useCollection<Placement>(paths.placements(namespace));
  const [filter, setFilter] = useState("");
  const shown = (items ?? []).filter((placement) =>
    matches(
      filter,
      keyOf(placement),
      placementHealth(placement).label,
      ...(placement.spec.clusters ?? []).map((share) => share.cluster),
    ),
  );
  const current = selected ? items?.find((placement) => keyOf(placement) === selected) : shown[0];
  return (
    <div class="split list-left">
      <div class="pane">
        <div class="toolbar">
          <Filter label="Filter workloads" value={filter} onChange={setFilter} />
          <span class="muted">{count(shown.length, "workload")}</span>
        </div>
        <LoadState loaded={items} error={error} />
        <div class="scroll">
          {items && (
            <Table
              label="Workloads"
              rows={shown}
              rowKey={keyOf}
              link={(placement) => href("workloads", { selected: keyOf(placement) })}
              selected={current && keyOf(current)}
              empty={items.length ? "No workload matches." : "No workload is placed. A PlacementPolicy must select it."}
              columns={[
                {
                  title: "Workload",
                  cell: ({ spec, metadata }) => (
                    <>
                      {spec.workload.name}{" "}
                      <small>
                        {spec.workload.kind} in {metadata.namespace}
                      </small>
                    </>
                  ),
                },
                { title: "Health", cell: (placement) => <Status {...placementHealth(placement)} /> },
              ]}
            />
          )}
        </div>
      </div>
      <aside class="pane detail" aria-label="Details">
        {current ? (
          <Decision key={keyOf(current)} placement={current} />
        ) : (
          items && selected && <Note>{selected} has no placement.</Note>
        )}
      </aside>
    </div>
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
