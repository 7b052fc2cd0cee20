import { test } from "node:test";
import { fault, open, row, screenshot, show, startConsole, text } from "./fixture.js";

const page = await open(await startConsole("admin").link());

test("a lost member and the failover of its volumes appear live", async () => {
  await show(page, "volumes");
  await text(page, "of the primary aws-frankfurt");
  await row(page, "Protected applications", "orders", "Protected");
  await show(page, "members");
  await row(page, "Members", "aws-frankfurt", /Ready/);

  fault("kill aws-frankfurt");

  await row(page, "Members", "aws-frankfurt", "Lost", /–$/); // no stale round trip
  await page.getByRole("button", { name: "aws-frankfurt: Lost" }).waitFor();
  await screenshot(page, "lost");
  await show(page, "volumes");
  await text(page, "Failover from aws-frankfurt to");
  await screenshot(page, "failing-over");
  await text(page, /took \d+ s\. At most \d+ s of writes are lost/);
  await page.locator(".timeline li:not(.pending)", { hasText: "aws-frankfurt is fenced" }).waitFor();
  await page.locator(".timeline li:not(.pending)", { hasText: "is writable in epoch" }).waitFor();
  await page.locator(".timeline li:not(.pending)", { hasText: "A pod is ready in" }).waitFor();
  await screenshot(page, "failover");
});

test("DNS leaves the lost member out", async () => {
  await show(page, "dns?name=frontend.boutique.svc.clusterset.local&from=gcp-london");
  await row(page, "Exporting members", /In the answer/);
  await page.locator("tr", { hasText: /aws-frankfurt.*In the answer/ }).waitFor({ state: "detached" });
  await screenshot(page, "dns-outage");
});
