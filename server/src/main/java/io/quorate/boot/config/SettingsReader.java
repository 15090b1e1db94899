package io.quorate.boot.config;

import static io.quorate.boot.config.InvalidSettingException.invalid;
import static io.quorate.boot.config.InvalidSettingException.quoted;

import io.quorate.adapter.tls.TlsMode;
import io.quorate.adapter.tls.TlsSettings;
import io.quorate.adapter.tls.TlsSettings.CertNames;
import io.quorate.adapter.tls.TlsSettings.ClientCerts;
import io.quorate.auth.limit.UserLimits;
import io.quorate.auth.oidc.OidcSettings;
import io.quorate.boot.config.SettingParsers.Parser;
import io.quorate.core.NodeId;
import io.quorate.core.command.Limits;
import io.quorate.wire.Address;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Builds a {@link KvdConfig} from the settings' texts, or reports all their problems at once. */
final class SettingsReader {

    /** The highest per-user limit that can be set; more than a member can serve. */
    private static final long USER_LIMIT_MAX = 100_000_000;

    private static final String LOOPBACK = "127.0.0.1";
    private static final Address PEER_LISTEN = new Address(LOOPBACK, 7201);

    private final Map<Setting, RawSetting> given;
    private final List<String> problems = new ArrayList<>();
    private final List<String> unavailable = new ArrayList<>();

    SettingsReader(Map<Setting, RawSetting> given) {
        this.given = given;
    }

    /** What {@link #config} has found wrong, one line each. */
    List<String> problems() {
        return problems;
    }

    /**
     * The names and files that valid settings need, and that this machine lacks at the moment, one
     * line each. They may appear later, for example while the machine boots.
     */
    List<String> unavailable() {
        return unavailable;
    }

    /** Reads the settings, with defaults for the missing ones; empty if there are problems. */
    Optional<KvdConfig> config() {
        String name = value(Setting.CLUSTER_NAME, SettingParsers::name);
        var engine = value(Setting.ENGINE, SettingParsers::engine);
        var storage = readStorage();
        var operation = readOperation();
        var dataDir = read(Setting.DATA_DIR, SettingParsers::directory);
        String zone = read(Setting.ZONE, SettingParsers::name).orElse("");
        String host = read(Setting.HOST, SettingParsers::name).orElse("");
        String site = value(Setting.SITE, SettingParsers::name);
        var standbyTimeout = read(Setting.STANDBY_TIMEOUT, SettingParsers::standbyTimeout);
        var election = read(Setting.ELECTION_TIMEOUT, SettingParsers::electionTimeout);
        boolean hasLease = value(Setting.LEADER_LEASE, SettingParsers::isOn);
        var heartbeat = read(Setting.HEARTBEAT, SettingParsers::heartbeat);
        Duration wait = value(Setting.NEW_CLUSTER_WAIT, SettingParsers::longWait);
        Duration repairAfter = value(Setting.REPAIR_AFTER, SettingParsers::longWait);
        if (election.isPresent() && heartbeat.isPresent()) {
            checkTimes(election.get(), heartbeat.get());
        }
        var id = read(Setting.ID, SettingParsers::nodeId);
        var members = read(Setting.INITIAL_CLUSTER, SettingParsers::members);
        if (id.isPresent() && members.isPresent()) checkMember(id.get(), members.get());
        var learners =
                read(Setting.INITIAL_LEARNERS, SettingParsers::nodeIds).orElse(new TreeSet<>());
        if (members.isPresent() || !given.containsKey(Setting.INITIAL_CLUSTER))
            checkVoters(members.orElse(new TreeMap<>()).keySet(), learners);
        var join = read(Setting.JOIN, SettingParsers::addresses);
        if (join.isPresent()) {
            checkJoin();
            join.get().forEach(address -> checkDialAddress(Setting.JOIN, address));
        }
        var restoreFrom = read(Setting.RESTORE_FROM, SettingParsers::file);
        if (restoreFrom.isPresent() && given.containsKey(Setting.JOIN)) {
            String why = "a node with --join gets its data from the cluster: give one of the two";
            addProblem(Setting.RESTORE_FROM, why);
        }
        var floor = read(Setting.REVISION_FLOOR, SettingParsers.upTo(Limits.REVISION_FLOOR_MAX));
        if (floor.isPresent() && !given.containsKey(Setting.RESTORE_FROM))
            addProblem(Setting.REVISION_FLOOR, "it has no effect without --restore-from");
        var withoutHistory =
                read(Setting.RESTORE_WITHOUT_HISTORY, SettingParsers::keyspaces)
                        .orElse(new TreeSet<>());
        if (!withoutHistory.isEmpty() && !given.containsKey(Setting.RESTORE_FROM))
            addProblem(Setting.RESTORE_WITHOUT_HISTORY, "it has no effect without --restore-from");
        var moved = read(Setting.MOVED_TO, SettingParsers::members).orElse(new TreeMap<>());
        moved.values().forEach(address -> checkDialAddress(Setting.MOVED_TO, address));
        var network = readNetwork(id, members, moved);
        var tls = readTls();
        var users = readUsers();
        if (network.isEmpty() || !problems.isEmpty()) return Optional.empty();

        NodeId self = id.orElseThrow();
        Path directory = dataDir.orElse(Path.of("quorate-data", self.name()));
        var node = new KvdConfig.Node(self, directory, zone, host, site, standbyTimeout);
        var first = network.get().members();
        long clusterId = join.isPresent() ? 0 : KvdConfig.clusterId(name, first, learners);
        var cluster =
                new KvdConfig.Cluster(
                        name,
                        clusterId,
                        first,
                        learners,
                        join.orElse(List.of()),
                        restoreFrom,
                        floor.orElse(0L),
                        withoutHistory,
                        wait,
                        repairAfter);
        var consensus = new KvdConfig.Consensus(engine, election.get(), hasLease, heartbeat.get());
        var addresses = network.get().addresses();
        return Optional.of(
                new KvdConfig(node, cluster, addresses, tls, users, consensus, storage, operation));
    }

