// Shows the consensus groups: their sums, those that stand out, and the tenants.

import {byId, cell, counted, element, growth, milliseconds, rowOf, size, whole, write} from "./text.js";

const TONES = {healthy: "good", lagging: "warn", mending: "warn"};

function groupRow(group, now, before) {
  const revision = moment => moment.groups.standingOut.find(one => one.number === group.number)?.revision;
  const row = rowOf(group.number);
  cell(row, group.keyspace || "all others", group.keyspace ? "" : "quiet");
  cell(row, "").append(element("span", "pill " + (TONES[group.health] || "bad"), group.health));
  cell(row, group.leader || "none");
  cell(row, whole(group.term), "n");
  cell(row, whole(group.revision), "n");
  cell(row, growth(now, before, revision), "n");
  cell(row, whole(group.lag), "n");
  cell(row, size(group.storeBytes), "n");
  return row;
}

// A dash stands for what this node does not know: it holds no replica, or has had no call.
function tenantRow(tenant, now, before) {
  const of = moment => moment?.tenants.find(one => one.keyspace === tenant.keyspace);
  const timed = tenant.timed - of(before)?.timed;
  const isHeld = "keys" in tenant;
  const row = rowOf(tenant.keyspace);
  cell(row, growth(now, before, moment => of(moment)?.calls), "n");
  cell(row, timed > 0 ? milliseconds((tenant.seconds - of(before).seconds) / timed * 1000) : "–", "n");
  cell(row, isHeld ? whole(tenant.keys) : "–", "n");
  cell(row, isHeld ? size(tenant.bytes) : "–", "n");
  cell(row, !isHeld ? "–" : tenant.bytesMax ? size(tenant.bytesMax) : "none", "n");
  return row;
}

// The keyspaces of further groups that have a leader, as far as they stand out.
export function writableGroups(now) {
  return now.groups.standingOut.filter(one => one.keyspace && TONES[one.health]).map(one => one.keyspace);
}

// A sentence about the worst of the further groups if it does not serve; otherwise undefined.
export function troubleOfGroups(now) {
  const worst = now.groups.standingOut.find(one => one.keyspace && !TONES[one.health]);
  return worst && {
    "divided": `The members hold different states of ${worst.keyspace}, so it takes no writes.`,
    "unsound": `This node's state of ${worst.keyspace} is wrong. It serves no reads of it until that is replaced.`,
    "no leader": `This node knows no leader for ${worst.keyspace}. Its writes and latest reads wait for one.`,
  }[worst.health];
}

export function showGroups(now, before) {
  const {held, led, leaderless, storeBytes, standingOut} = now.groups;
  byId("groups-card").hidden = held < 2;
  write("groups-sums", [
    counted(held, "group"),
    `${led} led by this node`,
    `${leaderless} without a leader`,
    `${growth(now, before, moment => moment.groups.revisions)} changes a second`,
    size(storeBytes),
    ...held > standingOut.length ? [`these ${standingOut.length} stand out`] : [],
  ].join(" · "));
  byId("groups").replaceChildren(...standingOut.map(group => groupRow(group, now, before)));
  byId("tenants-card").hidden = now.tenants.length === 0;
  byId("tenants").replaceChildren(...now.tenants.map(tenant => tenantRow(tenant, now, before)));
}
