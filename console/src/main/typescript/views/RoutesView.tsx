import { paths, url } from "../api/client";
import { useCollection, useQuery, useSuggestions } from "../api/hooks";
import type { ApiObject, MemberCluster, MemberRoute } from "../api/types";
import { millis } from "../format";
import { type MapLink, MemberMap } from "../map/MemberMap";
import { type Health, toMember } from "../model";
import { navigate, type Route } from "../route";
import { LoadState, MemberLink, Note, Section, Status } from "../ui/parts";
import { QueryField, QueryForm } from "../ui/QueryForm";
import { Table } from "../ui/Table";

const POLL_MILLIS = 2000;

const PATHS: Record<MemberRoute["via"], string> = {
  OwnMember: "Own member",
  PodNetwork: "Pod network",
  ManagedGateway: "Managed gateways",
  LoadBalancer: "Load balancer or own gateway",
  None: "None",
};

const STATES: Record<MemberRoute["state"], Health> = {
  Healthy: { tone: "good", label: "Healthy" },
  Drained: { tone: "neutral", label: "Drained" },
  NotServing: { tone: "bad", label: "Member not ready" },
  Unreachable: { tone: "bad", label: "Unreachable" },
  NoEndpoints: { tone: "warn", label: "No ready endpoint" },
  NoRoute: { tone: "warn", label: "No route" },
  NotAllowed: { tone: "neutral", label: "Caller not allowed" },
};

export function RoutesView({ namespace, parameters }: Route) {
  const members = useCollection<MemberCluster>(paths.members).items?.map(toMember);
  const services = useSuggestions<ApiObject>(paths.exports(namespace)).map(
    ({ metadata }) => `${metadata.name}.${metadata.namespace}`,
  );
  const { to = services[0] ?? "", from = members?.[0]?.name ?? "" } = parameters;
  const { data, error } = useQuery<{ port: number; routes?: MemberRoute[] }>(
    to && from && url("portolan/v1/routes", { from, to }),
    "",
    POLL_MILLIS,
  );
  const routes = data?.routes ?? [];
  const links = routes.map((route): MapLink => ({
    from,
    to: route.member,
    millis: route.latencyMillis,
    style: route.state === "Healthy" ? "strong" : "faint",
  }));
  return (
    <div class="pane">
      <QueryForm view="routes" action="Show">
        <QueryField
          label="Service"
          name="to"
          value={to}
          options={services}
          placeholder="SERVICE.NAMESPACE[:PORT]"
          isMain
        />
        <QueryField
          label="Called from"
          name="from"
          value={from}
          options={members?.map((member) => member.name)}
          placeholder="Member"
        />
      </QueryForm>
      {members && (
        <MemberMap
          members={members}
          links={links}
          selected={from}
          onPick={([member]) => navigate("routes", { to, from: member!.name })}
        />
      )}
      <div class="scroll padded">
        {to && from ? (
          <LoadState loaded={data} error={error} />
        ) : (
          <Note>Enter an exported service, and the member that calls it.</Note>
        )}
        {data && (
          <Section title="Routes" note={`from ${from} to port ${data.port}`}>
            <Table
              label="Routes"
              rows={routes}
              rowKey={(route) => route.member}
              empty="No member exports this port."
              columns={[
                { title: "Member", cell: (route) => <MemberLink name={route.member} />, class: "name" },
                { title: "State", cell: (route) => <Status {...STATES[route.state]} /> },
                { title: "Path", cell: (route) => PATHS[route.via] },
                { title: "Ready endpoints", cell: (route) => route.readyEndpoints ?? 0, class: "number" },
                {
                  title: "Latency",
                  cell: (route) => (route.latencyMillis ? millis(route.latencyMillis) : ""),
                  class: "number",
                },
                {
                  title: "Calling namespaces",
                  cell: (route) => route.namespaces?.join(", ") || "All",
                  class: "wide muted",
                },
              ]}
            />
          </Section>
        )}
      </div>
    </div>
  );
}
