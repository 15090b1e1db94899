// Shows one key: its value and earlier versions, or its siblings, and the form that changes it.

import {editor, mayChange} from "./changes.js";
import {byId, element} from "./dom.js";
import {query} from "./session.js";
import {bytesOf, shown, size, textOf, whole} from "./text.js";

// The number of the latest request. A late answer to an earlier one may be of another keyspace.
let lastRequest = 0;

// A quorum keyspace has no revisions. Its values stand side by side.
function place(of, index, all) {
  if (of.modified) return `revision ${whole(of.modified)} · version ${whole(of.version)}`;
  return all.length > 1 ? `sibling ${index + 1} of ${all.length}` : "value";
}

function version(of, index, all) {
  const bytes = bytesOf(of.value);
  const isCut = bytes.length < of.bytes;
  return element("article", "",
    element("p", "quiet", `${place(of, index, all)} · ${size(of.bytes)}`),
    element("pre", "bytes", shown(bytes, isCut), of.bytes === 0 && element("span", "quiet", "empty")),
    isCut && element("p", "quiet", `only the first ${size(bytes.length)} are shown`));
}

// The value as text, or undefined if it is cut or not text.
function editable(newest) {
  if (!newest) return undefined;
  const bytes = bytesOf(newest.value);
  return bytes.length === newest.bytes ? textOf(bytes) : undefined;
}

// Shows nothing if `key` is undefined. `onChange` is called after a put or a delete.
export async function showHistory(keyspace, key, onChange) {
  const number = ++lastRequest;
  if (!key) return byId("history").replaceChildren();
  const title = element("h3", "bytes", shown(bytesOf(key), false));
  byId("history").replaceChildren(title);
  try {
    const found = await query("history", {keyspace, key, level: byId("level").value});
    if (number !== lastRequest) return;
    const parts = found.keys.map(version);
    if (!parts.length) parts.push(element("p", "quiet", "This key does not exist."));
    else if (found.more) parts.push(element("p", "quiet", "Earlier versions are not shown."));
    if (mayChange()) parts.unshift(editor(keyspace, key, editable(found.keys[0]), onChange));
    title.after(...parts);
  } catch (failure) {
    if (number === lastRequest) title.after(element("p", "bad", failure.message));
  }
}
