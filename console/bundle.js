// Builds the bundle that is committed under src/main/resources (docs/decisions/0021-console-bundle-and-login.md).
// With --check it writes nothing, and fails if a committed file differs from a fresh build.

import { build } from "esbuild";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";

const SOURCES = "src/main/typescript";
const OUTPUT = "src/main/resources/dev/portolan/console";

const { outputFiles, metafile } = await build({
  entryPoints: { console: `${SOURCES}/main.tsx` },
  outdir: OUTPUT,
  assetNames: "console",
  loader: { ".woff2": "file" },
  bundle: true,
  minify: true,
  lineLimit: 500,
  format: "esm",
  target: "es2023",
  metafile: true,
  write: false,
});

/** Returns the licences of the packages in the bundle. */
function licences() {
  const packages = Object.keys(metafile.inputs).flatMap((path) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const texts = [...new Set(packages)].sort().map((folder) => {
    const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
    return `=== ${name} ${version}\n\n${readFileSync(`${folder}/LICENSE`, "utf8").trim()}\n`;
  });
  return texts.join("\n");
}

/** Returns the digests of the inputs, by which BundleTest detects a stale bundle without Node. */
function digests() {
  const sources = readdirSync(SOURCES, { recursive: true }).map((name) => `${SOURCES}/${name}`);
  return ["bundle.js", "package-lock.json", "tsconfig.json", ...sources]
    .filter((path) => statSync(path).isFile() && !path.includes("/."))
    .sort()
    .map((path) => `${createHash("sha256").update(readFileSync(path)).digest("hex")}  ${path}\n`)
    .join("");
}

const files = [
  ...outputFiles,
  { path: `${OUTPUT}/licenses.txt`, contents: licences() },
  { path: "bundle.sha256", contents: digests() },
];
for (const { path, contents } of files) {
  if (!process.argv.includes("--check")) {
    writeFileSync(path, contents);
  } else if (!readFileSync(path).equals(Buffer.from(contents))) {
    console.error(`${path} differs from a fresh build; run: console/run build`);
    process.exitCode = 1;
  }
}
