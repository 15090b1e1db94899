// Puts and deletes keys, if the node that serves the page allows it (--console-writes).

import {byId, element, write} from "./dom.js";
import {request} from "./session.js";
import {base64Of, bytesOf, shown, whole} from "./text.js";

let isOn = false;

export function takeChanges(isTaken) {
  isOn = isTaken;
  byId("new").hidden = !isTaken;
}

export const mayChange = () => isOn;

// Says whether the change took effect. There are exactly three cases.
function outcome(answer) {
  switch (answer.outcome) {
    case "done": return ["good", answer.revision ? `Done at revision ${whole(answer.revision)}.` : "Done."];
    case "not done": return ["bad", `Not done: ${answer.why}.`];
    default: return ["warn", `Outcome unknown: ${answer.why || "no answer"}. The change may have taken effect, or may still do so.`];
  }
}

async function send(path, parameters, body) {
  let answer;
  let text;
  try {
    answer = await request(`/console/${path}?${new URLSearchParams(parameters)}`, {
      method: "POST",
      headers: {"Content-Type": "application/octet-stream"},
      body,
    });
    text = await answer.text();
  } catch {
    return {outcome: "unknown", why: "this node does not answer"};
  }
  try {
    return JSON.parse(text);
  } catch {
    // Only a 4xx says that nobody looked at the change. A proxy sends a 5xx if the answer is lost.
    const isRefused = answer.status >= 400 && answer.status < 500;
    return isRefused
      ? {outcome: "not done", why: text.trim()}
      : {outcome: "unknown", why: `HTTP status ${answer.status}`};
  }
}

async function change(path, parameters, body) {
  write("outcome", "");
  const answer = await send(path, parameters, body);
  const [className, words] = outcome(answer);
  // The page may show another key or keyspace by now.
  const subject = element("small", "", `(${path} of `, element("bdi", "bytes", shown(bytesOf(parameters.key), false)), ` in ${parameters.keyspace})`);
  write("outcome", [words, " ", subject], className);
  return answer.outcome === "done";
}

function button(text, className) {
  const made = element("button", className, text);
  made.type = "button";
  return made;
}

// The form that changes a key. It contains the current value only if a text field keeps all of it.
// It does not if the value is not text, is cut, or has line ends that the field would change.
export function editor(keyspace, key, text, done) {
  const form = element("form", "editor");
  const value = element("textarea");
  value.setAttribute("aria-label", "Value");
  value.rows = 3;
  value.spellcheck = false;
  value.value = text ?? "";
  if (value.value !== text) {
    value.value = "";
    value.placeholder = "a new value";
  }
  const put = element("button", "", "Put");
  put.type = "submit";
  const remove = button("Delete", "danger");
  form.append(value, put, remove);
  form.addEventListener("submit", async event => {
    event.preventDefault();
    if (await change("put", {keyspace, key}, new TextEncoder().encode(value.value))) done();
  });
  // The second click deletes, because only the history can bring the key back.
  remove.addEventListener("click", async () => {
    if (remove.textContent === "Delete") {
      remove.textContent = "Delete it?";
      return;
    }
    remove.textContent = "Delete";
    if (await change("delete", {keyspace, key})) done();
  });
  remove.addEventListener("blur", () => { remove.textContent = "Delete"; });
  return form;
}

// The dialog that creates a key. The key goes into the keyspace that the dialog names, even if the
// address changes while it is open.
export function creator(keyspaceOf, done) {
  const dialog = byId("creation");
  const name = byId("new-key");
  byId("new").addEventListener("click", () => {
    byId("new-keyspace").textContent = keyspaceOf();
    dialog.showModal();
  });
  byId("new-cancel").addEventListener("click", () => dialog.close());
  byId("new-form").addEventListener("submit", async event => {
    event.preventDefault();
    dialog.close();
    const key = base64Of(new TextEncoder().encode(name.value));
    const value = new TextEncoder().encode(byId("new-value").value);
    if (await change("put", {keyspace: byId("new-keyspace").textContent, key}, value)) done();
  });
}
