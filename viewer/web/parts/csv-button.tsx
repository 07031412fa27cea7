import { saveFile } from "./save-file.js";

interface Props {
  /** File name without its extension. */
  readonly name: string;
  readonly isDisabled?: boolean;
  readonly csv: () => string;
}

/** A button that downloads a page's data as CSV. */
export function CsvButton({ name, isDisabled = false, csv }: Props) {
  const save = () => saveFile(`${name}.csv`, new Blob([csv()], { type: "text/csv" }));
  return (
    <button type="button" class="button" disabled={isDisabled} onClick={save}>
      CSV
    </button>
  );
}
