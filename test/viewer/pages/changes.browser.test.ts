/** Tests signing in and making changes through the pages, against the real collector from `grate demo`. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { Role } from "../../../core/model/people/people.js";
import { type RunningGrate, startGrate } from "../../cli/entry-point.js";
import { grate } from "../../cli/in-process.js";
import { findAxeViolations } from "../support/axe.js";
import { DESKTOP, describeInChromium, openBrowser, PHONE } from "../support/browser-pages.js";

describeInChromium("making changes through the pages", () => {
  const temporary = mkdtempSync(join(tmpdir(), "grate-changes-"));
  let demo: RunningGrate;
  let browser: Browser;
  /** The base URL, with a trailing slash. */
  let base = "";
  /** ID of the hot-host incident. */
  let incident = "";
  const opened: Page[] = [];

  const createSignInLink = async (name: string, role: Role) => {
    const state = join(temporary, readdirSync(temporary)[0] ?? "");
    return (await grate(["sign-in", "--as", name, "--role", role, "--state", state])).stdout.trim();
  };

  /** Opens a page in a new browser context. */
  async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await browser.newContext({ viewport: DESKTOP, reducedMotion: "reduce", ...options });
    const page = await context.newPage();
    opened.push(page);
    await page.goto(`${base}${path}`);
    return page;
  }

  async function openAs(name: string, role: Role, path: string, options?: BrowserContextOptions): Promise<Page> {
    const page = await open("status", options);
    await page.goto(await createSignInLink(name, role));
    await page.getByTestId("user").getByText(name).waitFor();
    await page.goto(`${base}${path}`);
    return page;
  }

  const getForm = (page: Page) => page.getByTestId("acknowledge-form");
  const getConfirmation = (page: Page) => page.getByTestId("done");
  const getRow = (page: Page) => page.locator(`[data-testid=incident][data-id="${incident}"]`);
  const isHandled = (page: Page, state: "firing" | "handled") =>
    getRow(page)
      .and(page.locator(`[data-state=${state}]`))
      .waitFor();

  beforeAll(async () => {
    demo = startGrate(["demo", "--hosts", "40", "--listen", "127.0.0.1:0"], { TMPDIR: temporary });
    await demo.until(({ stdout }) => stdout().endsWith("\n"));
    browser = await openBrowser();
    base = new URL("/", await createSignInLink("op1", "operator")).href;
    const page = await open("alerts");
    incident = (await page.locator("[data-trigger=cpu-too-hot]").first().getAttribute("data-id")) ?? "";
  });
  afterEach(async () => {
    for (const page of opened.splice(0)) await page.context().close();
  });
  afterAll(async () => {
    await browser?.close();
    await demo.kill();
    rmSync(temporary, { recursive: true });
  });

  test("a user can follow an email link, sign in without losing typed text, acknowledge, and undo", async () => {
    const page = await open(`alerts?id=${incident}&do=ack`);
    await getForm(page).getByRole("textbox", { name: "Note" }).fill("fan ordered");
    await getForm(page).getByRole("link", { name: "Sign in to do this" }).click();
    await page.getByText("grate sign-in", { exact: true }).waitFor();
    const other = await page.context().newPage();
    await other.goto(await createSignInLink("op1", "operator"));
    await other.getByTestId("user").getByText("op1").waitFor();
    expect(other.url()).toBe(base);
    // While the other tab is open, this one may get no animation frames, and a click waits for those.
    await other.close();
    await page.bringToFront();
    await page.evaluate(() => dispatchEvent(new Event("focus")));
    await getForm(page).getByRole("button", { name: "Acknowledge", exact: true }).waitFor();
    expect(await getForm(page).getByRole("textbox", { name: "Note" }).inputValue()).toBe("fan ordered");
    await isHandled(page, "firing");
    await getForm(page).getByRole("button", { name: "Acknowledge", exact: true }).click();
    await isHandled(page, "handled");
    expect(await getRow(page).textContent()).toMatch(/Acknowledged by op1 at .*fan ordered/);
    await getConfirmation(page).getByRole("button", { name: "Undo", exact: true }).click();
    await isHandled(page, "firing");
  });

  test("acknowledging works with the keyboard alone", async () => {
    const page = await openAs("op1", "operator", "alerts");
    await getRow(page).locator("h2 a").focus();
    await page.keyboard.press("a");
    await expect.poll(() => page.evaluate(() => document.activeElement?.tagName)).toBe("INPUT");
    await page.keyboard.type("sat us");
    await page.keyboard.press("Enter");
    await isHandled(page, "handled");
    await page.keyboard.press("u");
    await isHandled(page, "firing");
  });

  test("an acknowledged row stays under the pointer, can also be silenced, and can be unacknowledged", async () => {
    const page = await openAs("op1", "operator", `alerts?id=${incident}&do=ack`);
    const first = page.getByTestId("incident").first();
    await getForm(page).getByRole("button", { name: "Acknowledge", exact: true }).click();
    await isHandled(page, "handled");
    expect(await first.getAttribute("data-id")).toBe(incident);
    await page.mouse.move(0, 0);
    await expect.poll(() => first.getAttribute("data-id")).not.toBe(incident);
    await getRow(page).getByRole("link", { name: "Silence", exact: true }).waitFor();

    await page.goto(`${base}host/khab/${await getRow(page).locator(".row-name p a").innerText()}`);
    const alert = page.getByTestId("host-alert").filter({ hasText: "cpu-too-hot" });
    await alert.getByText("acknowledged by op1").waitFor();
    await alert.getByRole("link", { name: "Silence", exact: true }).waitFor();
    await alert.getByRole("button", { name: "Withdraw" }).click();
    await alert.getByRole("button", { name: "Really withdraw?" }).click();
    await alert.getByRole("link", { name: "Acknowledge", exact: true }).waitFor();
  });

  test("when two users acknowledge the same incident, the second user sees who was first and can add a note", async () => {
    const [first, second] = [
      await openAs("op1", "operator", `alerts?id=${incident}&do=ack`),
      await openAs("op2", "operator", `alerts?id=${incident}&do=ack`),
    ];
    await getForm(second).getByRole("textbox", { name: "Note" }).fill("I look at it too");
    await getForm(first).getByRole("textbox", { name: "Note" }).fill("fan ordered");
    await getForm(first).getByRole("button", { name: "Acknowledge", exact: true }).click();
    await getForm(second).getByText("Acknowledged by op1").waitFor();
    expect(await getForm(second).getByRole("textbox", { name: "Note" }).inputValue()).toBe("I look at it too");
    expect(await getForm(second).getByRole("button").allTextContents()).toContain("Replace note");
    await getForm(second).getByRole("button", { name: "Add note", exact: true }).click();
    await getRow(second).getByText("fan ordered; I look at it too").waitFor();
  });

  test("a silence shows what it matches, can be cancelled with a click, and can be restored", async () => {
    const page = await openAs("op1", "operator", "alerts?do=new");
    const silence = page.getByTestId("silence-form");
    await silence.getByRole("textbox", { name: "Hosts" }).fill("cn[001-003]");
    await silence.getByRole("textbox", { name: "Reason" }).fill("new cables");
    await silence.getByRole("button", { name: "Silence 3 hosts", exact: true }).click();
    const silenceRow = page.getByTestId("silence").filter({ hasText: "new cables" });
    await silenceRow.waitFor();
    await silenceRow.getByRole("button", { name: "Cancel silence", exact: true }).click();
    await silenceRow.waitFor({ state: "detached" });
    await getConfirmation(page).getByRole("button", { name: "Undo", exact: true }).click();
    await silenceRow.waitFor();
  });

  test("a note stays on its host until it is closed, and a cluster note is shown to everyone", async () => {
    const page = await openAs("op1", "operator", "host/khab/cn005");
    await page.getByRole("button", { name: "Add a note" }).click();
    await page.getByTestId("note-form").getByRole("textbox", { name: "Note" }).fill("vendor case 4711");
    await page.keyboard.press("Enter");
    const note = page.locator(".host-alerts").getByTestId("note");
    await note.getByText("vendor case 4711").waitFor();
    await page.getByTestId("note-flag").waitFor();
    await note.getByRole("button", { name: "Close" }).click();
    await note.waitFor({ state: "detached" });

    await page.goto(base);
    await page.getByRole("button", { name: "Add a note" }).click();
    await page.getByTestId("note-form").getByRole("textbox", { name: "Note" }).fill("power test on Thursday");
    await page.keyboard.press("Enter");
    const reader = await open("jobs");
    await reader.getByTestId("cluster-notes").getByText("power test on Thursday").waitFor();
    expect(await reader.getByRole("button", { name: "Close" }).count()).toBe(0);
  });

  test("a command runs on twelve hosts once the host count is confirmed, and can be undone", async () => {
    const page = await openAs("op1", "operator", "run?hosts=cn[001-012]");
    await page.getByRole("button", { name: "drain" }).click();
    await page.getByLabel("Reason").fill("new firmware");
    await page.getByTestId("run-preview").getByText("12 hosts").waitFor();
    const run = page.getByRole("button", { name: "Run drain on 12 hosts", exact: true });
    expect(await run.isDisabled()).toBe(true);
    await page.getByLabel("Type 12 to confirm").fill("12");
    await run.click();
    const result = page.getByTestId("run").first();
    await result.locator("[data-state=done]").getByText("cn[001-012]").waitFor();
    await result.getByRole("button", { name: "Undo", exact: true }).click();
    await result.locator("[data-state=undone]").getByText("cn[001-012]").waitFor();
  });

  test("a single-host command takes one click even if jobs are running, and the host page shows the result", async () => {
    const page = await openAs("op1", "operator", "host/khab/cn013");
    await page.getByRole("link", { name: "Drain", exact: true }).click();
    await page.getByTestId("run-preview").getByText("Running jobs finish").waitFor();
    const run = page.getByRole("button", { name: "Run drain on 1 host", exact: true });
    const place = await run.boundingBox();
    await page.getByLabel("Reason").fill("loud fan");
    expect(await run.boundingBox()).toEqual(place);
    await run.click();
    const result = page.getByTestId("run-result");
    await result.locator("[data-state=done]").waitFor();
    await result.getByTestId("drain").getByText("loud fan").waitFor();
    await result.getByRole("link", { name: "cn013" }).click();
    await page
      .getByTestId("host-state")
      .getByText(/drain(ed|ing) op1 .*: loud fan/)
      .waitFor();
  });

  test("users without permission see only the equivalent command", async () => {
    const page = await openAs("user1", "user", `alerts?id=${incident}&do=ack`);
    await getForm(page).getByTestId("copyable").waitFor();
    expect(await getForm(page).getByRole("button").allTextContents()).toEqual(["Copy"]);
    expect(await page.getByRole("link", { name: "Run a command" }).count()).toBe(0);
  });

  test("a token is shown only once", async () => {
    const page = await openAs("op1", "operator", "people");
    await page.getByLabel("Purpose").fill("backup script");
    await page.getByRole("button", { name: "Create token", exact: true }).click();
    const token = await page.getByTestId("copyable").textContent();
    expect(token).toMatch(/^grate_/);
    const headers = { authorization: `Bearer ${token}` };
    const me = (await (await fetch(`${demo.stdout().trim()}api/v1/me`, { headers })).json()) as object;
    expect(me).toMatchObject({ name: "op1", role: "user", via: "token" });
    await page.getByRole("button", { name: "Done" }).click();
    await page.getByRole("rowheader", { name: "backup script" }).waitFor();
  });

  test("a link can keep a device signed in, and its owner sees and revokes that session elsewhere", async () => {
    const phone = await open("status", { viewport: PHONE });
    await phone.goto((await createSignInLink("op7", "operator")).replace("#", "?keep=1#"));
    await phone.getByText("This device stays signed in until").waitFor();
    const desktop = await openAs("op7", "operator", "people");
    const kept = desktop.getByRole("row").filter({ has: desktop.getByRole("button", { name: "Revoke: op7" }) });
    expect(await kept.textContent()).toContain("kept until");
    await kept.getByRole("button").click();
    await kept.getByRole("button").click();
    await kept.waitFor({ state: "detached" });
  });

  test.each([
    ["sign-in", "[data-testid=sign-in]"],
    ["people", "tbody"],
    ["run?hosts=cn[001-012]&command=drain", "[data-testid=run-preview]"],
    ["alerts?do=new", "[data-testid=silence-form]"],
  ])("%s has no serious axe violations and fits on a phone", async (path, ready) => {
    const page = await openAs("root", "admin", path, { viewport: PHONE, hasTouch: true, isMobile: true });
    await page.locator(ready).first().waitFor();
    expect(await findAxeViolations(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: "dark" });
    expect(await findAxeViolations(page, { runOnly: ["color-contrast"] })).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
  });
});
