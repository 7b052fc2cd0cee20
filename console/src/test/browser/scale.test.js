import assert from "node:assert/strict";
import { test } from "node:test";
import { addMembers, apply, open, row, screenshot, show, startConsole, text } from "./fixture.js";

/** The page's size, and with it the cost of a render, must not follow the fleet's. */
const MAX_ELEMENTS = 2500;
const REGIONS = ["us-east-1", "us-west1", "brazilsouth", "eu-west-1", "europe-north1", "af-south-1", "japaneast"];

/** Returns a member without an agent. Odd ones have coordinates, and even ones only a region. */
function member(index) {
  const coordinates = `${((index * 37) % 100) - 40},${((index * 91) % 300) - 140}`;
  const annotations = index % 2 ? { "portolan.dev/coordinates": coordinates } : {};
  const shape = { count: 10, allocatable: { cpu: "8", memory: "32Gi" }, free: { cpu: `${index % 8}`, memory: "9Gi" } };
  const latency = Array.from({ length: 20 }, (_, peer) => ({
    to: `edge-${index ^ (peer + 1)}`,
    p50Millis: 9 + peer,
    measuredAt: new Date(),
  }));
  return {
    apiVersion: "portolan.dev/v1alpha1",
    kind: "MemberCluster",
    metadata: { name: `edge-${index}`, uid: crypto.randomUUID(), annotations },
    spec: { mode: "Pull", endpoint: `https://edge-${index}.invalid`, provider: "edge", region: REGIONS[index % 7] },
    status: { nodeShapes: [shape], latency },
  };
}

const page = await open(await startConsole("admin").link());

async function assertSmall() {
  const elements = await page.locator("*").count();
  assert.ok(elements < MAX_ELEMENTS, `the page has ${elements} elements`);
}

test("1,000 members arrive by watch, and again by a paged list", async () => {
  await text(page, /^2 members$/);
  const members = Array.from({ length: 998 }, (_, index) => member(index + 2));
  while (members.length) addMembers(members.splice(0, 100));
  await text(page, /^1,000 members$/);
  await page.reload();
  await text(page, /^1,000 members$/);
  await assertSmall();
  await screenshot(page, "thousand");
});

test("typing in the filter renders the whole view again, and reports what that costs", async (context) => {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Performance.enable", { timeDomain: "threadTicks" });
  const cpuSeconds = async () =>
    (await devTools.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  const before = await cpuSeconds();
  await page.locator(".filter").pressSequentially("edge-");
  await page.locator(".toolbar", { hasText: "998 members" }).waitFor();
  context.diagnostic(`${Math.round((1000 * ((await cpuSeconds()) - before)) / 5)} ms of CPU time per key`);
  await page.locator(".filter").clear();
});

test("a marker narrows the fleet to its members, and a filter finds one", async () => {
  await page
    .getByRole("button", { name: /^\d\d+ members, such as/ })
    .first()
    .click();
  await text(page, /^\d\d\d? members$/);
  await screenshot(page, "thousand-group");
  await page.getByRole("button", { name: "Show all members" }).click();
  await page.getByLabel("Filter members").fill("edge-999");
  await text(page, /^1 member$/);
  apply({
    ...member(999),
    metadata: { name: "edge-999", annotations: { "portolan.dev/coordinates": "north of here" } },
  });
  await text(page, "Distance unknown");
});

test("a decision lists its refusals a page at a time", async () => {
  const metadata = { name: "web", namespace: "default" };
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
  const resourceSelectors = [{ apiVersion: "apps/v1", kind: "Deployment" }];
  apply({ apiVersion: "portolan.dev/v1alpha1", kind: "PlacementPolicy", metadata, spec: { resourceSelectors } });
  apply({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } });
  await show(page, "workloads");
  await row(page, "Refusals", "edge-");
  await assertSmall();
  await screenshot(page, "thousand-refusals");
  await page.getByRole("button", { name: /Show more \(10 of 99\d\)/ }).click();
  await text(page, /110 of 99\d/);
});
