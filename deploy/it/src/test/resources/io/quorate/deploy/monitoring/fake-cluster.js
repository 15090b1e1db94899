// Makes the console read a larger cluster than the one member that serves it. The members are m0,
// m1 and so on, of which the first `up` answer, and the first `reporting` send statistics. Each of
// `groups` keyspaces has a group on three members. The file is one expression.
window.fakeCluster = ({members = 5, up = members, reporting = up, role = "leader", groups = 0, ring = false, name = "shop", revision = 7}) => {
  const ids = Array.from({length: members}, (_, index) => `m${index}`);
  const locations = Array.from({length: groups}, (_, index) => ({
    number: index + 2, keyspace: `${name}-${index}`, engine: "raft", copies: 3,
    holders: [0, 1, 2].map(step => ids[(index + step) % members]),
  }));
  if (ring) locations.push({number: groups + 2, keyspace: "carts", copies: 3, r: 1, w: 1, holders: ["m0", "m3", "m4"]});
  const replica = (group, id) => {
    const leads = role === "leader" && id === group.holders.find(holder => ids.indexOf(holder) < up);
    const state = group.w ? "serving" : leads ? "leader" : "follower";
    return {group: group.number, state, leads, term: 1, revision, applied: 9, storeBytes: 4096};
  };
  const report = (real, id) => ({
    ...real, id,
    replicas: [{number: 1, holders: ids}, ...locations].filter(group => group.holders.includes(id)).map(group => replica(group, id)),
  });
  window.realParse ??= JSON.parse;
  JSON.parse = text => {
    const real = realParse(text);
    if (real.members) {
      real.members = ids.map((id, index) => ({...real.members[0], id, up: index < up, role: index ? "follower" : role, writeQuorum: 2, revision}));
    }
    if (real.reports) {
      real.reports = ids.slice(0, reporting).map(id => report(real.reports[0], id));
      real.groups = locations;
    }
    real.keyspaces?.push(...locations.map(({keyspace, number, w}) => ({name: keyspace, group: number, quorum: !!w, keys: number, bytes: 900 * number})));
    return real;
  };
}
