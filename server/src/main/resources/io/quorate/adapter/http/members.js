// Shows the members, and the condition of the cluster.

import {troubleOfGroups, writableGroups} from "./groups.js";
import {troubleOfRings, writableRings} from "./rings.js";
import {byId, cell, element, milliseconds, rate, rowOf, seconds, size, whole, write} from "./text.js";

// A digest describes a state after one entry. So the page compares two members' digests of the same
// entry, even if they came at different moments. The newest entry with two digests counts.
const ENTRIES_MAX = 512;
const saidOf = new Map();
let compared = {entry: 0, isAlike: true};

function compare(members) {
  for (const member of members.filter(one => one.up)) {
    const said = saidOf.get(member.applied) || new Map();
    saidOf.set(member.applied, said.set(member.id, member.digest));
    if (said.size > 1 && member.applied >= compared.entry) {
      compared = {entry: member.applied, isAlike: new Set(said.values()).size === 1};
    }
  }
  while (saidOf.size > ENTRIES_MAX) saidOf.delete(saidOf.keys().next().value);
}

function tone(member) {
  if (!member.up || member.role === "mending") return "bad";
  if (member.role === "leader") return "good";
  return member.role === "follower" ? "" : "warn";
}

function behind(row, member, commit) {
  const lag = Math.max(0, commit - member.applied);
  const made = cell(row, "");
  const bar = element("span", "bar");
  const fill = element("i", lag > 1000 ? "far" : "");
  fill.style.width = Math.max(4, 100 - Math.min(100, Math.log10(lag + 1) * 20)) + "%";
  bar.append(fill);
  let words = lag === 0 ? "0" : whole(lag);
  if (member.lagSeconds > 0.5) words += " · " + seconds(member.lagSeconds);
  if (member.lagBytes > 1024) words += " · " + size(member.lagBytes);
  made.append(bar, document.createTextNode(words));
}

function offset(millis) {
  if (typeof millis !== "number") return "?";
  return (millis < 0 ? "-" : "+") + milliseconds(Math.abs(millis));
}

function memberRow(member, commit, node) {
  const row = rowOf(member.id, member.up ? "" : "down");
  if (member.id === node) row.firstChild.append(" ", element("small", "", "this node"));
  const role = cell(row, "");
  role.append(element("span", "pill " + tone(member), member.up ? member.role : "down"));
  if (member.problems?.length) {
    const pill = element("span", "pill warn", member.problems[0] + (member.problems.length > 1 ? " …" : ""));
    pill.title = member.problems.join("; ");
    role.append(" ", pill);
  }
  cell(row, member.liveness, "liveness " + member.liveness);
  if (!member.up) {
    const why = cell(row, member.why);
    why.colSpan = 11;
    return row;
  }
  cell(row, whole(member.term), "n");
  cell(row, whole(member.commit), "n");
  cell(row, whole(member.applied), "n");
  behind(row, member, commit);
  cell(row, milliseconds(member.syncMicros / 1000), "n");
  cell(row, size(member.journalBytes), "n");
  cell(row, size(member.storeBytes), "n");
  const digest = cell(row, "");
  const code = element("code", "", member.digest.slice(0, 8));
  code.title = `${member.digest} at entry ${whole(member.applied)}`;
  // Under load the members answer at different entries, where equal states have different digests.
  digest.append(code, " ", element("small", "", `at ${whole(member.applied)}`));
  cell(row, milliseconds(member.answerMillis), "n");
  cell(row, offset(member.clockMillis), "n");
  cell(row, member.buildCommit ? `${member.version} (${member.buildCommit})` : member.version);
  return row;
}

function names(members) {
  return members.map(one => one.id).join(" and ");
}

// How many voters a write needs, and an election. Under Paxos, the member that has learned most may
// name a smaller write quorum, and an election then needs more than a majority.
function quorums(members, voters) {
  const [newest] = members.filter(one => one.up).sort((a, b) => b.commit - a.commit);
  const majority = Math.floor(voters / 2) + 1;
  const toWrite = Math.min(majority, newest?.writeQuorum || majority);
  return {toWrite, toElect: Math.max(majority, voters - toWrite + 1)};
}

// The first few of a list, for a sentence.
function some(all, separator) {
  return all.slice(0, 3).join(separator) + (all.length > 3 ? `${separator}and ${all.length - 3} more` : "");
}

