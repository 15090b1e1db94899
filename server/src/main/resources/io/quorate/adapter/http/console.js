"use strict";
// The page that shows the state of the cluster. The node sends one moment each second as a
// server-sent event. The page inserts all data from the cluster as text, and never parses it as
// HTML.

import {draw} from "./charts.js";
import {takeChanges} from "./changes.js";
import {showGroups} from "./groups.js";
import {showKeys} from "./keys.js";
import {showMembers} from "./members.js";
import {showPartitions} from "./partitions.js";
import {showPlacement} from "./placement.js";
import {showRings} from "./rings.js";
import {showStandby} from "./standby.js";
import {showTransactions} from "./transactions.js";
import {openSession, pause, request} from "./session.js";
import {byId, element, write} from "./text.js";

const MOMENTS_MAX = 120;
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

function takeMoment(now) {
  moments.push(now);
  if (moments.length > MOMENTS_MAX) moments.shift();
  showMembers(now, moments.at(-2));
  showGroups(now, moments.at(-2));
  showPlacement(now);
  showPartitions(now, moments.at(-Math.min(moments.length, 10)));
  showRings(now, moments.at(-2));
  showStandby(now);
  showTransactions(now);
  showEvents(now.events);
  showPlainText(now);
  takeChanges(now.writes);
  draw(moments, MOMENTS_MAX);
  document.body.dataset.moments = String(moments.length);
}

// EventSource cannot send a header, so the page reads the events itself.
async function readMoments(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const events = (rest + part.value).split("\n\n");
      rest = events.pop();
      for (const event of events) takeMoment(JSON.parse(event.slice("data: ".length)));
    }
  } finally {
    await reader.cancel();
  }
}

function showOnlyKeys() {
  document.body.classList.add("keys-only");
  write("notice", "The state of the cluster is for users with the right observe.", "quiet");
  byId("notice").hidden = false;
}

/** Follows the node, and connects again whenever the stream ends. */
async function follow(user) {
  for (;;) {
    try {
      const answer = await request("/console/events");
      if (answer.status === 403) return user ? showOnlyKeys() : location.reload();
      if (answer.ok) await readMoments(answer.body);
    } catch (failure) {
      console.warn(failure);
    }
    write("state", "not connected", "pill bad");
    write("notice", "This node does not answer. The page continues as soon as it does.", "bad");
    byId("notice").hidden = false;
    await pause();
  }
}

const session = await openSession();
takeChanges(session.writes);
follow(session.user);
showKeys();
