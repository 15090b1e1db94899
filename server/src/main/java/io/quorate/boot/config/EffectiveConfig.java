package io.quorate.boot.config;

import io.quorate.core.NodeId;
import io.quorate.replica.history.HistoryRetention;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Shows a configuration as a config file, with the origin of each value in a comment. */
final class EffectiveConfig {

    private EffectiveConfig() {}

    static String format(KvdConfig config, Map<Setting, RawSetting> given) {
        var text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            if (isUnset(setting, config) || isChosenAtRuntime(setting, config)) continue;
            String origin =
                    given.containsKey(setting) ? given.get(setting).origin() : RawSetting.DEFAULT;
            String line = setting.key() + ": " + value(setting, config);
            text.append(String.format(Locale.ROOT, "%-50s # %s%n", line, origin));
        }
        return text.append("# cluster id: " + clusterId(config) + System.lineSeparator())
                .toString();
    }

    private static String format(HistoryRetention keep) {
        return switch (keep) {
            case HistoryRetention.Forever _ -> "0";
            case HistoryRetention.ByRevisions(long revisions) -> Long.toString(revisions);
            case HistoryRetention.ByAge(long nanos) -> Quantities.format(Duration.ofNanos(nanos));
        };
    }

    private static String limit(long limit, LongFunction<String> format) {
        return limit == 0 ? "off" : format.apply(limit);
    }

    private static String clusterId(KvdConfig config) {
        if (config.isJoining()) return "of the cluster it joins";
        if (config.cluster().restoreFrom().isPresent())
            return "of the cluster that begins with the snapshot";
        return String.format(Locale.ROOT, "%016x", config.cluster().id());
    }

    /**
     * Whether a setting has no value to show. That includes the config file's own path, and
     * whichever of the initial cluster and the join addresses does not apply.
     */
    private static boolean isUnset(Setting setting, KvdConfig config) {
        return switch (setting) {
            case CONFIG -> true;
            case HTTP_HOSTS -> config.operation().httpHosts().isEmpty();
            case AUDIT -> config.users().audit().isEmpty();
            case RESET_ROOT -> config.users().resetRoot().isEmpty();
            case ZONE -> config.node().zone().isEmpty();
            case STANDBY_TIMEOUT -> config.node().standbyTimeout().isEmpty();
            case JOIN -> config.cluster().join().isEmpty();
            case RESTORE_FROM -> config.cluster().restoreFrom().isEmpty();
            case INITIAL_CLUSTER -> !config.cluster().join().isEmpty();
            case MOVED_TO -> config.addresses().movedTo().isEmpty();
            case TLS_DIR -> config.tls().directory().isEmpty();
            case HTTP_TLS_DIR -> config.tls().httpDirectory().isEmpty();
            case CLIENT_CA -> config.tls().clientCa().isEmpty();
            default -> false;
        };
    }

    /** Whether the setting's port is 0, which the system replaces when the node listens. */
    private static boolean isChosenAtRuntime(Setting setting, KvdConfig config) {
        return setting == Setting.ADVERTISE_CLIENT
                && config.addresses().advertiseClient().port() == 0;
    }

    private static String members(Map<NodeId, Address> addresses) {
        return addresses.entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue())
                .collect(Collectors.joining(","));
    }

    private static String value(Setting setting, KvdConfig config) {
        return switch (setting) {
            case ID -> config.id().name();
            case DATA_DIR -> config.node().dataDir().toString();
            case ZONE -> config.node().zone();
            case SITE -> config.node().site();
            case STANDBY_TIMEOUT ->
                    config.node()
                            .standbyTimeout()
                            .filter(Duration::isPositive)
                            .map(Quantities::format)
                            .orElse("off");
            case INITIAL_CLUSTER -> members(config.cluster().initialMembers());
            case MOVED_TO -> members(config.addresses().movedTo());
            case JOIN ->
                    config.cluster().join().stream()
                            .map(Address::toString)
                            .collect(Collectors.joining(","));
            case RESTORE_FROM -> config.cluster().restoreFrom().map(Path::toString).orElse("");
            case NEW_CLUSTER_WAIT -> Quantities.format(config.cluster().newClusterWait());
            case CLUSTER_NAME -> config.cluster().name();
            case CLIENT_LISTEN -> config.addresses().clientListen().toString();
            case PEER_LISTEN -> config.addresses().peerListen().toString();
            case HTTP_LISTEN -> config.addresses().httpListen().toString();
            case ADVERTISE_CLIENT -> config.addresses().advertiseClient().toString();
            case ADVERTISE_PEER -> config.advertisePeer().toString();
            case TLS_DIR -> config.tls().directory().map(Path::toString).orElse("");
            case CLIENT_TLS -> SettingParsers.lowerCaseName(config.tls().client());
            case PEER_TLS -> SettingParsers.lowerCaseName(config.tls().peer());
            case HTTP_TLS -> SettingParsers.lowerCaseName(config.tls().http());
            case HTTP_TLS_DIR -> config.tls().httpDirectory().map(Path::toString).orElse("");
            case CLIENT_CA -> config.tls().clientCa().map(Path::toString).orElse("");
            case CLIENT_CERTS -> SettingParsers.lowerCaseName(config.tls().clientCerts());
            case CERT_NAMES -> SettingParsers.lowerCaseName(config.tls().certNames());
            case REQUIRE_USERS -> config.users().areRequired() ? "on" : "off";
            case RIGHTS_STALE_MAX ->
                    config.users().rightsStaleMax().map(Quantities::format).orElse("off");
            case PASSWORD_ROUNDS -> Integer.toString(config.users().passwordRounds());
            case METRICS_OPEN -> config.users().areMetricsOpen() ? "on" : "off";
            case AUDIT -> config.users().audit().map(Path::toString).orElse("");
            case RESET_ROOT -> config.users().resetRoot().map(Path::toString).orElse("");
            case USER_REQUEST_RATE ->
                    limit(config.users().limits().requestsPerSecond(), Long::toString);
            case USER_BYTE_RATE ->
                    limit(config.users().limits().bytesPerSecond(), Quantities::format);
            case USER_CONNECTIONS_MAX ->
                    limit(config.users().limits().connections(), Long::toString);
            case USER_WATCHES_MAX -> limit(config.users().limits().watches(), Long::toString);
            case USER_MEMORY_PERCENT ->
                    limit(config.users().limits().memoryPercent(), Long::toString);
            case ENGINE -> SettingParsers.lowerCaseName(config.consensus().engine());
            case ELECTION_TIMEOUT -> Quantities.format(config.consensus().electionTimeout());
            case LEADER_LEASE -> SettingParsers.lowerCaseName(config.consensus().leaderLease());
            case HEARTBEAT -> Quantities.format(config.consensus().heartbeat());
            case JOURNAL_SEGMENT_SIZE -> Quantities.format(config.storage().journalSegmentBytes());
            case JOURNAL_TAIL -> Quantities.format(config.storage().journalTailBytes());
            case HISTORY_KEEP -> format(config.storage().historyKeep());
            case SNAPSHOT_RATE -> Quantities.format(config.storage().snapshotBytesPerSecond());
            case SCRUB_RATE -> Quantities.format(config.storage().scrubBytesPerSecond());
            case STORE_CACHE_SIZE -> Quantities.format(config.storage().storeCacheBytes());
            case STORE_MEMTABLE_SIZE -> Quantities.format(config.storage().storeMemtableBytes());
            case CONSOLE_WRITES -> SettingParsers.lowerCaseName(config.operation().consoleWrites());
            case HTTP_HOSTS -> String.join(",", config.operation().httpHosts());
            case ETCD_VERSION -> config.operation().etcdVersion();
            case LOG_LEVEL -> SettingParsers.lowerCaseName(config.operation().logLevel());
            case CONFIG -> "";
        };
    }
}
