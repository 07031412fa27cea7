import { describe, expect, test } from "vitest";
import { z } from "zod";
import { commandsSchema, resourcesSchema } from "../../triggers/actions/config.js";
import {
  findReferenceProblems,
  listEnabledTriggers,
  receiversSchema,
  triggerFilesSchema,
  triggersSchema,
} from "../../triggers/config.js";
import { policySchema } from "../../triggers/policy/config.js";

const email = { type: "email", smtp: "smtp://mail:25", from: "grate@khab", to: ["root@khab"] };
const trigger = { name: "hot", when: "cpu_temp > 70" };

describe("receivers", () => {
  test.each<[string, object]>([
    ["smtp://mail:25", { host: "mail", port: 25, secure: false }],
    ["smtp://mail", { host: "mail", port: 25, secure: false }],
    ["smtps://mail.example.org", { host: "mail.example.org", port: 465, secure: true }],
    ["smtps://mail:2465/", { host: "mail", port: 2465, secure: true }],
    ["smtp://[::1]:2525", { host: "::1", port: 2525, secure: false }],
    ["smtp://10.0.0.1:2525", { host: "10.0.0.1", port: 2525, secure: false }],
  ])("parses %s", (smtp, server) => {
    expect(receiversSchema.parse({ ops: { ...email, smtp } })["ops"]).toEqual({ ...email, smtp: server });
  });

  test("accepts a user name with a password file over verified TLS", () => {
    const ops = { ...email, user: "grate", password: { file: "/etc/grate/smtp" }, tls: "verified" };
    expect(receiversSchema.parse({ ops })["ops"]).toMatchObject({
      user: "grate",
      password: { file: "/etc/grate/smtp" },
    });
  });

  test.each<[string, object, string[], string]>([
    ["no type", { ...email, type: undefined }, ["ops", "type"], ""],
    ["unknown type", { ...email, type: "pager" }, ["ops", "type"], ""],
    ["unknown key", { ...email, cc: "a@b" }, ["ops"], "cc"],
    ["no server", { ...email, smtp: "mail:25" }, ["ops", "smtp"], "expected an SMTP server such as"],
    ["http", { ...email, smtp: "http://mail" }, ["ops", "smtp"], "expected an SMTP server such as"],
    ["port 0", { ...email, smtp: "smtp://mail:0" }, ["ops", "smtp"], "expected an SMTP server"],
    ["an out-of-range port", { ...email, smtp: "smtp://mail:65536" }, ["ops", "smtp"], "expected an SMTP server"],
    [
      "a password in the URL",
      { ...email, smtp: "smtp://u:p@mail" },
      ["ops", "smtp"],
      'put credentials in "user" and "password"',
    ],
    ["a plaintext password", { ...email, user: "u", password: "p" }, ["ops", "password"], "expected a secret"],
    ["user alone", { ...email, user: "u" }, ["ops", "password"], "user and password must be set together"],
    [
      "password alone",
      { ...email, password: { file: "p" } },
      ["ops", "user"],
      "user and password must be set together",
    ],
    ["nobody", { ...email, to: [] }, ["ops", "to"], ""],
    ["a string as `to`", { ...email, to: "root@khab" }, ["ops", "to"], ""],
    ["no address", { ...email, to: ["root"] }, ["ops", "to", "0"], "expected an email address"],
    ["two addresses in one string", { ...email, to: ["a@b,c@d"] }, ["ops", "to", "0"], "expected an email address"],
    ["a header in an address", { ...email, from: "a@b\r\nBcc: c@d" }, ["ops", "from"], "expected an email address"],
    ["a display name", { ...email, from: "Grate <a@b>" }, ["ops", "from"], "expected an email address"],
    ["smtps without TLS", { ...email, smtp: "smtps://m", tls: "never" }, ["ops", "tls"], '"never" cannot be used'],
    ["bad tls", { ...email, tls: "maybe" }, ["ops", "tls"], "verified"],
  ])("rejects %s", (_what, ops, path, message) => {
    expect(getIssue(receiversSchema, { ops })).toEqual({ path, message: expect.stringContaining(message) });
  });

  test("rejects an invalid name", () => {
    expect(receiversSchema.safeParse({ "../x": email }).success).toBe(false);
  });
});

