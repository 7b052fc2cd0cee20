import { useState } from "preact/hooks";
import { paths } from "../api/client";
import { useCollection } from "../api/hooks";
import { keyOf } from "../api/informer";
import type { KubernetesEvent } from "../api/types";
import { clock, count, matches } from "../format";
import { workloadName } from "../model";
import type { Route } from "../route";
import { Filter, LoadState, Status } from "../ui/parts";
import { type Column, Table } from "../ui/Table";

export function EventsView({ namespace }: Route) {
  const { items, error } = useCollection<KubernetesEvent>(paths.events(namespace));
  const [filter, setFilter] = useState("");
  const [warningsOnly, setWarningsOnly] = useState(false);
  const shown = (items ?? []).filter(
    (event) =>
      (!warningsOnly || event.type === "Warning") &&
      matches(filter, event.metadata.namespace, subject(event), event.reason, event.message),
  );
  return (
    <div class="pane">
      <div class="toolbar">
        <Filter label="Filter events" value={filter} onChange={setFilter} />
        <label>
          <input type="checkbox" checked={warningsOnly} onChange={() => setWarningsOnly(!warningsOnly)} /> Warnings only
        </label>
        <span class="muted">{count(shown.length, "event")}</span>
      </div>
      <LoadState loaded={items} error={error} />
      <div class="scroll">{items && <EventTable events={shown} withSubject />}</div>
    </div>
  );
}

const subject = ({ involvedObject }: KubernetesEvent) => (involvedObject?.kind ? workloadName(involvedObject) : "");

const timeOf = (event: KubernetesEvent) => event.lastTimestamp ?? event.metadata.creationTimestamp ?? "";

/** Timestamps have whole seconds, so the revision orders the events within one. */
const newestFirst = (a: KubernetesEvent, b: KubernetesEvent) =>
  Date.parse(timeOf(b)) - Date.parse(timeOf(a)) ||
  Number(b.metadata.resourceVersion) - Number(a.metadata.resourceVersion);

export function EventTable({
  events,
  withSubject,
  pageSize,
}: {
  events: KubernetesEvent[];
  withSubject?: boolean;
  pageSize?: number;
}) {
  const subjectColumns: Column<KubernetesEvent>[] = [
    { title: "Namespace", cell: (event) => event.involvedObject?.namespace, class: "name muted" },
    { title: "Object", cell: subject, class: "name" },
  ];
  const columns: Column<KubernetesEvent>[] = [
    { title: "Time", cell: (event) => clock(timeOf(event)), class: "time" },
    {
      title: "Reason",
      cell: ({ type, reason = "" }) =>
        type === "Warning" ? (
          <Status tone="warn" label={`Warning: ${reason}`} />
        ) : (
          <Status tone="neutral" label={reason} />
        ),
      class: "name",
    },
    ...(withSubject ? subjectColumns : []),
    {
      title: "Message",
      cell: ({ message, count = 1 }) => (
        <>
          {message} {count > 1 && <span class="tag neutral">{count} times</span>}
        </>
      ),
      class: "wide",
    },
  ];
  return (
    <Table
      label="Events"
      rows={events.toSorted(newestFirst)}
      columns={columns}
      rowKey={keyOf}
      pageSize={pageSize}
      empty="No events."
    />
  );
}
