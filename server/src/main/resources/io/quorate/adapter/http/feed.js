// Keeps the pages' data current. The node streams its view of the cluster once a second, and the
// page polls it for the members' statistics.

import {record} from "./load.js";
import {pause, query, request} from "./session.js";

// After this long without an event, the node counts as silent, although its connection may be open.
const SILENCE_MILLIS = 5000;

// Rates are the growth of counters over this many polls.
const POLLS_KEPT = 6;

// `now` and `before` are the last two events, and `polls` the last statistics, oldest first.
// `whySilent` is the node's own explanation, if it has given one.
export const feed = {now: undefined, before: undefined, polls: [], isSilent: false, whySilent: undefined, isDenied: false};

let onUpdate;
let silenceTimer;

function markSilent(why) {
  clearTimeout(silenceTimer);
  Object.assign(feed, {isSilent: true, whySilent: why});
  onUpdate();
}

function takeEvent(now) {
  // A node whose own status has failed lists no other members. That does not mean that they are gone.
  if (!now.members.some(member => member.up)) return markSilent(now.members[0].why);
  Object.assign(feed, {before: feed.now, now, isSilent: false});
  if (!feed.before) pollStats();
  clearTimeout(silenceTimer);
  silenceTimer = setTimeout(markSilent, SILENCE_MILLIS);
  onUpdate();
}

// EventSource cannot send a header, so the page reads the events itself.
async function readEvents(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const events = (rest + part.value).split("\n\n");
      rest = events.pop();
      for (const event of events) takeEvent(JSON.parse(event.slice("data: ".length)));
    }
  } finally {
    await reader.cancel();
  }
}

// Follows the node, and connects again whenever the stream ends.
export async function follow(user, listener) {
  onUpdate = listener;
  for (;;) {
    let why;
    try {
      const answer = await request("/console/events");
      if (answer.status === 403) break;
      if (answer.ok) await readEvents(answer.body);
      else if (answer.headers.get("Content-Type")?.startsWith("text/plain")) why = (await answer.text()).trim();
    } catch (failure) {
      console.warn(failure);
    }
    markSilent(why);
    await pause();
  }
  // A new page shows nothing of what the user could see with the right that was taken away.
  if (!user || feed.now) return location.reload();
  Object.assign(feed, {isDenied: true, isSilent: false});
  onUpdate();
}

const reporters = stats => stats?.reports.filter(report => report.samples).map(report => report.id).join();

// A usual poll brings only the last few samples of load. The page asks for all of them at first,
// after a break, and when other members report than before.
async function pollStats() {
  for (let polledAt = -Infinity; ; await pause()) {
    if (document.hidden) continue;
    const [before, last] = [feed.polls.at(-2), feed.polls.at(-1)];
    const all = Date.now() - polledAt > SILENCE_MILLIS || (!!before && reporters(before) !== reporters(last));
    try {
      const stats = await query("stats", {all}, {signal: AbortSignal.timeout(SILENCE_MILLIS)});
      polledAt = Date.now();
      record(stats);
      feed.polls = [...feed.polls, stats].slice(-POLLS_KEPT);
    } catch (failure) {
      if (Date.now() - polledAt > SILENCE_MILLIS) feed.polls = [{groups: last?.groups ?? [], reports: [], why: failure.message}];
    }
    onUpdate();
  }
}

const listings = new Map();

// The last answer of a route, as {value, failure}. Both are undefined at first. Asks again in the
// background if the answer is too old.
export function listing(route, parameters, ageMillisMax = Infinity) {
  const entry = listings.get(route) ?? {};
  listings.set(route, entry);
  if (!entry.isAsking && !(Date.now() - entry.answeredAt < ageMillisMax)) {
    entry.isAsking = true;
    query(route, parameters).then(value => ({value}), failure => ({failure: failure.message})).then(answer => {
      listings.set(route, {...answer, answeredAt: Date.now()});
      onUpdate();
    });
  }
  return entry;
}

export function expireListings() {
  for (const entry of listings.values()) delete entry.answeredAt;
}