describe("commands", () => {
  test("applies the defaults", () => {
    expect(commandsSchema.parse({ drain: { run: ["/bin/true"] } })["drain"]).toEqual({
      run: ["/bin/true"],
      description: "",
      timeout: 30_000,
      hosts: ["*"],
      "verify-within": 600_000,
      "dry-run": false,
      "in-use-for": 86_400_000,
      env: {},
    });
  });

  test("accepts all keys", () => {
    const drain = {
      run: ["scontrol", "update", "NodeName={{host}}", "Reason={{ trigger }}", "{{cluster}}{{severity}}{{incident}}"],
      timeout: "1m30s",
      hosts: ["node*", "head"],
      "in-use-for": "1h",
      "only-if": ["/bin/test", "{{host}}"],
      undo: ["/bin/true"],
      "verify-within": "5m",
      "dry-run": true,
      needs: ["drain@khab", "network"],
      env: { SLURM_CONF: "/etc/slurm/slurm.conf" },
    };
    const parsed = { ...drain, description: "", timeout: 90_000, "in-use-for": 3_600_000, "verify-within": 300_000 };
    expect(commandsSchema.parse({ drain })["drain"]).toEqual(parsed);
  });

  const run = ["/bin/true"];
  test.each<[string, object, string[], string]>([
    ["empty argv", { run: [] }, ["drain", "run"], "expected a program and its arguments"],
    ["empty program", { run: [""] }, ["drain", "run", "0"], "expected a program with its full path"],
    ["a shell command line", { run: "/bin/true" }, ["drain", "run"], ""],
    ["relative path", { run: ["./a"] }, ["drain", "run", "0"], "expected a program with its full path"],
    ["a placeholder as the program", { run: ["{{host}}"] }, ["drain", "run", "0"], "expected a program"],
    [
      "unknown placeholder",
      { run: ["/a", "{{metric}}"] },
      ["drain", "run", "1"],
      '"{{metric}}" is unknown, expected one of {{host}}',
    ],
    ["open braces", { run: ["/a", "x{{host"] }, ["drain", "run", "1"], "braces do not match"],
    ["closing braces", { run: ["/a", "host}}"] }, ["drain", "run", "1"], "braces do not match"],
    ["NUL", { run: ["/a", "b\0"] }, ["drain", "run", "1"], "must not contain NUL"],
    ["timeout", { run, timeout: "0s" }, ["drain", "timeout"], "out of range"],
    ["a number as the timeout", { run, timeout: 30 }, ["drain", "timeout"], "expected a duration"],
    ["no hosts", { run, hosts: [] }, ["drain", "hosts"], ""],
    ["variable name", { run, env: { "A=B": "" } }, ["drain", "env", "A=B"], ""],
    ["Grate's own variables", { run, env: { GRATE_HOST: "" } }, ["drain", "env", "GRATE_HOST"], ""],
    ["unknown key", { run, shell: true }, ["drain"], "shell"],
    ["an undo without only-if", { run, undo: run }, ["drain", "undo"], '"undo" requires "only-if"'],
    [
      "a verify expression that is not a condition",
      { run, verify: "up ==" },
      ["drain", "verify"],
      "found the end of the query",
    ],
    [
      "a rack-level verify condition",
      { run, verify: "avg by (rack) (x) > 1" },
      ["drain", "verify"],
      'has no label "host"',
    ],
    ["a needs entry without a name", { run, needs: ["@khab"] }, ["drain", "needs", "0"], "expected a name such as"],
  ])("rejects %s", (_what, drain, path, message) => {
    expect(getIssue(commandsSchema, { drain })).toEqual({ path, message: expect.stringContaining(message) });
  });
});

