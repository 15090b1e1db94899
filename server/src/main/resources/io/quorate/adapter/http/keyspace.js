// The page of one keyspace, with its groups, partitions and replicas. A keyspace has at most 128
// partitions, so the page shows them all.

import {address} from "./address.js";
import {below, card, element, facts, link, pill, table, tiles} from "./dom.js";
import {isRing} from "./groups.js";
import {describeKeyspaces, kindOf, sizeOf} from "./keyspaces.js";
import {memberName} from "./member.js";
import {contents, skewNotes} from "./partitions.js";
import {copies, moveNote, replicaChips, replicaColumns} from "./placement.js";
import {ringCard} from "./rings.js";
import {capitalized, growth, milliseconds, rate, size, whole} from "./text.js";

function keyspaceTiles(keyspace, cluster) {
  const {health, keys, keysMax, bytesMax, writeRate, sharesGroup} = keyspace;
  const {kind, detail} = kindOf(keyspace);
  return tiles(
    {title: "Kind", value: kind, note: detail},
    cluster && {id: "n-health", title: "Health", value: health.word, tone: health.tone},
    {title: "Keys", value: whole(keys) ?? "unknown", note: keysMax > 0 && `of at most ${whole(keysMax)}`},
    {title: "Size", value: sizeOf(keyspace), note: bytesMax > 0 && `of at most ${size(bytesMax)}`},
    cluster && {title: "Writes a second", value: rate(writeRate) ?? "–", note: sharesGroup && "in all of group 1"});
}

function groupsCard({groups, partitions}, {now}) {
  const ofLeader = figure => group => whole(group.replicas.find(replica => replica.id === group.leader)?.[figure]);
  const notes = group => [moveNote(group), ...skewNotes(group, groups)].filter(Boolean).join(", ");
  const round = {raft: "term", paxos: "ballot"}[groups[0].engine] ?? now.roundWord;
  const title = partitions ? "Partitions" : "Group";
  return card({id: "groups", title}, table(title, [
    {title: partitions ? "Partition" : "Name", cell: group => group.name},
    {title: "Group", className: "optional", cell: group => group.number},
    {title: "Health", cell: group => [pill(group.health), below(notes(group), "warn")]},
    {title: "Copies", className: "optional", cell: copies},
    {title: "Replicas", cell: replicaChips},
    !isRing(groups[0]) && [
      {title: capitalized(round), className: "number optional", cell: ofLeader("term")},
      {title: "Revision", className: "number optional", cell: ofLeader("revision")},
    ],
    partitions > 0 && [
      {title: "Keys", className: "number optional", cell: group => whole(contents(group).keys)},
      {title: "Size", className: "number optional", cell: group => size(contents(group).bytes)},
    ],
    {title: "Writes/s", className: "number optional", cell: group => rate(group.writeRate)},
  ], groups));
}

function replicasCard(group) {
  const columns = [{title: "Member", cell: memberName}, replicaColumns(!isRing(group))];
  return card({id: "replicas", title: "Replicas"}, table("Replicas", columns, group.replicas));
}

// A node counts the calls of a keyspace only if a tenant's port, header or home selects it.
function tenantCard(name, {now, before}) {
  const [tenant, earlier] = [now, before].map(event => event?.tenants.find(one => one.keyspace === name));
  if (tenant?.calls === undefined) return undefined;
  return card({id: "tenant", title: "Calls of tenants", note: `counted at ${now.node}`}, facts({
    "Calls a second": rate(growth(tenant.calls, earlier?.calls, now.at - before?.at)) ?? "–",
    "Mean latency": milliseconds(1000 * (tenant.seconds - earlier?.seconds) / (tenant.timed - earlier?.timed)) ?? "–",
  }));
}

export function keyspacePage(cluster, {name}) {
  const {all, failure, isLoading} = describeKeyspaces(cluster);
  const keyspace = all.find(one => one.name === name);
  if (isLoading) return element("p", "quiet", "Loading …");
  if (!keyspace) return element("p", "banner", failure ?? `There is no keyspace ${name} that you may see.`);
  const [first, second] = keyspace.groups;
  return [
    keyspaceTiles(keyspace, cluster),
    element("p", "", link(address({page: "keys", name}), `Browse the keys of ${name} →`)),
    first && [
      groupsCard(keyspace, cluster),
      !second && replicasCard(first),
      isRing(first) && ringCard(first, cluster),
      tenantCard(name, cluster),
    ],
  ];
}
