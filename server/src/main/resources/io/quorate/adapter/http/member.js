// The page of one member, and how other pages show a member.

import {address} from "./address.js";
import {charts} from "./charts.js";
import {below, card, element, facts, gauge, link, pill, small, table, tiles} from "./dom.js";
import {CALLS, currentP99, currentRate, latency} from "./load.js";
import {groupLink, replicaColumns} from "./placement.js";
import {milliseconds, rate, size, some} from "./text.js";

export const memberName = ({id}) => link(address({page: "members", name: id}), id);

function status(member) {
  if (!member.up) return {word: "down", tone: "bad"};
  if (member.problems.length) return {word: "impaired", tone: "warn"};
  return member.report ? {word: "up", tone: "good"} : {word: "no statistics", tone: ""};
}

export function memberStatus(member, {now, withNames}) {
  const isDraining = now.placement.members.some(({id, state}) => id === member.id && state === "draining");
  const remark = member.up ? isDraining && "draining" : member.why;
  return [pill(status(member)), " ", small(remark), below(withNames(some(member.problems, "; ")), "warn")];
}

export function replicaCount({replicas, up, report}) {
  if (up && !report) return undefined;
  const healthy = replicas.filter(replica => replica.isHealthy).length;
  return element("span", healthy < replicas.length ? "warn" : "", `${healthy} of ${replicas.length}`);
}

// Undefined if the member has not reported its disk.
export function diskOf({report}) {
  if (report?.diskFreeBytes === undefined) return undefined;
  const {diskUsedBytes: used, diskFreeBytes: free} = report;
  return {used, free, percent: Math.floor(100 * used / (used + free))};
}

export function diskUse(member) {
  const disk = diskOf(member);
  return disk && [gauge(disk.used, disk.used + disk.free), `${size(disk.free)} free`];
}

export function clockOffset({clockMillis}) {
  return Number.isFinite(clockMillis) ? (clockMillis < 0 ? "-" : "+") + milliseconds(Math.abs(clockMillis)) : undefined;
}

function memberTiles(member) {
  const {word, tone} = status(member);
  const disk = diskOf(member);
  const load = figure => member.report && figure([member.id], CALLS);
  return tiles(
    {id: "n-status", title: "Status", value: word, tone, note: member.why || member.whyNoReport},
    {title: "Disk used", value: disk ? `${disk.percent}%` : "unknown", note: disk && `${size(disk.free)} free`},
    {title: "Calls a second", value: rate(load(currentRate)) ?? "–", note: "that clients sent here"},
    {title: "p99 latency", value: latency(load(currentP99)) ?? "–", note: "over the last minute"});
}

export function memberPage(cluster, {name}) {
  const member = cluster.members.find(one => one.id === name);
  if (!member) return element("p", "banner", `The cluster has no member ${name}.`);
  return [
    memberTiles(member),
    member.problems.length > 0 && card({id: "problems", title: "Problems"},
      member.problems.map(problem => element("p", "warn", `${name} ${cluster.withNames(problem)}.`))),
    charts([name], name),
    card({title: "Details"}, facts({
      "Client address": member.address || undefined,
      "Membership": member.standing,
      [`Liveness, seen by ${cluster.now.node}`]: member.liveness,
      "Version": member.buildCommit ? `${member.version} (${member.buildCommit})` : member.version,
      "Write-ahead log": size(member.journalBytes),
      "fsync": milliseconds(member.syncMicros / 1000),
      "Clock offset": clockOffset(member),
      "Status answered in": member.up ? milliseconds(member.answerMillis) : undefined,
    })),
    card({id: "replicas", title: "Replicas", note: String(member.replicas.length)}, table("Replicas",
      [{title: "Group", cell: replica => groupLink(replica.group)}, replicaColumns(true)],
      member.replicas.toSorted((one, other) => one.isHealthy - other.isHealthy))),
  ];
}
