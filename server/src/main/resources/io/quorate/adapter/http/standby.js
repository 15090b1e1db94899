// Shows the sites, and the lag of each standby site.

import {card, table} from "./dom.js";

const LAGS_MAX = 5;

function memberText({id, state}) {
  return state === "active" ? id : `${id} (${state})`;
}

// The greatest lags first. One that is not known counts as the greatest.
function lagsText(lags) {
  const seconds = lag => lag.seconds ?? Number.MAX_VALUE;
  return [...lags]
    .sort((one, other) => seconds(other) - seconds(one))
    .slice(0, LAGS_MAX)
    .map(lag => `${lag.keyspace} ${lag.seconds === undefined ? "unknown" : lag.seconds.toFixed(1) + " s"}`)
    .join(", ");
}

export function sitesCard({node, standby: {sites, fence, rings}}) {
  if (sites.length < 2 && !fence) return undefined;
  const note = fence ? `${node} ${fence}` : rings && `without a standby: ${rings}`;
  return card({id: "sites", title: "Sites", note}, table("Sites", [
    {title: "Site", cell: site => site.name},
    {title: "Role", cell: site => site.primary ? "primary" : "standby"},
    {title: "Members", className: "wraps", cell: site => site.members.map(memberText).join(", ")},
    {title: "Greatest lags", className: "wraps", cell: site => lagsText(site.lags)},
  ], sites));
}
