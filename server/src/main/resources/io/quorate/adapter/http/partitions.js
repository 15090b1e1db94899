// Shows the size and load of each partition, and names those that are far above the others.

import {byId, cell, rowOf, size, whole} from "./text.js";

// These bounds are those of `kvctl keyspace describe`.
const FACTOR = 3;
const BYTES_MIN = 2 ** 20;
const WRITES_MIN = 50;

function reported(moment) {
  return moment.placement.groups.filter(group => group.partition?.revision !== undefined)
    .map(({keyspace, partition}) => ({keyspace, name: `${keyspace} #${partition.index}`, ...partition}));
}

function standsOut(partition, all, figure, min) {
  const others = all.filter(other => other !== partition && other.keyspace === partition.keyspace);
  const mean = others.reduce((sum, other) => sum + other[figure], 0) / others.length;
  return partition[figure] >= Math.max(min, FACTOR * mean);
}

function partitionRow(partition, _, all) {
  const row = rowOf(partition.name);
  const notes = [
    standsOut(partition, all, "bytes", BYTES_MIN) && "far larger than the others",
    standsOut(partition, all, "writes", WRITES_MIN) && "far busier than the others"];
  [whole(partition.keys), size(partition.bytes), whole(partition.writes)].forEach(text => cell(row, text));
  cell(row, notes.filter(Boolean).join(", "), "warn");
  return row;
}

// Leaders report at intervals, so `earlier` should be some seconds old. Each write makes a revision.
export function showPartitions(now, earlier) {
  const seconds = (now.at - earlier.at) / 1000;
  const before = new Map(reported(earlier).map(({name, revision}) => [name, revision]));
  const all = reported(now).map(partition => {
    const writes = Math.max(0, partition.revision - (before.get(partition.name) ?? partition.revision));
    return {...partition, writes: seconds > 0 ? Math.round(writes / seconds) : 0};
  });
  byId("partitions-card").hidden = all.length === 0;
  byId("partitions").replaceChildren(...all.map(partitionRow));
}
