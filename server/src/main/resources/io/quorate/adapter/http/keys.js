// The key browser: the keyspaces, the keys of one keyspace as a tree, and the history of one key.

import {creator, editor, mayChange} from "./changes.js";
import {summary, table} from "./listings.js";
import {request} from "./session.js";
import {base64Of, byId, bytesOf, counted, element, shown, size, textOf, whole} from "./text.js";

const PERIOD_MILLIS = 5000;
const DEFAULT = "default";
let chosen = DEFAULT;

// The numbers of the latest requests. The page ignores late answers to earlier ones.
let lastSearch = 0;
let lastLook = 0;
let isToSearchAgain = false;

// The names of the folders that are open. They stay open when the keys are read again.
const opened = new Set();

export async function ask(path, parameters) {
  const query = new URLSearchParams({level: byId("level").value, ...parameters});
  const answer = await request(`/console/${path}?${query}`);
  const body = await answer.text();
  if (!answer.ok) throw new Error(body.trim(), {cause: answer.status});
  return JSON.parse(body);
}

// Keyspaces

function share(of, max) {
  const bar = element("span", "bar");
  const fill = element("i", of > 0.9 * max ? "far" : "");
  fill.style.width = Math.min(100, 100 * of / max) + "%";
  bar.append(fill);
  return bar;
}

function figures(keyspace) {
  const {keys, bytes, keysMax, bytesMax} = keyspace;
  if (keys === undefined) return element("small", "", keyspace.lost ? "lost" : "size unknown");
  const line = element("small");
  line.append(counted(keys, "key") + (keysMax ? ` of ${whole(keysMax)}` : "")
    + " · " + size(bytes) + (bytesMax ? ` of ${size(bytesMax)}` : ""));
  return line;
}

function keyspaceItem(keyspace) {
  const item = element("li");
  const button = element("button");
  button.type = "button";
  button.dataset.name = keyspace.name;
  if (keyspace.name === chosen) button.setAttribute("aria-current", "true");
  button.append(element("span", "name", keyspace.name), figures(keyspace));
  const hasSize = keyspace.keys !== undefined;
  if (hasSize && keyspace.keysMax) button.append(share(keyspace.keys, keyspace.keysMax));
  else if (hasSize && keyspace.bytesMax) button.append(share(keyspace.bytes, keyspace.bytesMax));
  button.addEventListener("click", () => choose(keyspace.name));
  item.append(button);
  return item;
}

function choose(name) {
  chosen = name;
  opened.clear();
  for (const button of byId("keyspaces").querySelectorAll("button")) {
    if (button.dataset.name === name) button.setAttribute("aria-current", "true");
    else button.removeAttribute("aria-current");
  }
  search();
}

export async function showKeyspaces() {
  const list = byId("keyspaces");
  try {
    // Without a leader, this node can still show its own data.
    const all = await ask("keyspaces", {}).catch(() => ask("keyspaces", {level: "eventual"}));
    const focused = list.contains(document.activeElement) && document.activeElement.dataset.name;
    list.replaceChildren(...all.keyspaces.map(keyspaceItem));
    if (all.more) list.append(element("li", "quiet", "and more"));
    if (focused) list.querySelector(`button[data-name="${CSS.escape(focused)}"]`)?.focus();
  } catch (failure) {
    if (!list.childElementCount) list.replaceChildren(element("li", "bad", failure.message));
  }
}

// Keys

function say(text, className) {
  byId("found").textContent = text;
  byId("found").className = className || "";
}

export async function search() {
  const number = ++lastSearch;
  lastLook++; // A late answer about a key may be of another keyspace.
  const prefix = base64Of(new TextEncoder().encode(byId("prefix").value));
  const view = byId("view").value;
  say("Looking …");
  byId("history").replaceChildren();
  byId("browser").classList.toggle("listing", view !== "keys");
  try {
    const found = await ask(view, {keyspace: chosen, prefix});
    const items = view === "keys" ? await level(prefix, 0, found) : [];
    if (number !== lastSearch) return;
    say(view === "keys" ? sum(found) : summary(view, found));
    byId("keys").replaceChildren(...items);
    byId("listing").replaceChildren(view === "keys" ? "" : table(view, found));
    isToSearchAgain = false;
  } catch (failure) {
    if (number !== lastSearch) return;
    isToSearchAgain = failure.cause !== 403 && view === "keys";
    say(failure.message, "bad");
    byId("keys").replaceChildren();
    byId("listing").replaceChildren();
  }
}

function sum(found) {
  const folders = found.keys.filter(its => its.folder).length;
  const keys = found.keys.length - folders;
  const counts = [folders && counted(folders, "folder"), (keys || !folders) && counted(keys, "key")];
  const text = (found.more ? "The first " : "") + counts.filter(Boolean).join(" and ");
  return found.revision ? `${text} at revision ${whole(found.revision)}` : text;
}

