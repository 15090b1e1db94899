// Sums up the cluster's health in a word, and explains what it means for clients.

import {isRing} from "./groups.js";
import {counted, some, whole} from "./text.js";

// How many voters a write needs, and an election. Under Paxos, the member that has learned most may
// name a smaller write quorum, and an election then needs more than a majority.
function votes(members) {
  const voters = members.filter(one => one.standing === "voter");
  const [newest] = members.filter(one => one.up).sort((one, other) => other.commit - one.commit);
  const majority = Math.floor(voters.length / 2) + 1;
  const toWrite = Math.min(majority, newest?.writeQuorum || majority);
  const toElect = Math.max(majority, voters.length - toWrite + 1);
  return {all: voters.length, up: voters.filter(one => one.up).length, toWrite, toElect};
}

function writableKeyspaces(groups) {
  // A leader that has just lost its majority still calls itself the leader.
  const isLed = group => group.leader && group.healthy > group.copies / 2 && group.health.tone !== "bad";
  const takesWrites = group => isRing(group) ? group.healthy >= group.w : isLed(group);
  const stopped = new Set(groups.filter(group => !takesWrites(group)).map(group => group.keyspace));
  return [...new Set(groups.map(group => group.keyspace))].filter(name => !stopped.has(name));
}

function withoutQuorum({groups}, {all, up}, needed) {
  const writable = writableKeyspaces(groups.slice(1));
  return `Only ${up} of ${all} voters ${up === 1 ? "answers" : "answer"}. Until ${needed} do, `
    + (groups.length === 1 ? "the cluster takes no writes, and serves" : "the keyspaces of group 1 take no writes, and serve")
    + " only eventual reads." + (writable.length ? ` Writes go on in ${some(writable)}.` : "");
}

function outage(group) {
  return {
    lost: `${group.name} has lost all its replicas`,
    inconsistent: `the replicas of ${group.name} have diverged, so it takes no writes`,
    "no leader": `${group.name} has no leader, so its writes and strong reads wait`,
    unavailable: isRing(group)
      ? `${group.name} has ${group.healthy} of its ${group.copies} replicas, but by default its reads need ${group.r} and its writes ${group.w}`
      : `${group.name} has no healthy replica`,
  }[group.health.word];
}

function memberProblems({now, members, withNames}) {
  const down = members.filter(one => !one.up).map(one => one.id);
  const up = members.filter(one => one.up);
  const isOutside = members.some(one => one.id === now.node && !["voter", "learner"].includes(one.standing));
  return [
    ...isOutside ? [`${now.node} is not a member, so open the console of one for the current state`] : [],
    ...down.length ? [`${some(down)} ${down.length === 1 ? "does" : "do"} not answer`] : [],
    ...up.flatMap(one => one.problems.map(problem => `${one.id} ${withNames(problem)}`)),
    ...up.filter(one => one.liveness === "dead").map(one => `${now.node} cannot reach ${one.id}`),
    ...up.filter(one => !one.report).map(one => `${one.id} sends no statistics`),
  ];
}

// A group on only some members is missing from a standby site until a move has put a replica there.
function standbyProblems({now, groups}) {
  const placed = groups.filter(group => group.holders && !isRing(group));
  return now.standby.sites.filter(site => !site.primary && site.members.length).flatMap(site => {
    const missing = placed.filter(group => !site.members.some(member => group.holders.includes(member.id))).length;
    return missing ? [`the standby site ${site.name} has no replica of ${counted(missing, "group")}`] : [];
  });
}

// What the next failure of a voter would do. Groups on only some members may bear fewer failures
// than group 1, so nothing is promised if there are any.
function margin({groups}, {all, up, toWrite, toElect}) {
  if (up === all) return "";
  if (up <= toElect) return ` The cluster still serves, but if ${up > toWrite ? "the leader" : "another voter"} fails, writes stop.`;
  return groups.some(group => group.holders) ? "" : ` The cluster still serves, and ${up - toElect} more may fail.`;
}

// A sentence may begin with a name, which must keep its case.
const sentence = clauses => clauses.length ? some(clauses, "; ") + "." : "";

export function clusterHealth(cluster) {
  const {groups, leader, compared} = cluster;
  const voters = votes(cluster.members);
  const needed = leader ? voters.toWrite : voters.toElect;
  const problems = [...memberProblems(cluster), ...standbyProblems(cluster)];
  const bad = (word, text) => ({word, tone: "bad", explanation: `${sentence(problems)} ${text}`.trim()});
  if (voters.up < needed) return bad(leader ? "no quorum" : "no leader", withoutQuorum(cluster, voters, needed));
  if (!leader) return bad("no leader", "The members are electing a leader. Writes and strong reads wait for it.");
  if (!compared.isConsistent) return bad("inconsistent", `The members' data differs at entry ${whole(compared.entry)} of group 1.`);
  // The events are newer than the statistics, and have just shown that group 1 has a leader.
  const stopped = groups.filter(group => group.health.tone === "bad" && !(group.number === 1 && !group.leader));
  if (stopped.length) {
    const others = stopped.length > 1 ? ` In all, ${counted(stopped.length, "group")} do not serve.` : "";
    return bad("partly down", `Not all keyspaces serve: ${outage(stopped[0])}.${others}`);
  }
  const degraded = groups.filter(group => group.health.word === "degraded").length;
  if (degraded) problems.push(`${counted(degraded, "group")} ${degraded === 1 ? "has" : "have"} too few healthy replicas`);
  if (problems.length) return {word: "degraded", tone: "warn", explanation: sentence(problems) + margin(cluster, voters)};
  return {word: "healthy", tone: "good", explanation: ""};
}