// What clients can do while group 1 lacks its quorum.
function withoutQuorum(now) {
  if (now.groups.held < 2 && now.rings.length === 0) {
    return "the cluster takes no writes, and you can read only what this node has.";
  }
  const writable = [...writableRings(now), ...writableGroups(now)];
  return "the keyspaces of group 1 cannot be written, and you can read only what this node has of them."
    + (writable.length ? ` Writes go on in ${some(writable, ", ")}.` : "");
}

function writeNumber(id, text) {
  write(id, text, "number");
  byId(id).style.setProperty("--characters", text.length);
}

// The condition of the cluster in a word, and a sentence that says what it means for clients.
function judged(now, members, leader) {
  const trouble = troubleOfGroups(now) || troubleOfRings(now);
  const voters = members.filter(one => one.standing === "voter");
  const down = members.filter(one => !one.up);
  const votersUp = voters.filter(one => one.up).length;
  const {toWrite, toElect} = quorums(members, voters.length);
  const needed = leader ? toWrite : toElect;
  const isQuorate = votersUp >= needed;
  const missing = `Only ${votersUp} of ${voters.length} voters ${votersUp === 1 ? "answers" : "answer"}. `
    + `Until ${needed} do, ${withoutQuorum(now)}`;
  if (!leader) {
    return ["no leader", "bad", isQuorate
      ? "The members elect a leader. Writes and latest reads wait until one leads."
      : missing];
  }
  if (!isQuorate) return ["no quorum", "bad", missing];
  if (!compared.isAlike) {
    return ["states differ", "bad", `The members hold different states at entry ${whole(compared.entry)}.`];
  }
  if (trouble) return ["partly down", "bad", trouble];
  const problems = members.flatMap(one => (one.problems ?? []).map(what => `${one.id} ${what}`));
  if (problems.length) {
    const silent = down.map(one => `${one.id} does not answer`);
    return ["degraded", "warn", some([...silent, ...problems], "; ") + "."];
  }
  if (down.length) {
    const spare = votersUp - toElect;
    const next = votersUp > toWrite ? "the leader" : "another";
    return ["degraded", "warn", `${names(down)} ${down.length === 1 ? "does" : "do"} not answer. `
      + "Everything works"
      + (spare > 0 ? `, and ${spare} more may fail.` : `; if ${next} fails, writes stop.`)];
  }
  return ["healthy", "good", ""];
}

export function showMembers(now, before) {
  const members = [...now.members].sort((one, other) => one.id < other.id ? -1 : 1);
  const up = members.filter(one => one.up);
  const most = figure => Math.max(0, ...up.map(figure));
  compare(members);
  byId("members").replaceChildren(
    ...members.map(one => memberRow(one, most(of => of.commit), now.node)));
  const [leader] = up.filter(one => one.role === "leader").sort((a, b) => b.term - a.term);
  const revision = most(one => one.revision);
  write("n-leader", leader ? leader.id : "none", leader ? "" : "bad");
  const round = now.roundWord[0].toUpperCase() + now.roundWord.slice(1);
  for (const id of ["round-title", "round-column"]) byId(id).textContent = round;
  writeNumber("n-term", whole(most(one => one.term)));
  writeNumber("n-revision", whole(revision));
  if (before && now.at > before.at) {
    const earlier = Math.max(0, ...before.members.filter(one => one.up).map(one => one.revision));
    writeNumber("n-rate", rate(Math.max(0, revision - earlier) * 1000 / (now.at - before.at)));
  }
  write("n-up", `${up.length} of ${members.length}`, up.length < members.length ? "warn" : "");
  const states = compared.isAlike ? "alike" : "differ";
  write("n-states", compared.entry ? states : "–", compared.isAlike ? "good" : "bad");
  byId("n-states").title = compared.entry ? `compared at entry ${whole(compared.entry)}` : "";
  byId("cluster").textContent = `cluster ${now.cluster} · seen by ${now.node}`;
  document.title = `Quorate · ${now.node}`;
  const [word, tint, sentence] = judged(now, members, leader);
  write("state", word, "pill live " + tint);
  write("notice", sentence, tint);
  byId("notice").hidden = sentence === "";
}
