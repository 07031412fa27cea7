import type { ComponentChildren } from "preact";
import { Pending } from "./pending.jsx";
import "./table.css";

interface TableProps<R> {
  readonly title: string;
  /** The column definitions. The first column is the row header. */
  readonly columns: readonly (readonly [heading: string, of: (row: R) => ComponentChildren])[];
  /** The rows, or the request state if they have not been loaded. */
  readonly rows: readonly R[] | { readonly error: string; readonly retry: () => void };
  /** The text shown instead of an empty table. */
  readonly emptyText?: string;
  /** Content below the table. */
  readonly children?: ComponentChildren;
}

/** A titled table that shows a placeholder if its rows are loading or there are no rows. */
export function Table<R>({ title, columns, rows, emptyText, children }: TableProps<R>) {
  const [[, renderName], ...others] = columns as [TableProps<R>["columns"][number], ...TableProps<R>["columns"]];
  return (
    <section class="table-section">
      <h2>{title}</h2>
      {"error" in rows ? (
        <Pending class="" {...rows} />
      ) : rows.length === 0 ? (
        <p class="quiet">{emptyText}</p>
      ) : (
        <div class="sideways">
          <table>
            <thead>
              <tr>
                {columns.map(([heading]) => (
                  <th key={heading} scope="col">
                    {heading}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((row, i) => (
                <tr key={i}>
                  <th scope="row">{renderName(row)}</th>
                  {others.map(([heading, renderCell]) => (
                    <td key={heading}>{renderCell(row)}</td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {children}
    </section>
  );
}