function buttonItem(className, content, onClick) {
  const item = element("li");
  const button = element("button", className);
  button.type = "button";
  button.append(content);
  button.addEventListener("click", () => onClick(button, item));
  item.append(button);
  return item;
}

// The items of one page of a level. Their names are shown without their first `hidden` bytes.
async function level(prefix, hidden, found) {
  const items = [];
  for (const its of found.keys) {
    const name = shown(bytesOf(its.key).slice(hidden), false);
    items.push(its.folder ? await folderItem(its.key, name) : keyItem(its.key, name));
  }
  if (!found.more) return items;
  return [...items, buttonItem("more quiet", "Show more", async (button, item) => {
    button.disabled = true;
    const next = await page(prefix, hidden, found.keys.at(-1).key);
    item.replaceWith(...next);
    next[0]?.querySelector("button")?.focus();
  })];
}

async function page(prefix, hidden, after) {
  try {
    return await level(prefix, hidden, await ask("keys", {keyspace: chosen, prefix, after}));
  } catch (failure) {
    return [element("li", "bad", failure.message)];
  }
}

async function folderItem(folder, name) {
  const children = element("ul");
  const item = buttonItem("bytes", name, () => show(!opened.has(folder)));
  item.append(children);
  async function show(isOpen) {
    if (isOpen) opened.add(folder);
    else opened.delete(folder);
    item.firstChild.setAttribute("aria-expanded", isOpen);
    const items = isOpen ? await page(folder, bytesOf(folder).length, "") : [];
    if (opened.has(folder) === isOpen) children.replaceChildren(...items);
  }
  await show(opened.has(folder));
  return item;
}

// A key may be named like its folder.
function keyItem(key, name) {
  const item = buttonItem("bytes", name.textContent ? name : ".", button => showHistory(button, key));
  item.firstChild.dataset.key = key;
  return item;
}

// A quorum keyspace has no revisions. Its values stand side by side.
function place(of, index, all) {
  if (of.modified) return `revision ${whole(of.modified)} · version ${whole(of.version)}`;
  return all.length > 1 ? `sibling ${index + 1} of ${all.length}` : "value";
}

function version(of, index, all) {
  const article = element("article");
  const bytes = bytesOf(of.value);
  const isCut = bytes.length < of.bytes;
  const value = element("pre", "bytes");
  value.append(shown(bytes, isCut));
  if (of.bytes === 0) value.append(element("span", "quiet", "empty"));
  article.append(
    element("p", "quiet", `${place(of, index, all)} · ${size(of.bytes)}`),
    value);
  if (isCut) article.append(element("p", "quiet", `only the first ${size(bytes.length)} are shown`));
  return article;
}

// The value as text, or undefined if it is cut or not text.
function editable(newest) {
  if (!newest) return undefined;
  const bytes = bytesOf(newest.value);
  return bytes.length === newest.bytes ? textOf(bytes) : undefined;
}

// Reads the keys again, and opens the one that was open.
async function refresh() {
  const looked = byId("keys").querySelector("[aria-current]")?.dataset.key;
  await search();
  showKeyspaces();
  byId("keys").querySelector(`[data-key="${looked}"]`)?.click();
}

async function showHistory(button, key) {
  const number = ++lastLook;
  for (const other of byId("keys").querySelectorAll("[aria-current]")) other.removeAttribute("aria-current");
  button.setAttribute("aria-current", "true");
  const title = element("h3", "bytes");
  title.append(shown(bytesOf(key), false));
  try {
    const found = await ask("history", {keyspace: chosen, key});
    if (number !== lastLook) return;
    const versions = found.keys.map(version);
    if (!versions.length) versions.push(element("p", "quiet", "This key no longer exists."));
    else if (found.more) versions.push(element("p", "quiet", "Earlier versions are not shown."));
    const parts = [title, ...versions];
    if (mayChange()) parts.splice(1, 0, editor(chosen, key, editable(found.keys[0]), refresh));
    byId("history").replaceChildren(...parts);
  } catch (failure) {
    if (number === lastLook) byId("history").replaceChildren(title, element("p", "bad", failure.message));
  }
}

// The arrow keys move from one button to the next.
function walkable(list) {
  list.addEventListener("keydown", event => {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (!step) return;
    const all = [...list.querySelectorAll("button")];
    all[all.indexOf(document.activeElement) + step]?.focus();
    event.preventDefault();
  });
}

export function showKeys() {
  byId("search").addEventListener("submit", event => {
    event.preventDefault();
    search();
    showKeyspaces();
  });
  for (const choice of ["level", "view"]) byId(choice).addEventListener("change", () => search());
  creator(() => chosen, refresh);
  walkable(byId("keyspaces"));
  walkable(byId("keys"));
  search();
  showKeyspaces();
  setInterval(() => {
    if (document.hidden) return;
    showKeyspaces();
    if (isToSearchAgain) search();
  }, PERIOD_MILLIS);
}
