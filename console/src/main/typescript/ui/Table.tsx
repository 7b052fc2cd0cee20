import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { number } from "../format";
import { Note } from "./parts";

export interface Column<T> {
  title: string;
  subtitle?: string;
  cell: (row: T) => ComponentChildren;
  class?: string;
}

interface Props<T> {
  label: string;
  rows: T[];
  columns: Column<T>[];
  rowKey: (row: T) => string;
  empty: string;
  /** Makes each row a link. */
  link?: (row: T) => string;
  selected?: string;
  pageSize?: number;
}

/** A table that renders one page of rows at first, so that its cost does not grow with the fleet. */
export function Table<T>({ label, rows, columns, rowKey, empty, link, selected, pageSize = 50 }: Props<T>) {
  const [limit, setLimit] = useState(pageSize);
  if (rows.length === 0) return <Note>{empty}</Note>;
  const shown = rows.slice(0, limit);
  // The table is one tab stop, and the arrow keys move within it.
  const tabStop = shown.find((row) => rowKey(row) === selected) ?? shown[0];
  return (
    <>
      <table aria-label={label} class={link && "linked"} onKeyDown={link && moveFocus}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th scope="col" class={column.class}>
                {column.title} {column.subtitle && <small>{column.subtitle}</small>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map((column, index) => (
                <td class={column.class}>
                  {link && index === 0 ? (
                    <a
                      class="row-link"
                      href={link(row)}
                      tabIndex={row === tabStop ? 0 : -1}
                      aria-current={rowKey(row) === selected}
                    >
                      {column.cell(row)}
                    </a>
                  ) : (
                    column.cell(row)
                  )}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <button class="more" onClick={() => setLimit(limit + 100)}>
          Show more ({number(limit)} of {number(rows.length)})
        </button>
      )}
    </>
  );
}

function moveFocus(event: KeyboardEvent) {
  const links = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>(".row-link")];
  const current = links.indexOf(event.target as HTMLElement);
  const targets: Record<string, number> = {
    ArrowDown: current + 1,
    ArrowUp: current - 1,
    Home: 0,
    End: links.length - 1,
  };
  const next = links[targets[event.key] ?? -1];
  if (!next) return;
  event.preventDefault();
  next.focus();
}