describe("triggers", () => {
  test("applies the defaults", () => {
    expect(triggersSchema.parse([trigger])).toEqual([
      {
        name: "hot",
        enabled: true,
        when: { text: "cpu_temp > 70", expression: expect.objectContaining({ kind: "binary", operator: ">" }) },
        forMs: 0,
        severity: "warning",
        on: { cluster: ["*"], host: ["*"], except: [] },
        "group-by": ["cluster"],
        run: [],
        overdue: "unknown",
        isInfraOnly: false,
      },
    ]);
    expect(triggersSchema.parse(undefined)).toEqual([]);
    expect(triggerFilesSchema.parse(undefined)).toEqual([]);
  });

  test("accepts all keys", () => {
    const complete = {
      ...trigger,
      for: "1m",
      recover: "cpu_temp < 65",
      severity: "critical",
      on: { cluster: "khab", host: ["node*", "gpu?"] },
      notify: ["ops"],
      run: ["drain"],
    };
    expect(triggersSchema.parse([complete])[0]).toMatchObject({
      forMs: 60_000,
      recover: { text: "cpu_temp < 65" },
      severity: "critical",
      on: { cluster: ["khab"], host: ["node*", "gpu?"] },
      notify: ["ops"],
      run: ["drain"],
    });
  });

  test.each<[string, object, string[], string]>([
    ["no name", { when: "x > 1" }, ["0", "name"], ""],
    ["no condition", { name: "hot" }, ["0", "when"], "expected a condition such as"],
    ["a number as the condition", { ...trigger, when: 5 }, ["0", "when"], "expected a condition such as"],
    ["severity", { ...trigger, severity: "bad" }, ["0", "severity"], ""],
    ["for", { ...trigger, for: "soon" }, ["0", "for"], '"soon" is not a duration'],
    ["on", { ...trigger, on: { hosts: "a" } }, ["0", "on"], "hosts"],
    ["a duplicate receiver", { ...trigger, notify: ["a", "a"] }, ["0", "notify"], "names must be unique"],
    ["a duplicate command", { ...trigger, run: ["a", "a"] }, ["0", "run"], "names must be unique"],
    ["an empty pattern", { ...trigger, on: { host: "" } }, ["0", "on", "host"], ""],
  ])("rejects %s", (_what, entry, path, message) => {
    expect(getIssue(triggersSchema, [entry])).toEqual({ path, message: expect.stringContaining(message) });
  });

  test.each(["when", "recover"])("reports the position of an error in %s", (key) => {
    const result = triggersSchema.safeParse([{ ...trigger, [key]: "cpu_temp = 70" }]);
    expect(result.error?.issues).toEqual([
      {
        code: "custom",
        path: [0, key],
        params: { offset: 9 },
        message: 'found "=", write "==" to compare',
      },
    ]);
  });
});

