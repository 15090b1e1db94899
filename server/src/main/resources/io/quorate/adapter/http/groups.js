// Works out the health and the load of each group and of each of its replicas. The ring of a quorum
// keyspace counts as a group without a leader.

import {growth} from "./text.js";

// The members report at slightly different times, so a busy replica seems to lag by less than this.
const LAG_ENTRIES_MAX = 10000;

const REPLICA_TONES = {
  leader: "good", follower: "good", learner: "good", candidate: "good", serving: "good",
  waiting: "", unknown: "",
  down: "bad", removed: "bad", corrupt: "bad", diverged: "bad",
};

// From the worst to the best.
const HEALTH = {
  lost: "bad", inconsistent: "bad", "no leader": "bad", unavailable: "bad",
  degraded: "warn", unknown: "", deleting: "", healthy: "good",
};
const RANKS = Object.keys(HEALTH);

export const healthNamed = word => ({word, tone: HEALTH[word], rank: RANKS.indexOf(word)});

export const isRing = group => group.w !== undefined;

export const groupName = ({keyspace, partition}) => partition === undefined ? keyspace : `${keyspace}/${partition}`;

// What the members have reported on their replicas, by group and then by member.
function reportedReplicas(stats) {
  const byGroup = new Map();
  for (const report of stats.reports) {
    for (const replica of report.replicas ?? []) {
      byGroup.set(replica.group, (byGroup.get(replica.group) ?? new Map()).set(report.id, replica));
    }
  }
  return byGroup;
}

const greatest = (reported, figure) => Math.max(...[...reported?.values() ?? []].map(figure));

// Grows by one with each write of a group.
const writeCount = reported => greatest(reported, replica => replica.revision ?? replica.writes);

function replicaState(member, reported, lag, hasLeader) {
  if (!member) return "removed";
  if (!member.up) return "down";
  if (!member.report) return "unknown";
  if (!reported) return "not open";
  if (REPLICA_TONES[reported.state] === "bad") return reported.state;
  if (!member.report.canWrite) return "cannot write";
  // A replica is not at fault if its whole group has no leader.
  if (reported.state === "no leader" && !hasLeader) return "waiting";
  return lag > LAG_ENTRIES_MAX ? "catching up" : reported.state;
}

function health(group) {
  const {unknown} = group;
  const needed = Math.max(group.r, group.w);
  if (group.deleting) return "deleting";
  if (group.holders && group.replicas.every(replica => replica.state === "removed")) return "lost";
  if (group.replicas.some(replica => replica.state === "diverged")) return "inconsistent";
  if (isRing(group) && group.healthy + unknown < needed) return "unavailable";
  if (!isRing(group) && !group.leader && !(unknown && group.hasMajority)) return "no leader";
  if (group.healthy + unknown === 0) return "unavailable";
  if (group.healthy + unknown < group.copies) return "degraded";
  return group.healthy < group.copies ? "unknown" : "healthy";
}

// Whether most voters of a group are up. Only then may a replica that sends no statistics lead it.
function hasMajority(ids, {placement}, memberOf) {
  const votes = id => placement ? !placement.learners.split(",").includes(id) : memberOf.get(id)?.standing === "voter";
  const voters = ids.filter(votes);
  return voters.filter(id => memberOf.get(id)?.up).length > voters.length / 2;
}

function describeGroup(location, memberOf, reported) {
  const ids = location.holders ?? [...memberOf.keys()];
  const [leader] = ids.filter(id => memberOf.get(id)?.report && reported?.get(id)?.leads)
    .sort((one, other) => reported.get(other).term - reported.get(one).term);
  const applied = greatest(reported, replica => replica.applied);
  const group = {name: groupName(location), copies: ids.length, ...location, leader, hasMajority: hasMajority(ids, location, memberOf)};
  group.replicas = ids.map(id => {
    const own = memberOf.get(id)?.report && reported?.get(id);
    const lag = applied - own?.applied;
    const state = replicaState(memberOf.get(id), own, lag, leader !== undefined);
    const tone = REPLICA_TONES[state] ?? "warn";
    return {...own, id, group, lag, state, tone, isHealthy: tone === "good" || state === "waiting"};
  });
  group.healthy = group.replicas.filter(replica => replica.isHealthy).length;
  group.unknown = group.replicas.filter(replica => replica.state === "unknown").length;
  group.health = healthNamed(health(group));
  return group;
}

// Group 1 comes first. `earlier` are older statistics, from which the rate of writes is measured.
export function describeGroups(now, members, stats, earlier) {
  const memberOf = new Map(members.map(member => [member.id, member]));
  const [reported, reportedEarlier] = [stats, earlier].map(reportedReplicas);
  const placed = new Map(now.placement.groups.map(group => [groupName({...group, partition: group.partition?.index}), group]));
  return [{number: 1, name: "group 1"}, ...stats.groups].map(location => {
    const placement = placed.get(groupName(location));
    const group = describeGroup({...location, placement}, memberOf, reported.get(location.number));
    const counts = [reported, reportedEarlier].map(all => writeCount(all.get(group.number)));
    return Object.assign(group, {writeRate: growth(...counts, stats.at - earlier.at)});
  });
}
