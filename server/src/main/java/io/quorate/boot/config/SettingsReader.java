package io.quorate.boot.config;

import io.quorate.adapter.tls.TlsMode;
import io.quorate.adapter.tls.TlsSettings;
import io.quorate.adapter.tls.TlsSettings.CertNames;
import io.quorate.adapter.tls.TlsSettings.ClientCerts;
import io.quorate.auth.limit.UserLimits;
import io.quorate.core.NodeId;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates the texts of the settings and builds a {@link KvdConfig}, or reports all their problems
 * at once.
 */
final class SettingsReader {

    /** The highest per-user limit that can be set; more than a member can serve. */
    private static final long USER_LIMIT_MAX = 100_000_000;

    private static final String LOOPBACK = "127.0.0.1";
    private static final Address PEER_LISTEN = new Address(LOOPBACK, 7201);

    private final Map<Setting, RawSetting> given;
    private final List<String> problems = new ArrayList<>();

    private SettingsReader(Map<Setting, RawSetting> given) {
        this.given = given;
    }

    /** The result of reading the settings. */
    sealed interface Result {
        /** The settings are valid. */
        record Valid(KvdConfig config) implements Result {}

        /** The settings have problems: at least one, one line each. */
        record Invalid(List<String> problems) implements Result {}
    }

    /** Reads the given settings. Missing ones get their defaults. */
    static Result read(Map<Setting, RawSetting> given) {
        var reader = new SettingsReader(given);
        return reader.config()
                .<Result>map(Result.Valid::new)
                .orElseGet(() -> new Result.Invalid(List.copyOf(reader.problems)));
    }

    private Optional<KvdConfig> config() {
        var name = read(Setting.CLUSTER_NAME, SettingParsers::name);
        var engine = read(Setting.ENGINE, SettingParsers::engine);
        var segment = read(Setting.JOURNAL_SEGMENT_SIZE, SettingParsers::segmentBytes);
        var tail = read(Setting.JOURNAL_TAIL, SettingParsers::tailBytes);
        var rate = read(Setting.SNAPSHOT_RATE, SettingParsers::rate);
        var scrub = read(Setting.SCRUB_RATE, SettingParsers::rate);
        var keep = read(Setting.HISTORY_KEEP, SettingParsers::historyKeep);
        var cache = read(Setting.STORE_CACHE_SIZE, SettingParsers::storeBytes);
        var memtable = read(Setting.STORE_MEMTABLE_SIZE, SettingParsers::storeBytes);
        var consoleWrites = read(Setting.CONSOLE_WRITES, SettingParsers::consoleWrites);
        var level = read(Setting.LOG_LEVEL, SettingParsers::logLevel);
        var etcdVersion = read(Setting.ETCD_VERSION, SettingParsers::version);
        List<String> httpHosts =
                read(Setting.HTTP_HOSTS, SettingParsers::hostNames).orElse(List.of());
        var dataDir = read(Setting.DATA_DIR, SettingParsers::directory);
        var zone = read(Setting.ZONE, SettingParsers::name);
        var site = read(Setting.SITE, SettingParsers::name);
        var standbyTimeout = read(Setting.STANDBY_TIMEOUT, SettingParsers::standbyTimeout);
        var election = read(Setting.ELECTION_TIMEOUT, SettingParsers::electionTimeout);
        var lease = read(Setting.LEADER_LEASE, SettingParsers::lease);
        var heartbeat = read(Setting.HEARTBEAT, SettingParsers::heartbeat);
        var wait = read(Setting.NEW_CLUSTER_WAIT, SettingParsers::longWait);
        if (election.isPresent() && heartbeat.isPresent()) {
            checkTimes(election.get(), heartbeat.get());
        }
        var id = read(Setting.ID, SettingParsers::nodeId);
        var members = read(Setting.INITIAL_CLUSTER, SettingParsers::members);
        if (id.isPresent() && members.isPresent()) {
            checkMember(id.get(), members.get());
            checkDialAddress(id.get(), members.get());
        }
        var join = read(Setting.JOIN, SettingParsers::addresses);
        if (join.isPresent()) {
            checkJoin();
            join.get().forEach(address -> checkDialAddress(Setting.JOIN, address));
        }
        var restoreFrom = read(Setting.RESTORE_FROM, SettingParsers::file);
        if (restoreFrom.isPresent()) checkRestore();
        var moved = read(Setting.MOVED_TO, SettingParsers::movedMembers).orElse(new TreeMap<>());
        moved.values().forEach(address -> checkDialAddress(Setting.MOVED_TO, address));
        var network = readNetwork(id, members, moved);
        var tls = readTls();
        var users = readUsers();
        if (network.isEmpty() || !problems.isEmpty()) return Optional.empty();
        NodeId self = id.orElseThrow();
        var first = network.get().members();
        long clusterId = join.isPresent() ? 0 : KvdConfig.clusterId(name.orElseThrow(), first);
        return Optional.of(
                new KvdConfig(
                        new KvdConfig.Node(
                                self,
                                dataDir.orElseGet(() -> Path.of("quorate-data", self.name())),
                                zone.orElse(""),
                                site.orElseThrow(),
                                standbyTimeout),
                        new KvdConfig.Cluster(
                                name.orElseThrow(),
                                clusterId,
                                first,
                                join.orElse(List.of()),
                                restoreFrom,
                                wait.orElseThrow()),
                        network.get().addresses(),
                        tls,
                        users,
                        new KvdConfig.Consensus(
                                engine.orElseThrow(),
                                election.orElseThrow(),
                                lease.orElseThrow(),
                                heartbeat.orElseThrow()),
                        new KvdConfig.Storage(
                                segment.orElseThrow(),
                                tail.orElseThrow(),
                                keep.orElseThrow(),
                                rate.orElseThrow(),
                                scrub.orElseThrow(),
                                cache.orElseThrow(),
                                memtable.orElseThrow()),
                        new KvdConfig.Operation(
                                consoleWrites.orElseThrow(),
                                level.orElseThrow(),
                                etcdVersion.orElseThrow(),
                                httpHosts)));
    }