    private KvdConfig.Storage readStorage() {
        return new KvdConfig.Storage(
                value(Setting.JOURNAL_SEGMENT_SIZE, SettingParsers::segmentBytes),
                value(Setting.JOURNAL_TAIL, SettingParsers::tailBytes),
                value(Setting.SNAPSHOT_RATE, SettingParsers::rate),
                value(Setting.SCRUB_RATE, SettingParsers::scrubRate),
                value(Setting.HISTORY_KEEP, SettingParsers::historyKeep),
                value(Setting.STORE_CACHE_SIZE, SettingParsers::storeBytes),
                value(Setting.STORE_MEMTABLE_SIZE, SettingParsers::storeBytes));
    }

    private KvdConfig.Operation readOperation() {
        return new KvdConfig.Operation(
                value(Setting.CONSOLE_WRITES, SettingParsers::isOn),
                value(Setting.LOG_LEVEL, SettingParsers::logLevel),
                value(Setting.ETCD_VERSION, SettingParsers::version),
                read(Setting.HTTP_HOSTS, SettingParsers::hostNames).orElse(List.of()));
    }

    /**
     * Parses a setting that has a default. An invalid one is added to the problems and replaced by
     * the default, so that reading can go on and find all problems.
     */
    private <T> T value(Setting setting, Parser<T> parser) {
        return read(setting, parser)
                .or(() -> parse(setting, defaultOf(setting), parser))
                .orElseThrow();
    }

    private static RawSetting defaultOf(Setting setting) {
        return new RawSetting(setting.defaultValue().orElseThrow(), RawSetting.DEFAULT);
    }

    /** Parses a setting; empty if unset or invalid. An invalid one is added to the problems. */
    private <T> Optional<T> read(Setting setting, Parser<T> parser) {
        if (given.containsKey(setting)) return parse(setting, given.get(setting), parser);
        return setting.defaultValue().flatMap(_ -> parse(setting, defaultOf(setting), parser));
    }

