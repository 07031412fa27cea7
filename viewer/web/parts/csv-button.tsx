interface Props {
  /** File name without its extension. */
  readonly name: string;
  readonly isDisabled?: boolean;
  readonly csv: () => string;
}

/** A button that downloads a page's data as CSV. */
export function CsvButton({ name, isDisabled = false, csv }: Props) {
  const save = () => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([csv()], { type: "text/csv" }));
    link.download = `${name}.csv`.replace(/[^\w.-]+/g, "_");
    link.click();
    URL.revokeObjectURL(link.href);
  };
  return (
    <button type="button" class="button" disabled={isDisabled} onClick={save}>
      CSV
    </button>
  );
}
