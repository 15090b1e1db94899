// Starts the console, and shows the page that the address names. Except for the page of keys, a page
// is a function from the cluster and the route to elements, and is made again at each update.

import {accessPage} from "./access.js";
import {address, currentRoute} from "./address.js";
import {NO_ANSWER, showHealth, showNotice, showPlainText} from "./banner.js";
import {takeChanges} from "./changes.js";
import {describeCluster} from "./cluster.js";
import {byId, element, link, patch, write} from "./dom.js";
import {expireListings, feed, follow} from "./feed.js";
import {clusterHealth} from "./health.js";
import {setUpKeys, showKeys} from "./keys.js";
import {keyspacePage} from "./keyspace.js";
import {keyspacesPage} from "./keyspaces.js";
import {memberPage} from "./member.js";
import {membersPage} from "./members.js";
import {overviewPage} from "./overview.js";
import {openSession} from "./session.js";
import {capitalized} from "./text.js";

// Without the right to observe there are no events, so a timer updates the page.
const UPDATE_MILLIS = 5000;

const session = await openSession();
let route;
let cluster;

function content() {
  const {page, name} = route;
  if (page === "keys") return undefined;
  if (page === "access") return accessPage(session.user);
  if (!["", "overview", "members", "keyspaces"].includes(page)) return element("p", "banner", "The console has no such page.");
  if (!cluster && !feed.isDenied) return element("p", "quiet", "Loading …");
  if (page === "keyspaces") return (name ? keyspacePage : keyspacesPage)(cluster, route);
  if (!cluster) return element("p", "banner", "The state of the cluster is for users with the right observe.");
  if (page === "members") return (name ? memberPage : membersPage)(cluster, route);
  return overviewPage(cluster);
}

function showCluster() {
  cluster = describeCluster(feed);
  showHealth(clusterHealth(cluster));
  showPlainText(feed.now);
  takeChanges(feed.now.writes);
  write("cluster", `Cluster ${feed.now.cluster}\nServed by ${feed.now.node}, version ${feed.now.version}`);
}

function update() {
  document.body.classList.toggle("disconnected", feed.isSilent);
  document.body.classList.toggle("no-observer", feed.isDenied);
  if (feed.isSilent) {
    write("state", "not connected", "pill observed bad");
    showNotice("bad", feed.whySilent ? `This node cannot show the cluster: ${feed.whySilent}. The page keeps trying.` : NO_ANSWER);
  } else if (feed.isDenied) {
    showNotice("", "");
    if (!route.page) return location.replace(address({page: "keyspaces"}));
  } else if (feed.polls.length) {
    showCluster();
  }
  if (!document.hidden) patch(byId("page"), content());
}

function showFrame() {
  const page = route.page || "overview";
  const section = capitalized(page);
  const title = route.name ? [link(address({page}), section), element("span", "", " / "), route.name] : section;
  patch(byId("title"), title);
  document.title = ["Quorate", section, route.name].filter(Boolean).join(" · ");
  for (const tab of document.querySelectorAll("nav a")) tab.ariaCurrent = tab.hash === address({page}) ? "page" : null;
  byId("browser").hidden = page !== "keys" || !route.name;
  byId("filter").hidden = page !== "keyspaces" || !!route.name;
  byId("filter").value = route.filter ?? "";
}

function navigate() {
  const previous = route;
  route = currentRoute();
  showFrame();
  // On the page of keys the focus stays in the list of keyspaces.
  if (previous && (previous.page !== route.page || (previous.name !== route.name && route.page !== "keys"))) {
    expireListings();
    byId("page").replaceChildren();
    byId("title").focus({preventScroll: true});
    scrollTo(0, 0);
  }
  if (route.page === "keys") showKeys(route, previous);
  update();
}

takeChanges(session.writes);
setUpKeys();
byId("skip").addEventListener("click", () => byId("title").focus());
// Typing replaces the address, so that Back does not go through each letter.
byId("filter").addEventListener("input", event => {
  history.replaceState(null, "", address({...route, filter: event.target.value, from: undefined}));
  navigate();
});
addEventListener("hashchange", navigate);
document.addEventListener("visibilitychange", update);
setInterval(() => feed.isDenied && update(), UPDATE_MILLIS);
follow(session.user, update);
navigate();
