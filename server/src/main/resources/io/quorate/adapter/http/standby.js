// Shows the sites, and the lag of each standby site.

import {byId, cell, rowOf} from "./text.js";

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

function siteRow(site) {
  const row = rowOf(site.name);
  cell(row, site.primary ? "primary" : "standby");
  cell(row, site.members.map(memberText).join(", "));
  cell(row, lagsText(site.lags));
  return row;
}

export function showStandby(now) {
  const {sites, fence, rings} = now.standby;
  byId("standby-card").hidden = sites.length < 2 && !fence;
  byId("standby-note").textContent = fence ? `this node ${fence}` : rings && `without a standby: ${rings}`;
  byId("standby").replaceChildren(...sites.map(siteRow));
}
