// Shows the quorum keyspaces.

import {byId, cell, element, growth, rowOf, whole} from "./text.js";

// What keeps a replica from counting toward R and W; undefined if this node knows of nothing.
function obstacle(replica, now) {
  if (now.members.some(one => one.id === replica.id && one.liveness === "dead")) return "dead";
  return replica.condition === "serving" ? undefined : replica.condition;
}

function replicaPill(replica, now) {
  const why = obstacle(replica, now);
  const words = [replica.id, why, replica.lacks && `lacks ${whole(replica.lacks)}`];
  const tone = {dead: "bad", damaged: "bad", serving: "good", unknown: ""}[why ?? replica.condition ?? "unknown"];
  return element("span", "pill " + (tone ?? "warn"), words.filter(Boolean).join(" · "));
}

function ringRow(ring, now, before) {
  const rate = name => growth(now, before, moment => moment.rings.find(one => one.number === ring.number)?.[name]);
  const row = rowOf(ring.keyspace);
  cell(row, `N=${ring.copies} R=${ring.r} W=${ring.w} · ${ring.conflict}`);
  cell(row, "").append(...ring.replicas.flatMap(replica => [replicaPill(replica, now), " "]));
  cell(row, ring.here ? whole(ring.keys) : "–", "n");
  cell(row, ring.here ? whole(ring.siblings) : "–", "n siblings");
  cell(row, whole(ring.hints), "n");
  cell(row, rate("readRepairs"), "n");
  cell(row, rate("pulled"), "n");
  return row;
}

// The keyspaces that have enough replicas for a write.
export function writableRings(now) {
  const answers = replica => now.members.some(one => one.id === replica.id && one.up);
  const serving = ring => ring.replicas.filter(replica => !obstacle(replica, now) && answers(replica)).length;
  return now.rings.filter(ring => serving(ring) >= ring.w).map(ring => ring.keyspace);
}

// A sentence about the first keyspace that has too few replicas; undefined if none has.
export function troubleOfRings(now) {
  const serving = ring => ring.replicas.filter(replica => !obstacle(replica, now)).length;
  const short = now.rings.find(ring => serving(ring) < Math.max(ring.r, ring.w));
  return short && `${short.keyspace} has ${serving(short)} of its ${short.copies} replicas. `
    + `By default its reads need ${short.r}, and its writes ${short.w}.`;
}

export function showRings(now, before) {
  byId("rings-card").hidden = now.rings.length === 0;
  byId("rings").replaceChildren(...now.rings.map(ring => ringRow(ring, now, before)));
}
