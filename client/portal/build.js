// SPDX-License-Identifier: Apache-2.0
/* Makes the portal: for each page and language an HTML file that reads without scripts, and one script.
 *
 *   node build.js [DIR]     into DIR, without it into dist
 *
 * src/pages/staff/desk.tsx becomes DIR/{kk,ru,en}/staff/desk/index.html. Whatever is below DIR/assets has its hash in
 * its name and never changes. Fails if a page exceeds the weight limits in docs/internals/portal.md.
 *
 * BROTLI_QUALITY in the environment (0 to 11) trades size for time. The default, 11, takes most of the build's time. */
import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";

import esbuild from "esbuild";

import { checkPatterns, OLDEST_BROWSERS } from "./browsers.js";
import { spoken } from "./spoken.js";

const LANGUAGES = ["kk", "ru", "en"];
const KIB = 1024;
const HEAVIEST = { html: 14 * KIB, css: 8 * KIB, js: 32 * KIB };
const GZIP = { level: constants.Z_BEST_COMPRESSION, memLevel: 7 }; // Shorter blocks suit code that is mixed with texts.
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: Number(process.env.BROTLI_QUALITY ?? 11) } };

const here = import.meta.dirname;
const out = resolve(process.argv[2] ?? join(here, "dist"));
const pages = (await readdir(join(here, "src/pages"), { recursive: true }))
  .filter((name) => name.endsWith(".tsx"))
  .map((name) => name.replace(/\.tsx$/, ""))
  .sort();

const common = {
  ...OLDEST_BROWSERS,
  absWorkingDir: here,
  bundle: true,
  charset: "utf8",
  format: "esm",
  jsx: "automatic",
  jsxImportSource: "preact",
  legalComments: "none",
  logLevel: "warning",
  minify: true,
  write: false,
};

/** Renders every page as it is before any answer has come. Returns: {page: {title, html}}. */
async function renderPages(language) {
  const imports = pages.map((page, i) => `import * as page${i} from "./src/pages/${page}";`).join("\n");
  const list = pages.map((page, i) => `["${page}", page${i}]`).join(",");
  const { outputFiles } = await esbuild.build({
    ...common,
    platform: "node",
    define: { IS_STAFF_PAGE: "false" },
    target: "node26",
    plugins: [spoken(language)],
    stdin: {
      contents: `import { h } from "preact";
        import { renderToString } from "preact-render-to-string";
        ${imports}
        export const pages = Object.fromEntries([${list}].map(([name, { Page, title }]) =>
          [name, { title, html: renderToString(h(Page)) }]));`,
      resolveDir: here,
    },
  });
  const file = join(out, `${language}.mjs`);
  await writeFile(file, outputFiles[0].contents);
  const rendered = await import(`${pathToFileURL(file)}?${Date.now()}`);
  await rm(file);
  return rendered.pages;
}

/** Bundles a page's script, and beside it what the page loads later by import(). Returns: the paths of the script and of
 * the chunks that it imports at once. */
async function bundle(page, language) {
  const { outputFiles, metafile } = await esbuild.build({
    ...common,
    plugins: [spoken(language)],
    define: { IS_STAFF_PAGE: String(page.startsWith("staff/")) },
    metafile: true,
    splitting: true,
    outdir: join(out, "assets", language),
    entryNames: `${page.replace("/", "-")}-[hash]`,
    chunkNames: "later-[hash]",
    stdin: {
      contents: `import { Page } from "./src/pages/${page}"; import { start } from "./src/parts/start"; start(Page);`,
      resolveDir: here,
      sourcefile: `${page}.js`,
    },
  });
  for (const file of outputFiles) await write(relative(out, file.path), file.contents);
  const entry = outputFiles.find(({ path }) => !path.includes("/later-"));
  weigh("js", `${language}/${page}`, entry.contents);
  const shared = metafile.outputs[relative(here, entry.path)].imports.filter(({ kind }) => kind === "import-statement");
  return [entry, ...shared].map(({ path }) => `/${relative(out, resolve(here, path))}`);
}

/** Bundles the demonstration's banner. It shares no chunk with the pages, because that would make them heavier. */
async function bundleDemo(language) {
  const entryPoints = ["src/demo/banner.tsx"];
  const { outputFiles } = await esbuild.build({ ...common, plugins: [spoken(language)], entryPoints });
  await write(join(language, "demo.js"), outputFiles[0].contents);
}

