// The tables of leases and locks, which the page of keys shows in place of the keys.

import {table} from "./dom.js";
import {bytesOf, counted, seconds, shown, whole} from "./text.js";

// A lease has no times if it has just ended, or if no leader answers.
const time = (lease, millis) => lease.ttlMs ? seconds(millis / 1000) : undefined;

export const LISTINGS = new Map([
  ["leases", {
    one: "lease",
    more: "More are not shown.",
    columns: [
      {title: "Lease", cell: lease => lease.lease},
      {title: "Time to live", cell: lease => time(lease, lease.ttlMs)},
      {title: "Left", cell: lease => time(lease, lease.leftMs)},
    ],
  }],
  ["locks", {
    one: "lock",
    more: "Only the first 1,000 keys were searched: give the beginning of a lock's name.",
    columns: [
      {title: "Lock or election", cell: lock => shown(bytesOf(lock.name), false)},
      {title: "Holder's lease", cell: lock => lock.lease},
      {title: "Since revision", cell: lock => whole(lock.fence)},
      {title: "Waiting", cell: lock => whole(lock.waiters)},
    ],
  }],
]);

export function listingSummary(view, found) {
  const {one, more} = LISTINGS.get(view);
  return counted(found.rows.length, one) + (found.more ? `. ${more}` : "");
}

export const listingTable = (view, found) => table(view, LISTINGS.get(view).columns, found.rows);
