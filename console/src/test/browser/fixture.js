// Chromium and `portolan console` for the browser tests. BrowserTests.java starts the federation and passes the settings.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { after, afterEach } from "node:test";
import { setTimeout } from "node:timers/promises";
import { chromium } from "playwright-core";

const TIMEOUT_MILLIS = 90_000;

export const settings = JSON.parse(process.env.CONSOLE_TEST);

const browser = await chromium.launch({ executablePath: settings.chromium, args: ["--disable-gpu"] });
const scratch = mkdtempSync(`${tmpdir()}/portolan-browser-`);
const commands = [];
const violations = [];

after(async () => {
  commands.forEach((command) => command.kill());
  await browser.close();
  rmSync(scratch, { recursive: true });
});

// Every test also fails on a script error, a blocked resource, or a request to another host.
afterEach(() => assert.deepEqual(violations.splice(0), []));

export const apply = (manifest) => console.log(`@apply ${JSON.stringify(manifest)}`);

export const addMembers = (items) => console.log(`@members ${JSON.stringify({ items })}`);

export const fault = (command) => console.log(`@fault ${command}`);

/**
 * Runs `portolan console` for a user. `link()` returns the link that it printed, and then asks for new ones.
 * `browserArguments()` returns the command line of the browser that it started, which is a script here.
 */
export function startConsole(user) {
  const [java, ...options] = settings.portolan;
  const folder = mkdtempSync(`${scratch}/${user}`);
  for (const opener of ["xdg-open", "open"]) {
    writeFileSync(`${folder}/${opener}`, `#!/bin/sh\necho "$*" >"${folder}/arguments"\n`, { mode: 0o700 });
  }

  const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
  const flags = [`--kubeconfig=${settings.kubeconfigs[user]}`, `--console-port=${settings.consolePort}`];
  const command = spawn(java, [...options, "console", ...flags], { env });
  // With an inherited stream, a command that outlives a crash would keep the caller reading forever.
  command.stderr.on("data", (chunk) => process.stderr.write(chunk));
  commands.push(command);
  const lines = createInterface(command.stdout)[Symbol.asyncIterator]();
  let printed = 0;
  return {
    async browserArguments() {
      const read = () => readFileSync(`${folder}/arguments`, { encoding: "utf8", flag: "a+" });
      for (const deadline = Date.now() + TIMEOUT_MILLIS; !read() && Date.now() < deadline;) await setTimeout(50);
      return read().trim();
    },
    stop: () => (command.kill(), once(command, "exit")),
    async link() {
      if (printed++) command.stdin.write("\n");
      const { value } = await lines.next();
      assert.match(value, /^http:\/\/127\.0\.0\.1:\d+\/#code=\w+$/);
      return value;
    },
  };
}

/** Opens a URL in a browser profile of its own. */
export async function open(url, { watched = true } = {}) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 860 }, ignoreHTTPSErrors: true });
  page.setDefaultTimeout(TIMEOUT_MILLIS);
  if (watched) {
    page.on("pageerror", (error) => violations.push(error.stack));
    page.on("console", (message) => /Content Security|Trusted/.test(message.text()) && violations.push(message.text()));
    page.on("request", (sent) => new URL(sent.url()).origin !== new URL(url).origin && violations.push(sent.url()));
  }
  await page.goto(url);
  await page.getByRole("heading", { name: "Portolan" }).waitFor();
  return page;
}

export const show = (page, route) => page.evaluate((hash) => void (location.hash = hash), `#/${route}`);

/** Waits for a row that contains all the texts, and returns it. */
export async function row(page, table, ...texts) {
  const rows = page.locator(`table[aria-label="${table}"] tbody tr`);
  const found = texts.reduce((matching, hasText) => matching.filter({ hasText }), rows).first();
  await found.waitFor();
  return found;
}

export const text = (page, expected) => page.getByText(expected).first().waitFor();

/** Saves the page in both themes, if the variable SCREENSHOTS names a directory. */
export async function screenshot(page, name) {
  for (const colorScheme of process.env.SCREENSHOTS ? ["dark", "light"] : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}-${colorScheme}.png` });
  }
}
