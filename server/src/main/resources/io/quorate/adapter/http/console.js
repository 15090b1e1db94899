"use strict";
// The page that shows the state of the cluster. The node sends one moment each second as a
// server-sent event. The page inserts all data from the cluster as text, and never parses it as
// HTML.

import {draw} from "./charts.js";
import {takeChanges} from "./changes.js";
import {showGroups} from "./groups.js";
import {showKeys} from "./keys.js";
import {showMembers} from "./members.js";
import {showRings} from "./rings.js";
import {byId, element, write} from "./text.js";

const MOMENTS_MAX = 120;
const AGAIN_MILLIS = 2000;
const moments = [];

function showEvents(events) {
  byId("events").replaceChildren(...[...events].reverse().map(one => {
    const item = element("li", one.kind);
    const at = new Date(one.at);
    const time = element("time", "", at.toTimeString().slice(0, 8));
    time.dateTime = at.toISOString();
    const text = element("span", "", one.text);
    if (one.times > 1) text.append(" ", element("small", "", "×" + one.times));
    item.append(time, text);
    return item;
  }));
}

function showPlainText({ node, plainText }) {
  byId("plain-text").hidden = plainText.length === 0;
  byId("plain-text").textContent = `${node} takes plain text from other machines (ports: ${plainText.join(", ")}).`
    + " Others on the network can read and change it.";
}

function takeMoment(event) {
  const now = JSON.parse(event.data);
  moments.push(now);
  if (moments.length > MOMENTS_MAX) moments.shift();
  showMembers(now, moments.at(-2));
  showGroups(now, moments.at(-2));
  showRings(now, moments.at(-2));
  showEvents(now.events);
  showPlainText(now);
  takeChanges(now.writes);
  draw(moments, MOMENTS_MAX);
  document.body.dataset.moments = String(moments.length);
}

/** Follows the node. A browser reconnects by itself, but not after an HTTP error such as 503. */
function follow() {
  const stream = new EventSource("/console/events");
  stream.addEventListener("message", takeMoment);
  stream.addEventListener("error", () => {
    write("state", "not connected", "pill bad");
    write("notice", "This node does not answer. The page continues as soon as it does.", "bad");
    byId("notice").hidden = false;
    if (stream.readyState === EventSource.CLOSED) setTimeout(follow, AGAIN_MILLIS);
  });
}

follow();
showKeys();
