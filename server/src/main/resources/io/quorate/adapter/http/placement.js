// Shows the placed groups by members, with their moves and what blocks them.

import {byId, cell, rowOf} from "./text.js";

const mebibytes = bytes => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

function role({replicas, learners, leader, move}, id) {
  if (move?.to === id) return "joining";
  if (!replicas.split(",").includes(id)) return "";
  const follower = learners.split(",").includes(id) ? "learner" : "replica";
  return (leader === id ? "leader" : follower) + (move?.from === id ? ", leaving" : "");
}

function note({replicas, move, obstacle, bytes}) {
  if (!replicas && !move && !obstacle) return "lost: see kvctl keyspace recover";
  if (obstacle || !move) return obstacle ?? "";
  const copied = move.stage === "copying" ? `, ${mebibytes(move.bytes)} of ${mebibytes(bytes)}` : "";
  return `${move.reason}: ${move.stage}${copied}`;
}

function groupRow(group, members) {
  const row = rowOf(group.keyspace + (group.partition ? ` #${group.partition.index}` : ""));
  cell(row, `${group.up} of ${group.copies}`);
  members.forEach(({id}) => cell(row, role(group, id)));
  cell(row, note(group));
  return row;
}

function heading(text) {
  const title = document.createElement("th");
  title.scope = "col";
  title.textContent = text;
  return title;
}

export function showPlacement(now) {
  const {members, groups, paused} = now.placement;
  const names = members.map(({id, state}) => state ? `${id} (${state})` : id);
  byId("placement-card").hidden = groups.length === 0;
  byId("placement-note").textContent = paused ? "the planner is paused" : "";
  byId("placement-head").replaceChildren(...["Keyspace", "Copies up", ...names, "Move"].map(heading));
  byId("placement").replaceChildren(...groups.map(group => groupRow(group, members)));
}