    private <T> Optional<T> parse(Setting setting, RawSetting text, Parser<T> parser) {
        try {
            if (text.text().isBlank()) {
                throw new InvalidSettingException("is empty; it wants " + setting.placeholder());
            }
            if (text.text().chars().anyMatch(Character::isISOControl)) {
                throw invalid(text.text(), "has a control character");
            }
            return Optional.of(parser.parse(text.text().strip()));
        } catch (InvalidSettingException bad) {
            problems.add(text.origin() + ": " + bad.getMessage());
            return Optional.empty();
        }
    }

    private void addProblem(Setting setting, String what) {
        problems.add(describe(setting, what));
    }

    private String describe(Setting setting, String what) {
        RawSetting text = given.get(setting);
        return (text == null ? setting.flag() : text.origin()) + ": " + what;
    }

    private TlsSettings readTls() {
        var certs = value(Setting.CLIENT_CERTS, SettingParsers.oneOf(ClientCerts.class));
        var names = value(Setting.CERT_NAMES, SettingParsers.oneOf(CertNames.class));
        var tls =
                new TlsSettings(
                        read(Setting.TLS_DIR, SettingParsers::directory),
                        read(Setting.HTTP_TLS_DIR, SettingParsers::directory),
                        read(Setting.CLIENT_CA, SettingParsers::file),
                        readTlsMode(Setting.CLIENT_TLS, Setting.TLS_DIR),
                        readTlsMode(Setting.PEER_TLS, Setting.TLS_DIR),
                        readTlsMode(Setting.HTTP_TLS, Setting.TLS_DIR, Setting.HTTP_TLS_DIR),
                        certs,
                        names);
        if (tls.clientCa().isPresent() && !given.containsKey(Setting.TLS_DIR)) {
            addProblem(Setting.CLIENT_CA, "needs --tls-dir");
        }
        if (tls.clientCerts() == ClientCerts.DEMAND && tls.client() == TlsMode.OFF) {
            addProblem(Setting.CLIENT_CERTS, "demand needs --tls-dir, and TLS for clients");
        }
        return tls;
    }

    private KvdConfig.Users readUsers() {
        return new KvdConfig.Users(
                value(Setting.REQUIRE_USERS, SettingParsers::isOn),
                value(Setting.RIGHTS_STALE_MAX, SettingParsers::rightsStaleMax),
                value(Setting.PASSWORD_ROUNDS, SettingParsers::passwordRounds),
                value(Setting.METRICS_OPEN, SettingParsers::isOn),
                read(Setting.AUDIT, SettingParsers::file),
                readOidc(),
                read(Setting.RESET_ROOT, SettingParsers::file),
                readUserLimits());
    }

    private Optional<OidcSettings> readOidc() {
        var needed = List.of(Setting.OIDC_ISSUER, Setting.OIDC_AUDIENCE, Setting.OIDC_ROLES);
        var missing = needed.stream().filter(setting -> !given.containsKey(setting)).toList();
        given.keySet().stream()
                .filter(setting -> setting.key().startsWith("oidc-") && !missing.isEmpty())
                .findFirst()
                .ifPresent(setting -> addProblem(setting, "needs --" + missing.getFirst().key()));
        var issuer = read(Setting.OIDC_ISSUER, OidcParsers::issuer);
        var audience = read(Setting.OIDC_AUDIENCE, text -> text);
        var roles = read(Setting.OIDC_ROLES, OidcParsers::roles);
        String userClaim = value(Setting.OIDC_USER_CLAIM, text -> text);
        var ca = readExistingFile(Setting.OIDC_CA);
        var token = readExistingFile(Setting.OIDC_TOKEN_FILE);
        if (issuer.isEmpty() || audience.isEmpty() || roles.isEmpty()) return Optional.empty();
        return Optional.of(
                new OidcSettings(issuer.get(), audience.get(), userClaim, roles.get(), ca, token));
    }

    private UserLimits readUserLimits() {
        var count = SettingParsers.upTo(USER_LIMIT_MAX);
        return new UserLimits(
                readLimit(Setting.USER_REQUEST_RATE, count),
                readLimit(Setting.USER_BYTE_RATE, SettingParsers::rate),
                readLimit(Setting.USER_CONNECTIONS_MAX, count),
                readLimit(Setting.USER_WATCHES_MAX, count),
                readLimit(Setting.USER_MEMORY_PERCENT, SettingParsers.upTo(100)));
    }

