// Names the partitions that are far larger or busier than the others of their keyspace.

import {sum} from "./text.js";

// These bounds are those of `kvctl keyspace describe`.
const FACTOR = 3;
const BYTES_MIN = 2 ** 20;
const WRITES_MIN = 50;

// The keys and bytes that a partition's leader has last reported.
export const contents = group => group.placement?.partition ?? {};

function standsOut(group, all, figure, min) {
  const others = all.filter(other => other !== group && figure(other) !== undefined);
  return figure(group) >= Math.max(min, FACTOR * sum(others, figure) / others.length);
}

export function skewNotes(group, all) {
  return [
    standsOut(group, all, one => contents(one).bytes, BYTES_MIN) && "far larger than the others",
    standsOut(group, all, one => one.writeRate, WRITES_MIN) && "far busier than the others",
  ];
}
