// The page of users and roles. It reads them once for each visit, because the audit log records that.

import {card, element, table} from "./dom.js";
import {listing} from "./feed.js";
import {bytesOf, shown} from "./text.js";

// A grant of keys covers those from `start` up to, but not including, `end`.
function grantText({right, keyspace, start, end}) {
  const key = base64 => element("code", "", shown(bytesOf(base64), false));
  return element("div", "",
    element("b", "", right),
    !!keyspace && (keyspace === "*" ? " in all keyspaces" : ` in ${keyspace}`),
    !!start && [" from ", key(start)],
    !!end && [" to before ", key(end)]);
}

const USER_COLUMNS = [
  {title: "User", className: "wraps", cell: user => user.name},
  {title: "Roles", className: "wraps", cell: user => user.roles || undefined},
  {title: "Password", cell: user => user.password ? "yes" : "no"},
  {title: "API keys", className: "wraps", cell: user => user.keys || undefined},
  {title: "Home keyspace", cell: user => user.home || undefined},
];

const ROLE_COLUMNS = [
  {title: "Role", className: "wraps", cell: role => role.name},
  {title: "Rights", className: "wraps", cell: role => role.grants.length ? role.grants.map(grantText) : "none"},
];

function listingCard(id, title, columns) {
  const {value, failure} = listing(id, {});
  return card({id, title}, value ? table(title, columns, value.rows) : element("p", "quiet", failure ?? "Loading …"));
}

export function accessPage(user) {
  if (!user) {
    return card({id: "users", title: "Users are off"},
      element("p", "", "Everyone who reaches this cluster may read and change all keys, and may see this console."),
      element("p", "", "To require a sign-in, run ", element("code", "", "kvctl auth enable"), "."));
  }
  return [
    element("p", "", "You are signed in as ", element("b", "", element("bdi", "", user)), "."),
    listingCard("users", "Users", USER_COLUMNS),
    listingCard("roles", "Roles", ROLE_COLUMNS),
  ];
}
