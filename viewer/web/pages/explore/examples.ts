/** Example queries for the Explore page. */

interface Example {
  readonly query: string;
  readonly title: string;
  readonly metrics: readonly string[];
}

const EXAMPLES: readonly Example[] = [
  {
    title: "The five busiest hosts right now, by load per core",
    query: "load_one / cpu_num and topk(5, load_one @ end() / cpu_num @ end())",
    metrics: ["load_one", "cpu_num"],
  },
  {
    title: "CPU use by rack",
    query: "avg by (rack) (cpu_user + cpu_system)",
    metrics: ["cpu_user", "cpu_system"],
  },
  {
    title: "Free memory by rack",
    query: "100 * sum by (rack) (mem_free) / sum by (rack) (mem_total)",
    metrics: ["mem_free", "mem_total"],
  },
  {
    title: "Highest temperature within an hour",
    query: "max(max_over_time(cpu_temp[1h]))",
    metrics: ["cpu_temp"],
  },
  { title: "Hosts up", query: "sum by (cluster) (up)", metrics: [] },
];

/** Returns the examples whose metrics are all available. */
export function listExamples(metrics: readonly string[]): readonly Example[] {
  return EXAMPLES.filter((example) => example.metrics.every((name) => metrics.includes(name)));
}