    /**
     * Parses a setting; empty if it is unset or invalid. An invalid one is added to the problems.
     */
    private <T> Optional<T> read(Setting setting, SettingParsers.Parser<T> parser) {
        RawSetting text = given.get(setting);
        if (text == null) {
            if (setting.defaultValue().isEmpty()) return Optional.empty();
            text = new RawSetting(setting.defaultValue().get(), RawSetting.DEFAULT);
        }
        try {
            if (text.text().isBlank()) {
                throw new InvalidSettingException("is empty; it wants " + setting.placeholder());
            }
            if (text.text().chars().anyMatch(Character::isISOControl)) {
                throw new InvalidSettingException(
                        InvalidSettingException.quoted(text.text()) + " has a control character");
            }
            return Optional.of(parser.parse(text.text().strip()));
        } catch (InvalidSettingException bad) {
            problems.add(text.origin() + ": " + bad.getMessage());
            return Optional.empty();
        }
    }

    private void addProblem(Setting setting, String what) {
        RawSetting text = given.get(setting);
        problems.add((text == null ? setting.flag() : text.origin()) + ": " + what);
    }

    /** Reads one section of the settings. The result is invalid if a problem was recorded. */
    private TlsSettings readTls() {
        var certs = read(Setting.CLIENT_CERTS, SettingParsers.oneOf(ClientCerts.class));
        var names = read(Setting.CERT_NAMES, SettingParsers.oneOf(CertNames.class));
        var tls =
                new TlsSettings(
                        read(Setting.TLS_DIR, SettingParsers::directory),
                        read(Setting.HTTP_TLS_DIR, SettingParsers::directory),
                        read(Setting.CLIENT_CA, SettingParsers::file),
                        readTlsMode(Setting.CLIENT_TLS, Setting.TLS_DIR),
                        readTlsMode(Setting.PEER_TLS, Setting.TLS_DIR),
                        readTlsMode(Setting.HTTP_TLS, Setting.TLS_DIR, Setting.HTTP_TLS_DIR),
                        certs.orElse(ClientCerts.ASK),
                        names.orElse(CertNames.URI));
        if (tls.clientCa().isPresent() && !given.containsKey(Setting.TLS_DIR)) {
            addProblem(Setting.CLIENT_CA, "needs --tls-dir");
        }
        if (tls.clientCerts() == ClientCerts.DEMAND && tls.client() == TlsMode.OFF) {
            addProblem(Setting.CLIENT_CERTS, "demand needs --tls-dir, and TLS for clients");
        }
        return tls;
    }

