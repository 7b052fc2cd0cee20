import assert from "node:assert/strict";
import { test } from "node:test";
import { apply, open, row, screenshot, show, startConsole, text } from "./fixture.js";

/** The page's size, and with it the cost of a render, must not follow the fleet's. */
const MAX_ELEMENTS = 2500;
const REGIONS = ["us-east-1", "us-west1", "brazilsouth", "eu-west-1", "europe-north1", "af-south-1", "japaneast"];

const member = (index, coordinates) => ({
  apiVersion: "portolan.dev/v1alpha1",
  kind: "MemberCluster",
  metadata: { name: `edge-${index}`, annotations: coordinates && { "portolan.dev/coordinates": coordinates } },
  spec: { mode: "Pull", endpoint: `https://edge-${index}.invalid`, provider: "edge", region: REGIONS[index % 7] },
});

const page = await open(await startConsole("admin").link());

async function assertSmall() {
  const elements = await page.locator("*").count();
  assert.ok(elements < MAX_ELEMENTS, `the page has ${elements} elements`);
}

test("1,000 members arrive by watch, and again by a paged list", async () => {
  await text(page, /^2 members$/);
  for (let index = 2; index < 1000; index++) {
    apply(member(index, index % 2 ? `${((index * 37) % 100) - 40},${((index * 91) % 300) - 140}` : undefined));
  }
  await text(page, /^1,000 members$/);
  await page.reload();
  await text(page, /^1,000 members$/);
  await assertSmall();
  await screenshot(page, "thousand");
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
  apply(member(999, "north of here"));
  await text(page, "1 member not shown");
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
