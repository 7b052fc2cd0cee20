import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { keyOf, type Snapshot } from "../api/informer";
import type { ApiObject, WorkloadReference } from "../api/types";
import { count, matches } from "../format";
import type { Health } from "../model";
import { href } from "../route";
import { Filter, LoadState, Note, Status } from "./parts";
import { Table } from "./Table";

interface Props<T> {
  noun: "workload" | "rollout";
  collection: Snapshot<T>;
  selected?: string;
  statusTitle: string;
  health: (item: T) => Health;
  /** Further words that the filter matches. */
  keywords?: (item: T) => string[];
  order?: (a: T, b: T) => number;
  /** The text for an empty collection. */
  empty: string;
  /** The text after the name of a selected object that does not exist. */
  missing: string;
  detail: (item: T) => ComponentChildren;
}

/** A filtered list of objects that each belong to a workload, beside the details of the selected one. */
export function WorkloadList<T extends ApiObject & { spec: { workload: WorkloadReference } }>(props: Props<T>) {
  const { noun, collection, selected, health, keywords = () => [], order = () => 0 } = props;
  const { items, error } = collection;
  const [filter, setFilter] = useState("");
  const shown = (items ?? [])
    .filter((item) => matches(filter, keyOf(item), health(item).label, ...keywords(item)))
    .sort(order);
  const current = selected ? items?.find((item) => keyOf(item) === selected) : shown[0];
  return (
    <div class="split list-left">
      <div class="pane">
        <div class="toolbar">
          <Filter label={`Filter ${noun}s`} value={filter} onChange={setFilter} />
          <span class="muted">{count(shown.length, noun)}</span>
        </div>
        <LoadState loaded={items} error={error} />
        <div class="scroll">
          {items && (
            <Table
              label={noun === "workload" ? "Workloads" : "Rollouts"}
              rows={shown}
              rowKey={keyOf}
              link={(item) => href(`${noun}s`, { selected: keyOf(item) })}
              selected={current && keyOf(current)}
              empty={items.length ? `No ${noun} matches.` : props.empty}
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
                { title: props.statusTitle, cell: (item) => <Status {...health(item)} /> },
              ]}
            />
          )}
        </div>
      </div>
      <aside class="pane detail" aria-label="Details">
        {current ? props.detail(current) : items && selected && <Note>{`${selected} ${props.missing}`}</Note>}
      </aside>
    </div>
  );
}
