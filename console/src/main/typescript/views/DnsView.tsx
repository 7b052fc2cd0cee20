import { paths, url } from "../api/client";
import { useCollection, useQuery, useSuggestions } from "../api/hooks";
import type { ApiObject, DnsAnswer, GlobalName, MemberCluster } from "../api/types";
import { count } from "../format";
import { type MapLink, MemberMap } from "../map/MemberMap";
import { toMember } from "../model";
import { navigate, type Route } from "../route";
import { LoadState, MemberLink, Note, Section, Status } from "../ui/parts";
import { QueryField, QueryForm } from "../ui/QueryForm";
import { Table } from "../ui/Table";

const POLL_MILLIS = 2000;

export function DnsView({ namespace, parameters }: Route) {
  const members = useCollection<MemberCluster>(paths.members).items?.map(toMember);
  const names = [
    ...useSuggestions<GlobalName>(paths.globalNames(namespace)).map((name) => name.spec.hostname),
    ...useSuggestions<ApiObject>(paths.exports(namespace)).map(
      ({ metadata }) => `${metadata.name}.${metadata.namespace}.svc.clusterset.local`,
    ),
  ];
  const { name = names[0] ?? "", from = "", type = "A" } = parameters;
  const { data: answer, error } = useQuery<DnsAnswer>(
    name && url("portolan/v1/dns", { name, from, type }),
    "",
    POLL_MILLIS,
  );
  const links = (answer?.exporters ?? []).map(({ cluster, latencyMillis, inAnswer }): MapLink => ({
    from: answer?.origin ?? "",
    to: cluster,
    millis: latencyMillis,
    style: inAnswer ? "strong" : "faint",
  }));
  return (
    <div class="pane">
      <QueryForm view="dns" action="Look up">
        <QueryField
          label="Name"
          name="name"
          value={name}
          options={names}
          placeholder="SERVICE.NAMESPACE.svc.clusterset.local"
          isMain
        />
        <QueryField
          label="Seen from"
          name="from"
          value={from}
          options={members?.map((member) => member.name)}
          placeholder={members ? "Member or IP address" : "Member"}
        />
        <label>
          Type{" "}
          <select key={type} name="type">
            {["A", "AAAA", "SRV"].map((option) => (
              <option selected={option === type}>{option}</option>
            ))}
          </select>
        </label>
      </QueryForm>
      {members && (
        <MemberMap
          members={members}
          links={links}
          selected={answer?.origin}
          onPick={([member]) => navigate("dns", { name, type, from: member!.name })}
        />
      )}
      <div class="scroll padded">
        {name ? (
          <LoadState loaded={answer} error={error} />
        ) : (
          <Note>Enter the name of an exported service, or the hostname of a GlobalName.</Note>
        )}
        {answer && <Answer answer={answer} />}
      </div>
    </div>
  );
}

function Answer({ answer }: { answer: DnsAnswer }) {
  const { client, inside, origin, records, exporters } = answer;
  const place = inside ? `in ${origin}` : `outside all members${origin ? `, near ${origin}` : ""}`;
  const part = (listed: unknown[], total: number, noun: string) =>
    (listed.length < total ? `the first ${listed.length} of ` : "") + count(total, noun);
  const isLocalImport = inside && records.length > 0 && !exporters.some((exporter) => exporter.inAnswer);
  return (
    <>
      <p class={`outcome ${records.length ? "accent" : "warn"}`}>
        A client {client ? `at ${client}, ${place},` : place} gets <b>{answer.rcode}</b>.
        {isLocalImport && " The answer is that member's own ServiceImport, which forwards to the exporting members."}
      </p>
      <div class="columns">
        <Section title="Answer" note={part(records, answer.recordCount, "record")}>
          <Table
            label="Answer"
            rows={records}
            rowKey={(record) => record.data}
            empty="The answer is empty."
            columns={[
              { title: "Data", cell: (record) => <code>{record.data}</code> },
              { title: "Type", cell: (record) => record.type },
              { title: "TTL", cell: (record) => `${record.ttl} s`, class: "number" },
            ]}
          />
        </Section>
        <Section title="Exporting members" note={`${part(exporters, answer.exporterCount, "member")}, best first`}>
          <Table
            label="Exporting members"
            rows={exporters}
            rowKey={(exporter) => exporter.cluster}
            empty="No member exports this service."
            columns={[
              { title: "Member", cell: (exporter) => <MemberLink name={exporter.cluster} />, class: "name" },
              {
                title: "Address",
                cell: ({ inAnswer }) =>
                  inAnswer ? (
                    <Status tone="good" label="In the answer" />
                  ) : (
                    <Status tone="neutral" label="Not in the answer" />
                  ),
              },
              { title: "Load", cell: (exporter) => `${exporter.loadPercent}%`, class: "number" },
              { title: "State", cell: (exporter) => exporter.reason, class: "wide muted" },
            ]}
          />
        </Section>
      </div>
    </>
  );
}