    private long readLimit(Setting setting, Parser<Long> limit) {
        return value(setting, SettingParsers.orOff(limit));
    }

    private TlsMode readTlsMode(Setting setting, Setting... directories) {
        boolean hasDirectory = Stream.of(directories).anyMatch(given::containsKey);
        TlsMode mode =
                read(setting, SettingParsers.oneOf(TlsMode.class))
                        .orElse(hasDirectory ? TlsMode.ONLY : TlsMode.OFF);
        if (mode != TlsMode.OFF && !hasDirectory) {
            addProblem(setting, SettingParsers.lowerCaseName(mode) + " needs --tls-dir");
        }
        return mode;
    }

    private void checkTimes(Duration election, Duration heartbeat) {
        if (election.compareTo(heartbeat.multipliedBy(2)) > 0) return;
        addProblem(
                Setting.ELECTION_TIMEOUT,
                Quantities.format(election)
                        + " is not more than twice the heartbeat of "
                        + Quantities.format(heartbeat)
                        + ": a single lost message could then start an election");
    }

    private void checkMember(NodeId id, SortedMap<NodeId, Address> members) {
        if (!given.containsKey(Setting.ID)) {
            addProblem(
                    Setting.ID,
                    "with --initial-cluster, say which of " + members.keySet() + " this is");
        } else if (!members.containsKey(id)) {
            addProblem(
                    Setting.ID, "'" + id + "' is not in the initial cluster " + members.keySet());
        }
        // This node connects to the other members, so their addresses must be valid.
        for (NodeId member : members.keySet()) {
            if (!member.equals(id)) checkDialAddress(Setting.INITIAL_CLUSTER, members.get(member));
        }
    }

    private void checkVoters(Set<NodeId> members, SortedSet<NodeId> learners) {
        int voters = members.size() - learners.size();
        if (!members.containsAll(learners))
            addProblem(Setting.INITIAL_LEARNERS, "names a node that is not in --initial-cluster");
        else if (voters == 0 && !learners.isEmpty())
            addProblem(Setting.INITIAL_LEARNERS, "leaves the cluster without a voter");
        else if (voters > SettingParsers.MEMBERS_MAX)
            addProblem(
                    Setting.INITIAL_CLUSTER,
                    "names "
                            + voters
                            + " members that vote; the most is "
                            + SettingParsers.MEMBERS_MAX
                            + ". Name the others in --initial-learners");
    }

    private void checkDialAddress(Setting setting, Address address) {
        try {
            var _ = Address.parse(address.toString());
        } catch (IllegalArgumentException invalid) {
            addProblem(setting, invalid.getMessage());
        }
    }

    private void checkJoin() {
        if (given.containsKey(Setting.INITIAL_CLUSTER)) {
            addProblem(
                    Setting.JOIN,
                    "a node either joins a cluster or belongs to its --initial-cluster: give one of"
                            + " the two");
        } else if (!given.containsKey(Setting.ID)) {
            addProblem(
                    Setting.ID,
                    "--join needs the name under which 'kvctl member add' adds this node");
        }
    }

    /** The addresses of this node, and those of the cluster's initial members. */
    private record Network(KvdConfig.Addresses addresses, SortedMap<NodeId, Address> members) {}

