import assert from "node:assert/strict";
import { existsSync, readFileSync, statSync } from "node:fs";
import { test } from "node:test";
import { apply, open, row, screenshot, settings, show, startConsole, text } from "./fixture.js";

const FRONTEND = "frontend.boutique.svc.clusterset.local";
const MARKUP = `<img src=x onerror="document.title='hacked'"><script>alert(1)</script>`;

const [admin, tenant] = [startConsole("admin"), startConsole("tenant")];
const firstLink = await admin.link();
const page = await open(firstLink);
const redirect = await admin.browserArguments();

test("a link signs in one browser, and leaves no secret in the address bar", async () => {
  await page.locator(".user", { hasText: "demo" }).waitFor();
  assert.doesNotMatch(page.url(), /code/);
  const second = await open(firstLink);
  await text(second, "You need a new link");
  await screenshot(second, "used-link");
  await second.goto(await admin.link());
  await row(second, "Members", "gcp-tokyo");
  await second.close();
});

test("the browser gets the link in a private file, and not on its command line", async () => {
  const file = await tenant.browserArguments();
  assert.match(file, /^\/[^#]+\.html$/);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  await tenant.link();
  const redirected = await open(`file://${file}`, { watched: false });
  await redirected.locator(".user", { hasText: "tina" }).waitFor();
  await redirected.close();
});

test("members are on the map, with health, free capacity and latency", async () => {
  await row(page, "Members", "gcp-london", "Ready", "europe-west2", /\d GiB/, /\d ms/);
  await page
    .locator(".map .latency", { hasText: /^[\d.]+ ms$/ })
    .first()
    .waitFor();
  const x = async (name) => (await page.getByRole("button", { name }).boundingBox()).x;
  const westToEast = await Promise.all(["oregon", "virginia", "london", "frankfurt", "tokyo"].map(x));
  assert.deepEqual(
    westToEast.toSorted((a, b) => a - b),
    westToEast,
  );
  await screenshot(page, "members");
});

test("members without coordinates are drawn by their round trips", async () => {
  const chart = await open(await admin.link());
  const member = (name, roundTrips = {}, region = "own") => ({
    metadata: { name, resourceVersion: "1" },
    spec: { region },
    status: { latency: Object.entries(roundTrips).map(([to, p50Millis]) => ({ to, p50Millis })) },
  });
  const load = async (...items) => {
    // A watch gets no response, so the list stays as it is.
    await chart.route(
      /memberclusters/,
      (route) =>
        route.request().url().includes("watch=") ||
        route.fulfill({ json: { metadata: { resourceVersion: "1" }, items } }),
    );
    await chart.reload();
    await row(chart, "Members", items[0].metadata.name);
    assert.equal(await chart.locator(".marker").count(), items.length);
    assert.equal(await chart.locator(".land").count(), 0);
  };
  const distance = async (...names) => {
    const [a, b] = await Promise.all(names.map((name) => chart.getByRole("button", { name }).boundingBox()));
    return Math.hypot(a.x - b.x, a.y - b.y);
  };
  await row(chart, "Members", "gcp-tokyo");

  await load(member("hall-1"), member("hall-2"), member("plant"));
  await text(chart, "Distance unknown");
  await screenshot(chart, "unmeasured");

  await load(
    member("hall-1", { "hall-2": 0.4, plant: 9, depot: 14, cloud: 85, gone: 3 }),
    member("hall-2", { plant: 9 }),
    member("plant", { depot: 12 }),
    member("depot"),
    member("cloud", {}, "us-east-1"),
    member("joining"),
  );
  await screenshot(chart, "distances");
  const [near, middle, far] = await Promise.all(["hall-2", "plant", "cloud"].map((to) => distance("hall-1", to)));
  assert.ok(2 * near < middle && 2 * middle < far, `${near}, ${middle}, ${far}`);
  await chart.getByRole("button", { name: "Show world map" }).click();
  await text(chart, "5 members not shown");
  await chart.close();
});

test("a click on a member shows what its loss would do", async () => {
  await page.getByRole("button", { name: "aws-frankfurt" }).click();
  await text(page, /[1-9]\d* replicas? would start elsewhere/);
  await row(page, "Changes", "frontend", /(gcp|azure|aws)-\w+ \d/);
  await row(page, "Round trips", "gcp-tokyo", /\d ms/);
  await screenshot(page, "what-if");
});

test("a member draws its trend", async () => {
  const filling = await open(await admin.link());
  const history = [2, 1, 0].map((days) => ({ epochSeconds: Date.now() / 1000 - days * 86_400, share: 0.8 }));
  const trends = [{ name: "cpu", history, growthPerDay: 0.02, daysLeft: 9.6 }];
  await filling.route(/trends\?member=gcp-london/, async (route) =>
    route.fulfill({ response: await route.fetch(), json: { trends } }),
  );
  await filling.getByRole("button", { name: "gcp-london" }).click();
  await filling.getByRole("img", { name: "cpu: 80% in use, full in about 10 days" }).waitFor();
  await filling.close();
});

test("a member names its alert", async () => {
  const alerted = await open(await admin.link());
  const alerts = [{ policy: "errors", name: "HighErrorRate", state: "Limited", actions: { taint: "NoSchedule" } }];
  const status = { conditions: [{ type: "Ready", status: "True" }], alerts };
  const items = [{ metadata: { name: "gcp-london", resourceVersion: "1" }, spec: { region: "europe-west2" }, status }];
  await alerted.route(
    /memberclusters/,
    (route) =>
      route.request().url().includes("watch=") ||
      route.fulfill({ json: { metadata: { resourceVersion: "1" }, items } }),
  );
  await alerted.reload();
  await row(alerted, "Members", "gcp-london", "Alert");
  await alerted.getByRole("button", { name: "gcp-london" }).click();
  await text(alerted, /HighErrorRate: taint NoSchedule \(AlertPolicy errors\)\. The member keeps/);
  await alerted.close();
});

test("a placement has scores as bars, a runner-up and the reasons for refusals", async () => {
  await page.getByRole("link", { name: "Workloads" }).click();
  await (await row(page, "Workloads", "frontend")).click();
  await page.getByRole("heading", { name: "deployment/frontend" }).waitFor();
  const total = (await row(page, "Scores", "Runner-up")).locator(".total .bar");
  const [width, value] = await total.evaluate((bar) => [bar.querySelector(".track span").style.width, bar.textContent]);
  assert.equal(Math.round(parseFloat(width)), Number(value));
  await screenshot(page, "scores");
  await (await row(page, "Workloads", "checkout")).click();
  await row(page, "Refusals", "gcp-tokyo", "affinity", "area");
  await screenshot(page, "refusals");
});

test("protected volumes show their lag against the RPO", async () => {
  await page.getByRole("link", { name: "Volumes" }).click();
  await row(page, "Copies", /\d+ s of 5 s/);
  await row(page, "Events", "PrimaryMoved");
  await screenshot(page, "volumes");
});

test("a staged rollout shows its waves, and the one that waits for approval", async () => {
  const metadata = { name: "staged", namespace: "default" };
  const labels = { app: "staged" };
  const deploy = (image) =>
    apply({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: "web", image }] } },
      },
    });
  const waves = [
    { name: "canary", clusters: { clusterNames: ["gcp-tokyo"] } },
    { name: "world", approval: true },
  ];
  apply({
    apiVersion: "portolan.dev/v1alpha1",
    kind: "PlacementPolicy",
    metadata,
    spec: { resourceSelectors: [{ apiVersion: "apps/v1", kind: "Deployment", name: "staged" }], rollout: { waves } },
  });
  deploy("nginx:1.27");
  await page.getByRole("link", { name: "Rollouts" }).click();
  await (await row(page, "Rollouts", "staged", "Complete")).click();
  deploy("nginx:1.28");
  await page.getByRole("heading", { name: "Wave world Awaiting approval" }).waitFor();
  await row(page, "Members of canary", /gcp-tokyo\s*2\s*Healthy/);
  await row(page, "Members of world", /gcp-london\s*1\s*Pending/);
  await screenshot(page, "rollouts");
});

