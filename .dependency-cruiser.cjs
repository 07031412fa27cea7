// Defines what each directory may import, and what to do when a rule fires. test/arch proves that each rule can fire.
const TIERS = "sensors|collector|viewer|triggers|storage";
const BASE_PACKAGES = "^node_modules/pino/";
const BROWSER_PACKAGES = "^node_modules/(preact|@preact|@codemirror|@lezer|@prometheus-io)/";
/** Modules that also run in a browser. */
const PORTABLE = [
  "^core/(model|chart|runbooks)/",
  "^core/config/(glob|host-pattern)\\.ts$",
  "^core/difference/summary\\.ts$",
  "^core/jobs/(allocation|diagnosis|failed-hosts)\\.ts$",
  "^core/promql/(labels|parse/literals)\\.ts$",
];
const RRD_ENGINE = "^storage/rrd-ts/";
const SOCKETS_AND_FILES =
  "^(node:)?(fs|fs/promises|os|child_process|net|tls|dgram|dns|dns/promises|http|https|http2|worker_threads|cluster)$";

/** @type {import("dependency-cruiser").IConfiguration} */
module.exports = {
  forbidden: [
    {
      name: "no-cycles",
      severity: "error",
      comment: "Move what both sides need into a third file.",
      from: {},
      to: { circular: true },
    },
    {
      name: "model-is-leaf",
      severity: "error",
      comment: "core/model imports only itself. Code that needs more belongs in core/wire, core/base or a tier.",
      from: { path: "^core/model/" },
      to: { pathNot: "^core/model/" },
    },
    {
      name: "wire-sees-only-model",
      severity: "error",
      comment:
        "core/wire only converts between bytes and the model. Sockets and files belong to the tier that owns them.",
      from: { path: "^core/wire/" },
      to: { pathNot: "^(core/(wire|model)|node_modules/(fast-xml-parser|zod))/" },
    },
    {
      name: "core-sees-no-tier",
      severity: "error",
      comment: "Code that all tiers share must not depend on any of them.",
      from: { path: "^core/" },
      to: { path: `^(cli|app|${TIERS})/` },
    },
    {
      name: "base-is-leaf",
      severity: "error",
      comment: "core/base may use node:*, pino and core/model.",
      from: { path: "^core/base/" },
      to: { pathNot: ["^core/(base|model)/", BASE_PACKAGES], dependencyTypesNot: ["core"] },
    },
    {
      name: "tiers-do-not-meet",
      severity: "error",
      comment: "Declare the two or three methods you need in your own tier and let app/ pass them in.",
      from: { path: `^(${TIERS})/` },
      to: { path: `^(${TIERS})/`, pathNot: "^$1/" },
    },
    {
      name: "nobody-imports-cli",
      severity: "error",
      comment: "cli/ is the top level. Move what others need into app/ or core/.",
      from: { pathNot: "^(cli|test|scripts/reference)/" },
      to: { path: "^cli/" },
    },
    {
      name: "tiers-see-no-app",
      severity: "error",
      comment: "app/ connects the tiers, so no tier may depend on it. Let app/ pass in what you need.",
      from: { path: `^(${TIERS})/` },
      to: { path: "^app/" },
    },
    {
      name: "window-sees-no-log-or-spill",
      severity: "error",
      comment: "The log and the spill read from the window. Move what all three need into samples/window.",
      from: { path: "^collector/samples/window/" },
      to: { path: "^collector/samples/(log|spill)/" },
    },
    {
      name: "people-and-jobs-see-no-server",
      severity: "error",
      comment: "Servers call people and jobs, not the reverse. Handler types are in core/control-port.",
      from: { path: "^collector/(people|jobs)/" },
      to: { path: "^collector/serve/" },
    },
    {
      name: "nobody-imports-the-entry-point",
      severity: "error",
      comment: "cli/grate.ts runs when it is loaded.",
      from: {},
      to: { path: "^cli/grate\\.ts$" },
    },
    {
      name: "rrd-engine-stands-alone",
      severity: "error",
      comment: "rrd-ts is a standalone package. Code that depends on the project belongs in storage/gmetad.",
      from: { path: RRD_ENGINE, pathNot: `${RRD_ENGINE}test/` },
      to: { pathNot: [RRD_ENGINE], dependencyTypesNot: ["core"] },
    },
    {
      name: "rrd-engine-by-its-name",
      severity: "error",
      comment: 'Import from "rrd-ts"; if something is missing, export it from storage/rrd-ts/index.ts.',
      from: { pathNot: RRD_ENGINE },
      to: { path: RRD_ENGINE, pathNot: `${RRD_ENGINE}test/`, dependencyTypesNot: ["aliased"] },
    },
    {
      name: "collector-is-platform-free",
      severity: "error",
      comment: "Only servers, sign-in methods, the audit log and tokens touch sockets and files; inject a port.",
      from: { path: "^collector/", pathNot: "^collector/(?:serve/|people/(?:sign-in/|audit-|token\\.ts$))" },
      to: { path: SOCKETS_AND_FILES },
    },
    {
      name: "no-test-code-in-product",
      severity: "error",
      comment: "Move what the product needs out of test/.",
      from: { pathNot: `^(test/|vitest\\.config)|${RRD_ENGINE}test/` },
      to: { path: `^test/|${RRD_ENGINE}test/` },
    },
    {
      name: "web-sees-no-node",
      severity: "error",
      comment:
        "viewer/web, viewer/api and viewer/chart run in a browser, so they may import only types from code that needs Node.",
      from: { path: "^viewer/(web|api|chart)/" },
      to: { pathNot: ["^viewer/(web|api|chart)/", ...PORTABLE, BROWSER_PACKAGES], dependencyTypesNot: ["type-only"] },
    },
    {
      name: "server-sees-no-web",
      severity: "error",
      comment: "Browser code is built by Vite and served as files.",
      from: { pathNot: "^(viewer/web/|test/)" },
      to: { path: "^viewer/web/" },
    },
    {
      name: "no-dev-package-in-product",
      severity: "error",
      comment: "Move the package to dependencies, or the code to test/.",
      from: { path: `^(cli|app|core|${TIERS})/`, pathNot: "^viewer/web/|/build\\.mjs$" },
      to: { dependencyTypes: ["npm-dev"], dependencyTypesNot: ["type-only", "triple-slash-type-reference"] },
    },
    {
      name: "not-to-unresolvable",
      severity: "error",
      comment: "The import cannot be resolved.",
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^(dist/|storage/rrd-ts/dist/|test/arch/seeded)" },
    enhancedResolveOptions: { conditionNames: ["import", "types", "node", "default"], exportsFields: ["exports"] },
  },
};
