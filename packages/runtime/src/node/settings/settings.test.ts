import { expect, test } from "vitest";
import { defineSettings } from "./settings.ts";

const settings = defineSettings({
  dataDir: { type: "text", help: "Where everything is kept" },
  httpPort: { type: "integer", unit: "port", default: 8080, min: 0, max: 65_535, help: "Port of the page" },
  logLevel: { type: "choice", choices: ["debug", "info"], default: "info", help: "Lowest level that is written" },
  masters: { type: "list", default: [], help: "host:port of the masters" },
  isOpen: { type: "boolean", default: false, help: "Whether anybody may sign up" },
  password: {
    type: "text",
    default: "",
    isSecret: true,
    environment: "DFS_PASSWORD",
    help: "First password",
  },
});

const parse = (argv: readonly string[], env: Record<string, string> = {}) => settings.parse({ argv, env });

test("flags win over the environment, the environment over defaults", () => {
  expect(
    parse(["--http-port", "1", "--is-open", "--masters=a:1, b:2"], {
      HOLDFAST_DATA_DIR: "/d",
      HOLDFAST_HTTP_PORT: "2",
      DFS_PASSWORD: "x",
    }),
  ).toEqual({
    kind: "values",
    values: { dataDir: "/d", httpPort: 1, logLevel: "info", masters: ["a:1", "b:2"], isOpen: true, password: "x" },
  });
});

test("all errors are reported together, with their source", () => {
  const parsed = parse(["--http-port", "70000", "--colour", "--log-level=loud", "--is-open", "--is-open", "false"], {
    DFS_PASSWORD: "",
  });
  expect(parsed).toEqual({
    kind: "problems",
    problems: [
      "--colour: no such setting; --help --all lists them",
      "--is-open: given more than once",
      "--data-dir (or HOLDFAST_DATA_DIR) is required: Where everything is kept",
      '--http-port: must be a whole number of port from 0 to 65535, not "70000"',
      '--log-level: must be one of debug, info, not "loud"',
    ],
  });
});

test.each([
  ["--data-dir"],
  ["--data-dir", "--http-port"],
  ["--data-dir", ""],
  ["--http-port", "1.5"],
  ["--http-port", ""],
  ["--is-open=yes"],
])("refuses %j", (...argv) => {
  expect(parse(argv).kind).toBe("problems");
});

test("a mistyped flag is one problem, with a suggestion", () => {
  expect(parse(["--data-dir", "/d", "--http-prot", "1"])).toEqual({
    kind: "problems",
    problems: ['--http-prot: no such setting. Did you mean "--http-port"?'],
  });
});

test("help lists each setting's flag, range, default and custom variable, and secrets are never printed", () => {
  expect(parse(["--help"])).toEqual({ kind: "help" });
  expect(settings.help()).toMatch(/--http-port N +Port of the page \(0 to 65535, default: 8080\)/);
  expect(settings.help()).toMatch(/--password PASSWORD +First password \(variable: DFS_PASSWORD\)/);
  const parsed = parse(["--data-dir", "/d"], { DFS_PASSWORD: "topsecret" });
  expect(parsed.kind === "values" ? settings.printable(parsed.values) : {}).toMatchObject({
    dataDir: "/d",
    password: "(hidden)",
  });
});

test("a flag with an inline value is not taken as the value of the previous flag", () => {
  expect(parse(["--data-dir", "--http-port=1"], { HOLDFAST_DATA_DIR: "/d" })).toEqual({
    kind: "problems",
    problems: ["--data-dir: needs a value"],
  });
});
