// The page with the table of keyspaces. Without the right to observe, `cluster` is undefined, and
// the table has only what the user's own listing says.

import {address} from "./address.js";
import {below, card, element, link, pill, small, table} from "./dom.js";
import {listing} from "./feed.js";
import {healthNamed, isRing} from "./groups.js";
import {chip, copies, moveNote} from "./placement.js";
import {counted, rate, size, sum, whole} from "./text.js";
import {transactionsCard} from "./transactions.js";

const ROWS_MAX = 25;
const CHIPS_MAX = 7;
const LISTING_MILLIS = 5000;

const byName = new Intl.Collator("en", {numeric: true}).compare;
const descending = figure => (one, other) => (other[figure] ?? -1) - (one[figure] ?? -1);
const share = ({worst}) => worst ? Math.min(1, worst.healthy / worst.copies) : 0;
const ORDERS = new Map([
  ["name", () => 0],
  ["health", (one, other) => one.health.rank - other.health.rank || !!other.move - !!one.move || share(one) - share(other)],
  ["keys", descending("keys")],
  ["size", descending("bytes")],
  ["writes", descending("writeRate")],
]);

function describeKeyspace(listed, groups) {
  const [worst] = groups.toSorted((one, other) => one.health.rank - other.health.rank || one.healthy - other.healthy);
  const isRated = groups.length > 0 && groups.every(group => group.writeRate !== undefined);
  // A node knows the size of a quorum keyspace only if it is a replica. Otherwise a replica's report counts.
  const {keys, bytes} = listed.keys === undefined ? groups[0]?.replicas.find(one => one.state === "serving") ?? {} : listed;
  return {
    ...listed, keys, bytes, groups, worst,
    health: worst?.health ?? healthNamed(listed.lost ? "lost" : "unknown"),
    move: groups.map(moveNote).find(Boolean),
    writeRate: isRated ? sum(groups, group => group.writeRate) : undefined,
  };
}

// The listing leaves out keyspaces that are being deleted, and may fail, so the directory adds its own.
export function describeKeyspaces(cluster) {
  const {value, failure} = listing("keyspaces", {all: true, level: "eventual"}, LISTING_MILLIS);
  const listed = new Map(value?.keyspaces.map(keyspace => [keyspace.name, keyspace]));
  const groupsOf = new Map();
  for (const group of cluster?.groups.slice(1) ?? []) {
    const name = group.keyspace;
    if (!groupsOf.has(name)) groupsOf.set(name, []);
    groupsOf.get(name).push(group);
  }
  for (const [name, groups] of groupsOf) {
    const partitions = groups.filter(group => group.partition !== undefined).length;
    if (!listed.has(name)) listed.set(name, {name, quorum: isRing(groups[0]), partitions});
  }
  const sharing = [...listed.values()].filter(keyspace => keyspace.group === 1).length;
  const all = [...listed.values()].map(keyspace => keyspace.group === 1
    ? {...describeKeyspace(keyspace, cluster?.groups.slice(0, 1) ?? []), sharesGroup: sharing > 1}
    : describeKeyspace(keyspace, groupsOf.get(keyspace.name) ?? []));
  return {all, failure, isLoading: !value && !failure};
}

export function kindOf({quorum, partitions, group, groups}) {
  if (quorum) return {kind: "quorum", detail: groups[0]?.conflict};
  if (partitions) return {kind: "consensus", detail: counted(partitions, "partition")};
  return {kind: "consensus", detail: group === 1 ? "in group 1" : "own group"};
}

export const sizeOf = keyspace => size(keyspace.bytes) ?? (keyspace.lost ? "lost" : "unknown");

// One chip for each member with a replica. Those with an unhealthy replica come first, and name its state.
function memberChips({groups}) {
  const worstOn = new Map();
  for (const replica of groups.flatMap(group => group.replicas)) {
    if (worstOn.get(replica.id)?.isHealthy !== false) worstOn.set(replica.id, replica);
  }
  const all = [...worstOn.values()].sort((one, other) => byName(one.id, other.id));
  const shown = new Set(all.toSorted((one, other) => one.isHealthy - other.isHealthy).slice(0, CHIPS_MAX));
  return element("div", "chips",
    all.filter(one => shown.has(one)).map(one => chip(one.id, one.tone, !one.isHealthy && one.state)),
    small(all.length > CHIPS_MAX && `+${all.length - CHIPS_MAX}`));
}

function columns(cluster, route, order) {
  const sortable = (title, sort, direction) =>
    ({title: link(address({...route, sort, from: undefined}), title), sort: sort === order && direction});
  const limit = text => text && small(` of ${text}`);
  return [
    {...sortable("Keyspace", "name", "ascending"), className: "wraps", cell: ({name}) => link(address({page: "keyspaces", name}), name)},
    {title: "Kind", className: cluster && "optional", cell: keyspace => [kindOf(keyspace).kind, " ", small(kindOf(keyspace).detail)]},
    cluster && [
      {...sortable("Health", "health", "ascending"), cell: keyspace => [pill(keyspace.health), below(keyspace.move)]},
      {title: "Copies", cell: ({worst}) => worst && copies(worst)},
      {title: "Members", className: "optional", cell: memberChips},
    ],
    {...sortable("Keys", "keys", "descending"), className: "number optional",
      cell: ({keys, keysMax}) => keys === undefined ? undefined : [whole(keys), limit(keysMax > 0 && whole(keysMax))]},
    {...sortable("Size", "size", "descending"), className: "number",
      cell: keyspace => [sizeOf(keyspace), limit(keyspace.bytesMax > 0 && size(keyspace.bytesMax))]},
    cluster && {...sortable("Writes/s", "writes", "descending"), className: "number optional",
      cell: ({writeRate, sharesGroup}) => rate(writeRate) && [small(sharesGroup && "all of group 1: "), rate(writeRate)]},
  ];
}

function pager(route, from, count) {
  const to = Math.min(count, from + ROWS_MAX);
  const step = (title, start) => link(address({...route, from: start}), title);
  return count > ROWS_MAX && element("p", "pager",
    element("span", "quiet", `${whole(from + 1)} to ${whole(to)} of ${whole(count)}`),
    from > 0 ? step("Previous", Math.max(0, from - ROWS_MAX)) : element("span", "quiet", "Previous"),
    to < count ? step("Next", to) : element("span", "quiet", "Next"));
}

export function keyspacesPage(cluster, route) {
  const {all, failure, isLoading} = describeKeyspaces(cluster);
  if (isLoading) return element("p", "quiet", "Loading …");
  const order = ORDERS.has(route.sort) ? route.sort : cluster ? "health" : "name";
  const rows = all.filter(({name}) => name.includes((route.filter ?? "").trim().toLowerCase()))
    .sort((one, other) => ORDERS.get(order)(one, other) || byName(one.name, other.name));
  const from = Math.max(0, Math.min(parseInt(route.from) || 0, rows.length - 1));
  const note = cluster && `in ${counted(cluster.groups.length, "group")}` + (cluster.now.placement.paused ? "; the planner is paused" : "");
  return [
    failure && element("p", "banner bad", `The list of keyspaces is incomplete: ${failure}`),
    card({id: "keyspace-list", title: failure ? "Keyspaces" : counted(all.length, "keyspace"), note},
      table("Keyspaces", columns(cluster, route, order), rows.slice(from, from + ROWS_MAX)),
      rows.length === 0 && all.length > 0 && element("p", "quiet", "No keyspace matches the filter."),
      pager(route, from, rows.length)),
    cluster && transactionsCard(cluster),
  ];
}
