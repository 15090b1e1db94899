package io.quorate.boot.config;

import static java.util.stream.Collectors.joining;

import io.quorate.auth.oidc.OidcSettings;
import io.quorate.replica.history.HistoryRetention;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/** Shows a configuration as a config file, with the origin of each value in a comment. */
final class EffectiveConfig {

    private EffectiveConfig() {}

    static String format(KvdConfig config, Map<Setting, RawSetting> given) {
        var text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            String value = text(value(setting, config));
            if (value.isEmpty()) continue;
            String origin =
                    given.containsKey(setting) ? given.get(setting).origin() : RawSetting.DEFAULT;
            text.append("%-50s # %s%n".formatted(setting.key() + ": " + value, origin));
        }
        return text + "# cluster id: " + clusterId(config) + System.lineSeparator();
    }

    private static String clusterId(KvdConfig config) {
        if (config.isJoining()) return "of the cluster it joins";
        if (config.cluster().restoreFrom().isPresent())
            return "of the cluster that begins with the snapshot";
        return "%016x".formatted(config.cluster().id());
    }

    /** Writes a value in the syntax of settings. The text of an unset value is empty. */
    private static String text(Object value) {
        return switch (value) {
            case Optional<?> maybe -> maybe.map(EffectiveConfig::text).orElse("");
            case Collection<?> list -> list.stream().map(Object::toString).collect(joining(","));
            case Map<?, ?> members -> text(members.entrySet());
            case Boolean isOn -> isOn ? "on" : "off";
            case Enum<?> choice -> SettingParsers.lowerCaseName(choice);
            case Duration duration -> Quantities.format(duration);
            default -> value.toString();
        };
    }

    private static String limit(long limit, LongFunction<String> format) {
        return limit == 0 ? "off" : format.apply(limit);
    }

    private static Object value(Setting setting, KvdConfig config) {
        var cluster = config.cluster();
        var addresses = config.addresses();
        var limits = config.users().limits();
        var storage = config.storage();
        return switch (setting) {
            case ID -> config.id();
            case DATA_DIR -> config.node().dataDir();
            case ZONE -> config.node().zone();
            case HOST -> config.node().host();
            case REPAIR_AFTER -> cluster.repairAfter();
            case SITE -> config.node().site();
            case STANDBY_TIMEOUT ->
                    config.node().standbyTimeout().map(time -> time.isPositive() ? time : "off");
            case INITIAL_CLUSTER -> config.isJoining() ? "" : cluster.initialMembers();
            case INITIAL_LEARNERS -> List.copyOf(cluster.initialLearners());
            case MOVED_TO -> addresses.movedTo();
            case JOIN -> cluster.join();
            case RESTORE_FROM -> cluster.restoreFrom();
            case REVISION_FLOOR -> Optional.of(cluster.revisionFloor()).filter(floor -> floor > 0);
            case RESTORE_WITHOUT_HISTORY -> cluster.restoreWithoutHistory();
            case NEW_CLUSTER_WAIT -> cluster.newClusterWait();
            case CLUSTER_NAME -> cluster.name();
            case CLIENT_LISTEN -> addresses.clientListen();
            case ETCD_LISTEN -> addresses.etcdListen();
            case PEER_LISTEN -> addresses.peerListen();
            case HTTP_LISTEN -> addresses.httpListen();
            // Show port 0 as unset: the real port is known only once the node listens.
            case ADVERTISE_CLIENT ->
                    addresses.advertiseClient().port() == 0 ? "" : addresses.advertiseClient();
            case ADVERTISE_PEER -> config.advertisePeer();
            case TLS_DIR -> config.tls().directory();
            case CLIENT_TLS -> config.tls().client();
            case PEER_TLS -> config.tls().peer();
            case HTTP_TLS -> config.tls().http();
            case HTTP_TLS_DIR -> config.tls().httpDirectory();
            case CLIENT_CA -> config.tls().clientCa();
            case CLIENT_CERTS -> config.tls().clientCerts();
            case CERT_NAMES -> config.tls().certNames();
            case REQUIRE_USERS -> config.users().areRequired();
            case RIGHTS_STALE_MAX ->
                    config.users().rightsStaleMax().map(Quantities::format).orElse("off");
            case PASSWORD_ROUNDS -> config.users().passwordRounds();
            case METRICS_OPEN -> config.users().areMetricsOpen();
            case AUDIT -> config.users().audit();
            case OIDC_ISSUER -> config.users().oidc().map(OidcSettings::issuer);
            case OIDC_AUDIENCE -> config.users().oidc().map(OidcSettings::audience);
            case OIDC_ROLES -> config.users().oidc().map(OidcSettings::roles);
            case OIDC_USER_CLAIM -> config.users().oidc().map(OidcSettings::userClaim);
            case OIDC_CA -> config.users().oidc().flatMap(OidcSettings::ca);
            case OIDC_TOKEN_FILE -> config.users().oidc().flatMap(OidcSettings::tokenFile);
            case RESET_ROOT -> config.users().resetRoot();
            case USER_REQUEST_RATE -> limit(limits.requestsPerSecond(), Long::toString);
            case USER_BYTE_RATE -> limit(limits.bytesPerSecond(), Quantities::format);
            case USER_CONNECTIONS_MAX -> limit(limits.connections(), Long::toString);
            case USER_WATCHES_MAX -> limit(limits.watches(), Long::toString);
            case USER_MEMORY_PERCENT -> limit(limits.memoryPercent(), Long::toString);
            case ENGINE -> config.consensus().engine();
            case ELECTION_TIMEOUT -> config.consensus().electionTimeout();
            case LEADER_LEASE -> config.consensus().hasLeaderLease();
            case HEARTBEAT -> config.consensus().heartbeat();
            case JOURNAL_SEGMENT_SIZE -> Quantities.format(storage.journalSegmentBytes());
            case JOURNAL_TAIL -> Quantities.format(storage.journalTailBytes());
            case HISTORY_KEEP ->
                    switch (storage.historyKeep()) {
                        case HistoryRetention.Forever _ -> "0";
                        case HistoryRetention.ByRevisions(long revisions) -> revisions;
                        case HistoryRetention.ByAge(long nanos) -> Duration.ofNanos(nanos);
                    };
            case SNAPSHOT_RATE -> Quantities.format(storage.snapshotBytesPerSecond());
            case SCRUB_RATE -> Quantities.format(storage.scrubBytesPerSecond());
            case STORE_CACHE_SIZE -> Quantities.format(storage.storeCacheBytes());
            case STORE_MEMTABLE_SIZE -> Quantities.format(storage.storeMemtableBytes());
            case CONSOLE_WRITES -> config.operation().allowsConsoleWrites();
            case HTTP_HOSTS -> config.operation().httpHosts();
            case ETCD_VERSION -> config.operation().etcdVersion();
            case LOG_LEVEL -> config.operation().logLevel();
            case CONFIG -> "";
        };
    }
}
