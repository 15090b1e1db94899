// Shows where a group's replicas are, how they fare, and how they move.

import {address} from "./address.js";
import {below, element, link, pill, small, withAttributes} from "./dom.js";
import {size, whole} from "./text.js";

// Group 1 has no page of its own. It holds the keyspace `default`, which cannot be deleted.
export const groupLink = group => link(address({page: "keyspaces", name: group.keyspace ?? "default"}), group.name);

// The replicas of a quorum keyspace have no log, and so no revision and no lag.
export const replicaColumns = haveLogs => [
  {title: "State", cell: replica => pill({word: replica.state, tone: replica.tone})},
  haveLogs ? [
    {title: "Revision", className: "number optional", cell: replica => whole(replica.revision)},
    {title: "Lag", className: "number", cell: replica => whole(replica.lag)},
  ] : {title: "Keys", className: "number", cell: replica => whole(replica.keys)},
  {title: "Size", className: "number", cell: replica => size(replica.storeBytes ?? replica.bytes)},
];

// A link to a member, in the tone of its replica, and with a remark such as the replica's state.
export function chip(id, tone, remark) {
  return withAttributes(element("a", "chip " + tone, remark ? `${id} ${remark}` : id), {href: address({page: "members", name: id})});
}

export function replicaChips({replicas, placement}) {
  const move = placement?.move;
  const remark = ({id, state}) => [!["follower", "serving"].includes(state) && state, move?.from === id && state !== "leaving" && "leaving"];
  return element("div", "chips",
    replicas.map(replica => chip(replica.id, replica.tone, remark(replica).filter(Boolean).join(", "))),
    !!move?.to && !replicas.some(({id}) => id === move.to) && chip(move.to, "", "joining"));
}

// How many of a group's copies are known to be healthy.
export function copies({healthy, unknown, copies: wanted, health}) {
  if (health.word === "unknown") return small(`${healthy || "?"} of ${wanted} known`);
  const known = element("span", health.tone === "good" ? "" : health.tone, `${Math.min(healthy, wanted)} of ${wanted}`);
  return [known, below(unknown > 0 && `${unknown} unknown`)];
}

// A group's move, or what blocks it; undefined if there is neither.
export function moveNote({placement, health}) {
  if (health.word === "lost") return "see kvctl keyspace recover";
  const {move, obstacle, bytes} = placement ?? {};
  if (obstacle || !move) return obstacle;
  return `${move.reason}: ${move.stage}` + (move.stage === "copying" ? `, ${size(move.bytes)} of ${size(bytes)}` : "");
}