test("the DNS answer depends on the place", async () => {
  await page.getByRole("link", { name: "DNS" }).click();
  await row(page, "Answer");
  await page.getByLabel("Name", { exact: true }).fill(FRONTEND);
  await page.getByLabel("Seen from").fill("192.0.2.7");
  await page.keyboard.press("Enter");
  await text(page, "A client at 192.0.2.7, outside all members");
  await page.getByRole("button", { name: "gcp-tokyo" }).click();
  await text(page, "in gcp-tokyo, gets NOERROR");
  await row(page, "Exporting members", "aws-frankfurt", /In the answer/, /\d ms away/);
  await screenshot(page, "dns");
  await show(page, "dns?name=missing.boutique.svc.clusterset.local");
  await text(page, "no member exports the service");
});

test("the routes to a service depend on the calling member", async () => {
  await show(page, `routes?to=${FRONTEND}&from=aws-frankfurt`);
  await row(page, "Routes", "aws-frankfurt", /Healthy/, /Own member/);
  await page.getByRole("button", { name: "gcp-tokyo" }).click();
  await row(page, "Routes", "aws-frankfurt", /Healthy/, /own gateway/, /\d ms/);
  await screenshot(page, "routes");
  await show(page, "routes?to=missing.boutique");
  await text(page, "no member exports the service");
});

