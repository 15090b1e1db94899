// The page of keys: the keyspaces to choose from, and the keys of one keyspace as a tree.

import {address, currentRoute} from "./address.js";
import {creator} from "./changes.js";
import {byId, element, gauge, link, patch, small, withAttributes, write} from "./dom.js";
import {showHistory} from "./history.js";
import {LISTINGS, listingSummary, listingTable} from "./listings.js";
import {query} from "./session.js";
import {base64Of, bytesOf, counted, shown, size, whole} from "./text.js";

const PERIOD_MILLIS = 5000;
const SLASH = 0x2f;

// The route that the page shows.
let route;

// The number of the latest search. The page ignores late answers to earlier ones.
let lastSearch = 0;
let isToSearchAgain = false;

// The names of the folders that are open. They stay open when the keys are read again.
const opened = new Set();

const read = (path, parameters) => query(path, {keyspace: route.name, level: byId("level").value, ...parameters});

// Keyspaces

// Eventual reads work without a leader.
const listKeyspaces = () => query("keyspaces", {level: "eventual"});

function keyspaceItem({name, keys, bytes, keysMax, bytesMax, lost}) {
  const figures = keys === undefined ? small(lost ? "lost" : "size unknown") : [
    small(counted(keys, "key") + (keysMax ? ` of ${whole(keysMax)}` : "") + " · " + size(bytes) + (bytesMax ? ` of ${size(bytesMax)}` : "")),
    keysMax ? gauge(keys, keysMax) : bytesMax > 0 && gauge(bytes, bytesMax),
  ];
  const choice = link(address({page: "keys", name, view: route.view, prefix: route.prefix}), element("b", "", name), figures);
  return element("li", "", withAttributes(choice, {"data-name": name, "aria-current": name === route.name}));
}

async function showKeyspaces() {
  const list = byId("keyspaces");
  try {
    const {keyspaces, more} = await listKeyspaces();
    patch(list, keyspaces.map(keyspaceItem), more && element("li", "", link(address({page: "keyspaces"}), "All keyspaces →")));
  } catch (failure) {
    patch(list, element("li", "bad", failure.message));
  }
}

// An address without a keyspace leads to the first that the user may see.
async function chooseKeyspace() {
  const first = await listKeyspaces().then(all => all.keyspaces[0]?.name, () => undefined);
  const {page, name} = currentRoute();
  if (page === "keys" && !name) location.replace(address({...currentRoute(), name: first ?? "default"}));
}

// Keys

async function search() {
  const number = ++lastSearch;
  const prefix = base64Of(new TextEncoder().encode(route.prefix ?? ""));
  const view = LISTINGS.has(route.view) ? route.view : undefined;
  write("found", "Searching …");
  byId("browser").classList.toggle("listing", !!view);
  try {
    const found = await read(view ?? "keys", {prefix});
    const items = view ? [] : await level(prefix, 0, found);
    if (number !== lastSearch) return;
    write("found", view ? listingSummary(view, found) : summary(found));
    byId("keys").replaceChildren(...items);
    byId("listing").replaceChildren(view ? listingTable(view, found) : "");
    markChosenKey();
    isToSearchAgain = false;
  } catch (failure) {
    if (number !== lastSearch) return;
    isToSearchAgain = failure.cause !== 403 && !view;
    write("found", failure.message, "bad");
    byId("keys").replaceChildren();
    byId("listing").replaceChildren();
  }
}

function summary(found) {
  const folders = found.keys.filter(its => its.folder).length;
  const keys = found.keys.length - folders;
  const counts = [folders && counted(folders, "folder"), (keys || !folders) && counted(keys, "key")];
  const text = (found.more ? "The first " : "") + counts.filter(Boolean).join(" and ");
  return found.revision ? `${text} at revision ${whole(found.revision)}` : text;
}

function buttonItem(className, content, onClick) {
  const button = withAttributes(element("button", className, content), {type: "button"});
  const item = element("li", "", button);
  button.addEventListener("click", () => onClick(button, item));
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
  return [...items, buttonItem("quiet", "Show more", async (button, item) => {
    button.disabled = true;
    const next = await page(prefix, hidden, found.keys.at(-1).key);
    item.replaceWith(...next);
    next[0]?.querySelector("a, button")?.focus();
  })];
}

async function page(prefix, hidden, after) {
  try {
    return await level(prefix, hidden, await read("keys", {prefix, after}));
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
  const choice = link(address({...route, key}), name.textContent ? name : ".");
  return element("li", "", withAttributes(choice, {class: "bytes", "data-key": key, "aria-current": key === route.key}));
}

function markChosenKey() {
  byId("keys").querySelector("[aria-current]")?.removeAttribute("aria-current");
  byId("keys").querySelector(`[data-key="${route.key}"]`)?.setAttribute("aria-current", true);
}

function openFoldersOf(key) {
  const bytes = bytesOf(key);
  bytes.forEach((byte, index) => {
    if (byte === SLASH) opened.add(base64Of(bytes.slice(0, index + 1)));
  });
}

function refresh() {
  search();
  showKeyspaces();
  showHistory(route.name, route.key, refresh);
}

// `previous` is the route that the console showed before, on any page.
export function showKeys(next, previous) {
  if (!next.name) return chooseKeyspace();
  route = next;
  const isSameTree = ["page", "name", "view", "prefix"].every(field => next[field] === previous?.[field]);
  if (isSameTree && (!next.key || byId("keys").querySelector(`[data-key="${next.key}"]`))) {
    markChosenKey();
    return showHistory(next.name, next.key, refresh);
  }
  if (next.name !== previous?.name) opened.clear();
  if (next.key) openFoldersOf(next.key);
  byId("view").value = LISTINGS.has(next.view) ? next.view : "keys";
  byId("prefix").value = next.prefix ?? "";
  byId("keys").replaceChildren();
  byId("listing").replaceChildren();
  write("outcome", "");
  refresh();
}

function submitSearch(event) {
  event.preventDefault();
  const view = byId("view").value;
  const wanted = address({page: "keys", name: currentRoute().name, view: view !== "keys" && view, prefix: byId("prefix").value});
  if (route && wanted === address({...route, key: undefined})) refresh();
  else location.hash = wanted;
}

// The arrow keys move from one item of a list to the next.
function walkable(list) {
  list.addEventListener("keydown", event => {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (!step) return;
    const all = [...list.querySelectorAll("a, button")];
    all[all.indexOf(document.activeElement) + step]?.focus();
    event.preventDefault();
  });
}

export function setUpKeys() {
  byId("search").addEventListener("submit", submitSearch);
  for (const choice of ["level", "view"]) byId(choice).addEventListener("change", submitSearch);
  creator(() => currentRoute().name, refresh);
  walkable(byId("keyspaces"));
  walkable(byId("keys"));
  setInterval(() => {
    if (document.hidden || byId("browser").hidden) return;
    showKeyspaces();
    if (isToSearchAgain) search();
  }, PERIOD_MILLIS);
}
