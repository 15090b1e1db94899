// The page that shows on one screen whether all is well.

import {charts} from "./charts.js";
import {card, element, isNearlyFull, small, table, tiles, withAttributes} from "./dom.js";
import {CALLS, currentP99, currentRate, latency} from "./load.js";
import {diskOf, diskUse, memberName, memberStatus, replicaCount} from "./member.js";
import {counted, rate, size, some, sum, timeOfDay, whole} from "./text.js";

function membersTile({members}) {
  const down = members.filter(one => !one.up).map(one => one.id);
  return {id: "n-up", title: "Members up", value: `${members.length - down.length} of ${members.length}`,
    tone: down.length ? "warn" : "", note: down.length ? `down: ${some(down)}` : "all answer"};
}

function replicasTile({groups}) {
  const kept = groups.filter(group => !group.deleting);
  const [healthy, wanted] = [sum(kept, group => Math.min(group.healthy, group.copies)), sum(kept, group => group.copies)];
  const unknown = sum(kept, group => group.unknown);
  return {id: "n-replicas", title: "Healthy replicas", value: `${whole(healthy)} of ${whole(wanted)}`,
    tone: healthy < wanted ? "warn" : "", note: `in ${counted(kept.length, "group")}` + (unknown ? `; ${whole(unknown)} unknown` : "")};
}

function dataTile({members, groups, compared}) {
  const tile = {id: "n-states", title: "Data"};
  const wrong = groups.filter(group => group.replicas.some(({state}) => state === "corrupt" || state === "diverged"));
  if (wrong.length || !compared.isConsistent) {
    return {...tile, value: "inconsistent", tone: "bad", note: `in ${some(wrong.map(group => group.name)) || "group 1"}`};
  }
  if (members.filter(one => one.up).length < 2) return {...tile, value: "unknown", note: "nothing to compare"};
  return compared.entry
    ? {...tile, value: "consistent", tone: "good", note: "group 1's checksums agree"}
    : {...tile, value: "unknown", note: "not compared yet"};
}

// The fullest disk is the one that stops writes first.
function diskTile({members}) {
  const [fullest] = members.filter(diskOf).sort((one, other) => diskOf(other).percent - diskOf(one).percent);
  if (!fullest) return {id: "n-disk", title: "Fullest disk", value: "unknown"};
  const {percent, used, free} = diskOf(fullest);
  return {id: "n-disk", title: "Fullest disk", value: `${percent}%`, tone: isNearlyFull(used, used + free) ? "warn" : "",
    note: `${size(free)} free on ${fullest.id}`};
}

function loadTiles({members}) {
  const ids = members.map(one => one.id);
  const missing = members.filter(one => !one.report).map(one => one.id);
  const without = missing.length > 0 && `without ${some(missing)}`;
  return [
    {id: "n-calls", title: "Calls a second", value: rate(currentRate(ids, CALLS)) ?? "–", note: without || "whole cluster"},
    {id: "n-p99", title: "p99 latency", value: latency(currentP99(ids, CALLS)) ?? "–", note: without || "over the last minute"},
  ];
}

function membersCard(cluster) {
  const isWell = member => !!member.report && member.problems.length === 0;
  const load = figure => member => member.report && figure([member.id], CALLS);
  return card({id: "members", title: "Members", className: "two-thirds"}, table("Members", [
    {title: "Member", cell: memberName},
    {title: "Status", cell: member => memberStatus(member, cluster)},
    {title: "Replicas", className: "number optional", cell: replicaCount},
    {title: "Leads", className: "number optional", cell: member => member.report && member.replicas.filter(one => one.leads).length},
    {title: "Calls/s", className: "number", cell: member => rate(load(currentRate)(member))},
    {title: "p99", className: "number optional", cell: member => latency(load(currentP99)(member))},
    {title: "Disk", cell: diskUse},
  ], cluster.members.toSorted((one, other) => one.up - other.up || isWell(one) - isWell(other))));
}

function eventsCard({now, withNames}) {
  const items = now.events.toReversed().map(event => element("li", event.kind,
    withAttributes(element("time", "", timeOfDay(event.at)), {datetime: new Date(event.at).toISOString()}),
    element("span", "", withNames(event.text), " ", small(event.times > 1 && `×${event.times}`))));
  return card({id: "events", title: "Events", note: `seen by ${now.node}`, className: "one-third"},
    withAttributes(element("ol", "", items), {tabindex: 0, "aria-label": "Events"}));
}

export function overviewPage(cluster) {
  return [
    tiles(membersTile(cluster), replicasTile(cluster), dataTile(cluster), diskTile(cluster), loadTiles(cluster)),
    charts(cluster.members.map(one => one.id), "whole cluster"),
    membersCard(cluster),
    eventsCard(cluster),
  ];
}