test("the keyboard reaches views, filters, rows and markers", async () => {
  await page.evaluate(() => document.activeElement.blur());
  await page.keyboard.press("1");
  await row(page, "Members", "gcp-tokyo");
  await page.keyboard.press("/");
  await page.keyboard.type("gcp");
  await text(page, /^2 members$/);
  const focused = () => page.locator(".row-link:focus").textContent();
  await page.keyboard.press("Tab");
  const first = await focused();
  await page.keyboard.press("ArrowDown");
  const second = await focused();
  assert.notEqual(second, first);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: second }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("heading", { name: "Federation" }).waitFor();
  for (const key of ["/", "Shift+Tab", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("heading", { name: "gcp-tokyo" }).waitFor();
});

test("a new event appears without a reload, and its markup is text", async () => {
  await page.getByRole("link", { name: "Events" }).click();
  await row(page, "Events");
  await screenshot(page, "events");
  await page.getByLabel("Warnings only").check();
  await page.getByLabel("Filter events").fill("onerror");
  apply({
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: "markup", namespace: "boutique" },
    involvedObject: { kind: "Pod", namespace: "boutique", name: "<b>name</b>" },
    type: "Warning",
    reason: "<i>Reason</i>",
    message: MARKUP,
  });
  const event = await row(page, "Events", MARKUP, "pod/<b>name</b>", "<i>Reason</i>");
  assert.equal(await event.locator("img, script, b, i").count(), 0);
  assert.equal(await page.title(), "Events · Portolan");
});

test("the theme follows the system until it is switched", async () => {
  const isDark = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor !== "rgb(255, 255, 255)");
  assert.equal(await isDark(), false);
  await page.emulateMedia({ colorScheme: "dark" });
  assert.equal(await isDark(), true);
  await page.getByRole("button", { name: "light and dark" }).click();
  await page.reload();
  await row(page, "Events");
  assert.equal(await isDark(), false);
});

test("a viewer of one namespace gets that namespace, and nothing else", async () => {
  const viewer = await open(await tenant.link());
  assert.equal(await viewer.locator(".user").textContent(), "<b>tina</b>");
  await text(viewer, "need the permission to list memberclusters");
  await (await row(viewer, "Members", "aws-frankfurt")).click();
  await row(viewer, "Replicas", "frontend");
  assert.equal(await viewer.locator(".map").count(), 0);
  await screenshot(viewer, "tenant");
  await viewer.getByRole("link", { name: "Workloads" }).click();
  await (await row(viewer, "Workloads", "checkout")).click();
  await row(viewer, "Refusals", "gcp-tokyo");
  await viewer.getByRole("link", { name: "Volumes" }).click();
  await row(viewer, "Copies", /s of 5 s/);
  await viewer.getByRole("link", { name: "DNS" }).click();
  await text(viewer, /A client outside all members.* gets NOERROR/);
  await viewer.getByRole("link", { name: "Events" }).click();
  await row(viewer, "Events");
  await viewer.getByLabel("Namespace").fill("default");
  await viewer.keyboard.press("Enter");
  await text(viewer, 'cannot list resource "events" in API group "" in the namespace "default"');
  await show(viewer, "routes?to=web.default&from=gcp-tokyo");
  await text(viewer, 'cannot get resource "serviceexports"');
  await viewer.close();
});

test("the daemon's own port takes a bearer token, and its policy blocks other hosts and markup", async () => {
  const direct = await open(`https://127.0.0.1:${settings.consolePort}/`, { watched: false });
  await screenshot(direct, "sign-in");
  await direct.getByLabel("Token").fill("wrong");
  await direct.keyboard.press("Enter");
  await text(direct, "The token is not accepted");
  await direct.getByLabel("Token").fill(/token: (\S+)/.exec(readFileSync(settings.kubeconfigs.admin, "utf8"))[1]);
  await direct.keyboard.press("Enter");
  await row(direct, "Members", "gcp-tokyo");

  const blockedBy = await direct.evaluate(() => {
    const violation = new Promise((resolve) => addEventListener("securitypolicyviolation", resolve));
    return fetch("https://example.org/").catch(async () => (await violation).effectiveDirective);
  });
  assert.equal(blockedBy, "connect-src");
  await assert.rejects(
    direct.evaluate(() => (document.body.innerHTML = "<b>x</b>")),
    /TrustedHTML/,
  );

  await direct.getByRole("button", { name: "Sign out" }).click();
  await direct.getByLabel("Token").waitFor();
  await direct.close();
});

test("a banner shows a pause", async () => {
  const state = { apiVersion: "portolan.dev/v1alpha1", kind: "ControlState", metadata: { name: "federation" } };
  const banner = page.getByText("paused, because an administrator");
  apply({ ...state, spec: { paused: true } });
  await banner.waitFor();
  await screenshot(page, "paused");
  apply({ ...state, spec: { paused: false } });
  await banner.waitFor({ state: "detached" });
});

test("the page says so when it is no longer live", async () => {
  await admin.stop();
  assert.equal(existsSync(redirect), false);
  await text(page, "the data shown may be out of date");
  await row(page, "Events");
});
