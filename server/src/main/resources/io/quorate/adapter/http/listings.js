// The tables of leases, locks and users, which the key browser shows in place of the keys.

import {bytesOf, cell, counted, element, seconds, shown, whole} from "./text.js";

// A lease has no times if it has just ended, or if no leader answers.
const time = (lease, millis) => lease.ttlMs ? seconds(millis / 1000) : "–";

const LISTINGS = {
  leases: {
    one: "lease",
    more: "More are not shown.",
    columns: {
      "lease": its => its.lease,
      "time to live": its => time(its, its.ttlMs),
      "left": its => time(its, its.leftMs),
    },
  },
  locks: {
    one: "lock",
    more: "Only the first 1,000 keys were searched: give the beginning of a lock's name.",
    columns: {
      "lock or election": its => shown(bytesOf(its.name), false),
      "holder's lease": its => its.lease,
      "since revision": its => whole(its.fence),
      "waiting": its => whole(its.waiters),
    },
  },
  users: {
    one: "user",
    columns: {
      "user": its => its.name,
      "roles": its => its.roles || "–",
      "password": its => its.password ? "yes" : "no",
      "API keys": its => its.keys || "–",
      "home": its => its.home || "–",
    },
  },
};

export function summary(view, found) {
  const {one, more} = LISTINGS[view];
  return counted(found.rows.length, one) + (found.more ? `. ${more}` : "");
}

export function table(view, found) {
  const {columns} = LISTINGS[view];
  const made = element("table");
  made.createTHead().insertRow().append(...Object.keys(columns).map(title => element("th", "", title)));
  const body = made.createTBody();
  for (const its of found.rows) {
    const row = body.insertRow();
    for (const value of Object.values(columns)) cell(row).append(value(its));
  }
  return made;
}
