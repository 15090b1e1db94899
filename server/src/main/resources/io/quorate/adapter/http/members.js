// The page that compares the members by their replicas of group 1, which every member holds.

import {card, element, small, table, tiles} from "./dom.js";
import {clockOffset, memberName, memberStatus} from "./member.js";
import {sitesCard} from "./standby.js";
import {capitalized, milliseconds, rate, seconds, size, whole} from "./text.js";

function lag(member, commit) {
  return [
    whole(Math.max(0, commit - member.applied)),
    member.lagSeconds > 0.5 && " · " + seconds(member.lagSeconds),
    member.lagBytes > 1024 && " · " + size(member.lagBytes),
  ];
}

// Under load the members answer at different entries, where equal states have different digests.
const digest = member => [element("code", "", member.digest.slice(0, 8)), " ", small(`at ${whole(member.applied)}`)];

function liveness(member) {
  return element("span", "liveness " + ({suspect: "warn", dead: "bad"}[member.liveness] ?? ""), member.liveness);
}

export function membersPage(cluster) {
  const {now, members, leader, groups} = cluster;
  const greatest = figure => Math.max(...members.filter(one => one.up).map(one => one[figure]));
  const ifUp = cell => member => member.up ? cell(member) : undefined;
  const round = capitalized(now.roundWord);
  const note = "of group 1";
  return [
    tiles(
      {id: "n-leader", title: "Leader", value: leader?.id ?? "none", tone: leader ? "" : "bad", note},
      {id: "n-term", title: round, value: whole(greatest("term")) ?? "–", note},
      {id: "n-revision", title: "Revision", value: whole(greatest("revision")) ?? "–", note},
      {title: "Writes a second", value: rate(groups[0].writeRate) ?? "–", note}),
    card({id: "member-list", title: "Members", note: "with their replicas of group 1, which holds the cluster's metadata"}, table("Members", [
      {title: "Member", cell: memberName},
      {title: "Status", cell: member => memberStatus(member, cluster)},
      {title: "Role", cell: member => member.role},
      {title: "Liveness", className: "optional", cell: liveness},
      {title: round, className: "number optional", cell: member => whole(member.term)},
      {title: "Committed", className: "number optional", cell: member => whole(member.commit)},
      {title: "Lag", className: "number", cell: ifUp(member => lag(member, greatest("commit")))},
      {title: "Digest", className: "optional", cell: ifUp(digest)},
      {title: "fsync", className: "number optional", cell: member => milliseconds(member.syncMicros / 1000)},
      {title: "Clock", className: "number optional", cell: clockOffset},
      {title: "Version", className: "optional", cell: member => member.version},
    ], members)),
    sitesCard(now),
  ];
}