describe("built-in triggers", () => {
  const findActive = (triggers: object[], name: string) =>
    listEnabledTriggers({ triggers: triggersSchema.parse(triggers) }).filter((candidate) => candidate.name === name);

  test("enables the built-in triggers for every receiver by default", () => {
    expect(listEnabledTriggers({ triggers: [] }).map(({ name, forMs, notify }) => [name, forMs, notify])).toEqual([
      ["host-down", 900_000, undefined],
      ["not-measuring", 900_000, undefined],
      ["place-silent", 0, undefined],
      ["many-hosts-down", 600_000, undefined],
      ["cluster-down", 180_000, undefined],
      ["many-hosts-drained", 0, undefined],
      ["host-drained", 0, undefined],
      ["source-failing", 300_000, undefined],
      ["receiver-failing", 300_000, undefined],
      ["series-discarded", 0, undefined],
      ["part-failing", 300_000, undefined],
      ["collector-log", 0, undefined],
      ["collector-memory", 0, undefined],
      ["collector-journal", 0, undefined],
      ["collector-archive", 60_000, undefined],
      ["gmetad-silent", 0, undefined],
      ["collector-history", 0, undefined],
      ["upgrade-failed", 0, undefined],
    ]);
  });

  test.each<[string, object, object]>([
    [
      "host-down",
      { for: "1h" },
      { forMs: 3_600_000, severity: "warning", inSmallClusters: { forMs: 3_600_000, severity: "critical" } },
    ],
    [
      "host-down",
      { severity: "info" },
      { forMs: 900_000, severity: "info", inSmallClusters: { forMs: 300_000, severity: "info" } },
    ],
    ["host-down", { on: { host: "login*" } }, { on: { host: ["login*"] }, when: { text: "up == 0" }, forMs: 900_000 }],
    ["many-hosts-down", { notify: [] }, { notify: [], recover: { text: expect.stringContaining("< 0.02") } }],
    ["cluster-down", { when: "up == 0" }, { when: { text: "up == 0" }, forMs: 0, severity: "warning" }],
  ])("overrides only the configured fields of %s: %j", (name, changes, expected) => {
    const [trigger] = findActive([{ name, ...changes }], name);
    expect(trigger).toMatchObject(expected);
  });

  test("uses Grate's own runbooks unless the configuration specifies another runbook", () => {
    const getRunbook = (changes: object) => findActive([{ name: "host-down", ...changes }], "host-down")[0]?.runbook;
    expect(getRunbook({})).toBe("/runbooks/host-down");
    expect(getRunbook({ runbook: "https://wiki/down" })).toBe("https://wiki/down");
    expect(getRunbook({ runbook: "/runbooks/infra-down" })).toBe("/runbooks/infra-down");
    expect(getRunbook({ when: "up == 0" })).toBeUndefined();
    expect(() => getRunbook({ runbook: "/runbooks/host-dwn" })).toThrow(
      "expected a URL, or the path of a built-in page",
    );
  });

  test.each(["host-down", "cluster-down", "collector-log"])("allows disabling %s by name", (name) => {
    expect(findActive([{ name, enabled: false }], name)).toEqual([]);
  });
});

describe("cross-references", () => {
  const createConfig = (triggers: object[], routes: object[] = []) => ({
    ...policySchema.parse({ routes }),
    receivers: receiversSchema.parse({ ops: email }),
    commands: commandsSchema.parse({ drain: { run: ["/bin/true"] } }),
    resources: {},
    triggers: triggersSchema.parse(triggers),
  });

  test("finds no problems in a valid configuration", () => {
    expect(findReferenceProblems(createConfig([{ ...trigger, notify: ["ops"], run: ["drain"] }]))).toEqual([]);
  });

  test("reports unknown and duplicate names", () => {
    const triggers = [
      { ...trigger, notify: ["ops", "opps"] },
      { ...trigger, run: ["toString"] },
    ];
    expect(findReferenceProblems(createConfig(triggers, [{ notify: ["day"] }]))).toEqual([
      {
        path: ["triggers", 0, "notify", 1],
        message: "there is no receiver called opps, did you mean ops?",
      },
      { path: ["triggers", 1, "name"], message: "duplicate trigger name hot; names must be unique" },
      {
        path: ["triggers", 1, "run", 0],
        message: "there is no command called toString, expected one of those configured: drain",
      },
      {
        path: ["routes", 0, "notify", 0],
        message: "there is no receiver called day, expected one of those configured: ops",
      },
    ]);
  });

  test("says that no receivers are configured when there are none to suggest", () => {
    const problems = findReferenceProblems({ ...createConfig([{ ...trigger, notify: ["ops"] }]), receivers: {} });
    expect(problems[0]?.message).toContain("expected one of those configured: none");
  });
});

test("the schema can be converted to JSON Schema", () => {
  const schema = z.strictObject({
    receivers: receiversSchema,
    commands: commandsSchema,
    resources: resourcesSchema,
    triggers: triggersSchema,
    "trigger-files": triggerFilesSchema,
  });
  const json = JSON.stringify(z.toJSONSchema(schema, { io: "input" }));
  for (const fragment of ['"for"', '"smtp"', "opportunistic"]) expect(json).toContain(fragment);
});

function getIssue(schema: z.ZodType, value: unknown): { path: string[]; message: string } {
  const issue = schema.safeParse(value).error?.issues[0];
  if (issue === undefined) throw new Error(`taken: ${JSON.stringify(value)}`);
  const keys = issue.code === "unrecognized_keys" ? ` ${issue.keys.join(" ")}` : "";
  return { path: issue.path.map(String), message: `${issue.message}${keys}` };
}
