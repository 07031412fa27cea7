import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { requireProtectedPath } from "../../../../collector/people/sign-in/socket-path.js";

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "grate-mux-"));
  for (const [name, mode] of Object.entries({ private: 0o755, sticky: 0o1777, open: 0o777, "open/sub": 0o755 })) {
    mkdirSync(join(root, name));
    chmodSync(join(root, name), mode);
    writeFileSync(join(root, name, "mux"), "");
  }
  symlinkSync(join(root, "open/mux"), join(root, "private/link"));
});
afterAll(() => rmSync(root, { recursive: true }));

test.each(["private/mux", "private/missing", "sticky/mux"])("accepts %s", (path) => {
  expect(() => requireProtectedPath(join(root, path))).not.toThrow();
});

test.each(["open/mux", "open/sub/mux", "sticky/missing", "sticky/missing/mux", "private/link"])(
  "rejects %s",
  (path) => {
    expect(() => requireProtectedPath(join(root, path))).toThrow("because everybody can write to");
  },
);
