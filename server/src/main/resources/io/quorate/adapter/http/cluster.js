// Joins the node's events and the members' statistics into the cluster that the pages show.

import {describeGroups} from "./groups.js";

// A digest describes a state after one entry. So the page compares two members' digests of the same
// entry of group 1, even if they came at different times. The newest entry with two digests counts.
const ENTRIES_MAX = 512;
const digestsAt = new Map();
let compared = {entry: 0, isConsistent: true};

function compareDigests(members) {
  for (const member of members.filter(one => one.up)) {
    const digests = digestsAt.get(member.applied) ?? new Map();
    digestsAt.set(member.applied, digests.set(member.id, member.digest));
    if (digests.size > 1 && member.applied >= compared.entry) {
      compared = {entry: member.applied, isConsistent: new Set(digests.values()).size === 1};
    }
  }
  while (digestsAt.size > ENTRIES_MAX) digestsAt.delete(digestsAt.keys().next().value);
  return compared;
}

// A member's `problems` in an event include those that others cause, so they count only if the
// member has no report. `report` is undefined for a member that is down or has sent none.
function describeMember(member, stats) {
  const sent = stats.reports.find(report => report.id === member.id);
  const report = member.up && sent?.replicas ? sent : undefined;
  return {...member, report, whyNoReport: sent?.why ?? stats.why, problems: report?.problems ?? member.problems ?? [], replicas: []};
}

export function describeCluster({now, before, polls}) {
  const stats = polls.at(-1);
  const members = now.members.map(member => describeMember(member, stats))
    .sort((one, other) => one.id.localeCompare(other.id, "en", {numeric: true}));
  const groups = describeGroups(now, members, stats, polls[0]);
  const memberOf = new Map(members.map(member => [member.id, member]));
  for (const replica of groups.flatMap(group => group.replicas)) memberOf.get(replica.id)?.replicas.push(replica);
  const names = new Map(groups.map(group => [group.number, group.name]));
  const nameOf = number => names.get(Number(number)) ?? `group ${number}`;
  const [leader] = members.filter(one => one.up && one.role === "leader").sort((one, other) => other.term - one.term);
  return {
    now, before, members, groups, leader, nameOf,
    compared: compareDigests(members),
    // Nodes call groups by their numbers. The console calls each by its keyspace or partition.
    withNames: text => text.replace(/\bgroup (\d+)\b/g, (_, number) => nameOf(number)),
  };
}