    private Optional<Network> readNetwork(
            Optional<NodeId> id,
            Optional<SortedMap<NodeId, Address>> members,
            SortedMap<NodeId, Address> moved) {
        Address client = value(Setting.CLIENT_LISTEN, SettingParsers::address);
        Address http = value(Setting.HTTP_LISTEN, SettingParsers::address);
        var peerGiven = read(Setting.PEER_LISTEN, SettingParsers::peerListen);
        var advertisePeer = read(Setting.ADVERTISE_PEER, SettingParsers::dialAddress);
        var advertiseClient = read(Setting.ADVERTISE_CLIENT, SettingParsers::dialAddress);
        if (!problems.isEmpty()) return Optional.empty();

        NodeId self = id.orElseThrow();
        Address member = moved.getOrDefault(self, members.map(all -> all.get(self)).orElse(null));
        Address peer = peerGiven.orElse(member == null ? PEER_LISTEN : member);
        if (member == null) {
            member = advertisePeer.orElse(peer.isWildcard() ? peer.withHost(LOOPBACK) : peer);
        }
        Setting source = moved.containsKey(self) ? Setting.MOVED_TO : Setting.INITIAL_CLUSTER;
        checkPeerAddress(self, peer, member, advertisePeer, source);
        if (client.port() == 0 && advertiseClient.isEmpty()) {
            addProblem(
                    Setting.CLIENT_LISTEN,
                    "has port 0: add --advertise-client, or nobody can be told where clients go");
        }
        checkNoCollision(Setting.PEER_LISTEN, peer, Setting.CLIENT_LISTEN, client);
        checkNoCollision(Setting.HTTP_LISTEN, http, Setting.CLIENT_LISTEN, client);
        checkNoCollision(Setting.HTTP_LISTEN, http, Setting.PEER_LISTEN, peer);
        SortedMap<String, Address> etcd =
                read(Setting.ETCD_LISTEN, SettingParsers::keyspacePorts).orElseGet(TreeMap::new);
        for (Address port : etcd.values()) {
            // A call's keyspace is found by the port's number, whatever its host.
            if (port.port() == client.port())
                addProblem(Setting.ETCD_LISTEN, "has the port of --client-listen, " + port.port());
            checkNoCollision(Setting.ETCD_LISTEN, port, Setting.PEER_LISTEN, peer);
            checkNoCollision(Setting.ETCD_LISTEN, port, Setting.HTTP_LISTEN, http);
        }
        if (!problems.isEmpty()) return Optional.empty();
        etcd.values().forEach(port -> checkResolves(Setting.ETCD_LISTEN, port));
        checkResolves(Setting.CLIENT_LISTEN, client);
        checkResolves(Setting.PEER_LISTEN, peer);
        checkResolves(Setting.HTTP_LISTEN, http);
        Address reachable = client.isWildcard() ? client.withHost(member.host()) : client;
        var addresses =
                new KvdConfig.Addresses(
                        client, etcd, peer, http, advertiseClient.orElse(reachable), moved);
        var alone = new TreeMap<>(Map.of(self, moved.containsKey(self) ? PEER_LISTEN : member));
        return Optional.of(new Network(addresses, members.orElse(alone)));
    }

    /** Checks that the address that other members dial matches where this node listens. */
    private void checkPeerAddress(
            NodeId self,
            Address peer,
            Address member,
            Optional<Address> advertised,
            Setting source) {
        Address here = advertised.orElse(peer);
        String contradiction = here + " contradicts " + source.flag() + ", which says " + member;
        String remedy =
                source == Setting.MOVED_TO
                        ? ""
                        : "; if this node has moved, add --moved-to " + self + "=" + here;
        if (advertised.isPresent()) {
            if (here.canonical().equals(member.canonical())) return;
            addProblem(Setting.ADVERTISE_PEER, contradiction + remedy);
        } else if (peer.port() != member.port()) {
            String forwarded = "; if that port is forwarded here, add --advertise-peer " + member;
            addProblem(Setting.PEER_LISTEN, contradiction + forwarded + remedy);
        }
    }

    private void checkNoCollision(
            Setting setting, Address one, Setting otherSetting, Address other) {
        if (!one.collidesWith(other)) return;
        addProblem(setting, one + " is taken by " + otherSetting.flag() + " " + other);
    }

    private void checkResolves(Setting setting, Address address) {
        if (!address.toSocketAddress().isUnresolved()) return;
        unavailable.add(
                describe(
                        setting, "the host '" + address.host() + "' is not known to this machine"));
    }

    private Optional<Path> readExistingFile(Setting setting) {
        Optional<Path> file = read(setting, SettingParsers::file);
        file.filter(it -> !Files.isRegularFile(it) || !Files.isReadable(it))
                .map(it -> quoted(it.toString()) + " is no file that kvd can read")
                .ifPresent(what -> unavailable.add(describe(setting, what)));
        return file;
    }
}
