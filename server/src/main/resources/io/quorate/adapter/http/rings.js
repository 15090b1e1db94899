// Shows the settings and the repairs of a quorum keyspace.

import {card, facts} from "./dom.js";
import {growth, rate, whole} from "./text.js";

export function ringCard(group, {now, before}) {
  const [ring, earlier] = [now, before].map(event => event?.rings.find(one => one.number === group.number));
  const perSecond = figure => ring && (rate(growth(ring[figure], earlier?.[figure], now.at - before?.at)) ?? "–");
  const lacking = ring?.replicas.filter(replica => replica.lacks).map(({id, lacks}) => `${id}: ${whole(lacks)}`);
  return card({id: "ring", title: "Quorum", note: `counted at ${now.node}`}, facts({
    "Settings": `N=${group.copies} R=${group.r} W=${group.w}`,
    "Conflicts": group.conflict,
    "Keys with siblings": ring?.here ? whole(ring.siblings) : undefined,
    "Writes not yet confirmed": ring?.here ? lacking.join(", ") || "none" : undefined,
    "Hints": whole(ring?.hints),
    "Read repairs a second": perSecond("readRepairs"),
    "Rows pulled a second": perSecond("pulled"),
  }));
}