    /** Reads one section of the settings. The result is invalid if a problem was recorded. */
    private KvdConfig.Users readUsers() {
        return new KvdConfig.Users(
                read(Setting.REQUIRE_USERS, SettingParsers::isOn).orElse(false),
                read(Setting.RIGHTS_STALE_MAX, SettingParsers::rightsStaleMax)
                        .flatMap(limit -> limit),
                read(Setting.PASSWORD_ROUNDS, SettingParsers::passwordRounds).orElse(0),
                read(Setting.METRICS_OPEN, SettingParsers::isOn).orElse(false),
                read(Setting.AUDIT, SettingParsers::file),
                read(Setting.RESET_ROOT, SettingParsers::file),
                readUserLimits());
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

    private long readLimit(Setting setting, SettingParsers.Parser<Long> limit) {
        return read(setting, SettingParsers.orOff(limit)).orElse(0L);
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
    }

    /** Checks the addresses of the other members, because this node connects to them. */
    private void checkDialAddress(NodeId id, SortedMap<NodeId, Address> members) {
        members.forEach(
                (member, address) -> {
                    if (!member.equals(id)) checkDialAddress(Setting.INITIAL_CLUSTER, address);
                });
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

    private void checkRestore() {
        if (!given.containsKey(Setting.JOIN)) return;
        addProblem(
                Setting.RESTORE_FROM,
                "a node with --join gets its data from the cluster: give one of the two");
    }

    /** The addresses of this node, and those of the first members. */
    private record Network(KvdConfig.Addresses addresses, SortedMap<NodeId, Address> members) {}

    private Optional<Network> readNetwork(
            Optional<NodeId> id,
            Optional<SortedMap<NodeId, Address>> members,
            SortedMap<NodeId, Address> moved) {
        var client = read(Setting.CLIENT_LISTEN, SettingParsers::address);
        var http = read(Setting.HTTP_LISTEN, SettingParsers::address);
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
        if (client.orElseThrow().port() == 0 && advertiseClient.isEmpty()) {
            addProblem(
                    Setting.CLIENT_LISTEN,
                    "has port 0: add --advertise-client, or nobody can be told where clients go");
        }
        checkListeners(client.orElseThrow(), peer, http.orElseThrow());
        if (!problems.isEmpty()) return Optional.empty();
        checkResolves(Setting.CLIENT_LISTEN, client.orElseThrow());
        checkResolves(Setting.PEER_LISTEN, peer);
        checkResolves(Setting.HTTP_LISTEN, http.orElseThrow());
        var addresses =
                new KvdConfig.Addresses(
                        client.orElseThrow(),
                        peer,
                        http.orElseThrow(),
                        advertiseClient.orElse(reachable(client.orElseThrow(), member)),
                        moved);
        var alone = new TreeMap<>(Map.of(self, moved.containsKey(self) ? PEER_LISTEN : member));
        return Optional.of(new Network(addresses, members.orElse(alone)));
    }

    private static Address reachable(Address listen, Address member) {
        return listen.isWildcard() ? listen.withHost(member.host()) : listen;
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

    private void checkListeners(Address client, Address peer, Address http) {
        checkNoCollision(Setting.PEER_LISTEN, peer, Setting.CLIENT_LISTEN, client);
        checkNoCollision(Setting.HTTP_LISTEN, http, Setting.CLIENT_LISTEN, client);
        checkNoCollision(Setting.HTTP_LISTEN, http, Setting.PEER_LISTEN, peer);
    }

    private void checkNoCollision(
            Setting setting, Address one, Setting otherSetting, Address other) {
        if (!one.collidesWith(other)) return;
        addProblem(setting, one + " is taken by " + otherSetting.flag() + " " + other);
    }

    private void checkResolves(Setting setting, Address address) {
        if (!address.toSocketAddress().isUnresolved()) return;
        addProblem(setting, "the host '" + address.host() + "' is not known to this machine");
    }
}