/** Bundles the stylesheet src/look/NAME.css. Returns: its path. */
async function bundleLook(name) {
  const { outputFiles } = await esbuild.build({ ...common, entryPoints: [`src/look/${name}.css`] });
  const { contents } = outputFiles[0];
  weigh("css", `${name}.css`, contents);
  const path = `assets/${name}-${createHash("sha256").update(contents).digest("hex").slice(0, 8)}.css`;
  await write(path, contents);
  return `/${path}`;
}

const heaviest = { html: 0, css: 0, js: 0 };

function weigh(what, name, contents) {
  const size = gzipSync(contents, GZIP).length;
  heaviest[what] = Math.max(heaviest[what], size);
  if (size > HEAVIEST[what]) throw new Error(`${name}: ${size} bytes of ${what}, ${HEAVIEST[what]} are allowed`);
}

/** Writes a file, and beside it what the gateway sends to browsers that unpack it. */
async function write(path, contents) {
  const file = join(out, path);
  if (path.endsWith(".js")) checkPatterns(path, Buffer.from(contents).toString());
  await mkdir(dirname(file), { recursive: true });
  await Promise.all([
    writeFile(file, contents),
    writeFile(`${file}.gz`, gzipSync(contents, GZIP)),
    writeFile(`${file}.br`, brotliCompressSync(contents, BROTLI)),
  ]);
}

/** Staff have their own stylesheet and their own Home Screen app, which opens the staff page. */
const areaOf = (page) => (page.startsWith("staff/") ? "staff/" : "");

/** Lets a phone put the portal on its first screen. */
const manifest = (language, area, name) => ({
  name,
  short_name: name,
  lang: language,
  start_url: `/${language}/${area}`,
  scope: "/",
  display: "standalone",
  background_color: "#FFFFFF",
  theme_color: "#E2F0F9",
  icons: [{ src: "/icon.svg", sizes: "any", type: "image/svg+xml" }],
});

/** The file of a page. The gateway replaces its comments: the department's telephone, and openapi.json, /{lang}/n/{n}. */
function document(language, page, { title, html }, look, [script, ...shared]) {
  const data = page === "n" ? "<!--kezek:data-->" : "";
  return `<!doctype html>
<html lang="${language}">
<meta charset="utf-8">
<title>${title}</title>
<meta name="viewport" content="width=device-width">
<meta name="theme-color" content="#E2F0F9">
<link rel="icon" href="/icon.svg">
<link rel="manifest" href="/${language}/${areaOf(page)}app.webmanifest">
<link rel="stylesheet" href="${look}">
<script type="module" src="${script}"></script>${shared.map((path) => `\n<link rel="modulepreload" href="${path}">`).join("")}
<div id="page">${html.replace(/\[kezek:(\w+)\]/g, "<!--kezek:$1-->")}</div>
${data}`;
}

/** The gateway looks for 404.html when there is no such page. */
const fileOf = (page) => (page === "404" ? "404.html" : join(page.replace(/(^|\/)index$/, ""), "index.html"));

await rm(out, { recursive: true, force: true });
await mkdir(out, { recursive: true });
const build = createHash("sha256"); // Pages name their scripts by hash, so this changes with any file.
const look = await bundleLook("look");
const staffLook = await bundleLook("office");
for (const language of LANGUAGES) {
  await bundleDemo(language);
  const rendered = await renderPages(language);
  for (const page of pages) {
    const area = areaOf(page);
    if (page === `${area}index`) await write(join(language, area, "app.webmanifest"), JSON.stringify(manifest(language, area, rendered[page].title)));
    const html = document(language, page, rendered[page], area ? staffLook : look, await bundle(page, language));
    weigh("html", `${language}/${page}`, html);
    build.update(html);
    await write(join(language, fileOf(page)), html);
  }
}
const number = build.digest("hex").slice(0, 8);
for (const name of await readdir(join(here, "static"))) {
  const text = (await readFile(join(here, "static", name), "utf8")).replace("[build]", number).replace("[look]", look);
  await write(name, name.endsWith(".js") ? esbuild.transformSync(text, OLDEST_BROWSERS).code : text);
}
console.log(`portal: ${pages.length} pages; compressed at most`, heaviest);
