package io.quorate.boot.config;

import static io.quorate.boot.config.InvalidSettingException.quoted;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings from {@code KVD_*} environment variables. Unknown variables are refused, because a
 * typo in {@code KVD_INITIAL_CLUSTER} would silently make a cluster of one node. Variables that
 * Kubernetes sets for neighbouring services are ignored. For a service named {@code kvd-0} these
 * are {@code KVD_0_SERVICE_HOST}, {@code KVD_0_SERVICE_PORT}, {@code KVD_0_PORT=tcp://...} and
 * others.
 */
final class EnvironmentSettings {

    /** Variables to ignore: the JVM options, and those Kubernetes sets for a service named kvd. */
    private static final Pattern IGNORED =
            Pattern.compile("KVD_(JAVA_OPTS|SERVICE_HOST|SERVICE_PORT.*|PORT|PORT_.*)");

    /** The variables that Kubernetes injects for a service whose name begins with kvd. */
    private static final Pattern KUBERNETES_SERVICE =
            Pattern.compile(
                    "KVD_\\w+_(SERVICE_HOST|SERVICE_PORT(_\\w+)?"
                            + "|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    /**
     * Matches the variables that Kubernetes injects for a service's port. A mistyped setting could
     * match too, so a matching variable is ignored only if its value is a URL.
     */
    private static final Pattern KUBERNETES_SERVICE_PORT = Pattern.compile("KVD_\\w+_PORT");

    private static final Pattern LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    private EnvironmentSettings() {}

    private static boolean isSetting(String name, String value) {
        if (!name.startsWith(Setting.VARIABLE_PREFIX)) return false;
        boolean isLink =
                KUBERNETES_SERVICE_PORT.matcher(name).matches() && LINK.matcher(value).matches();
        return !isLink
                && !IGNORED.matcher(name).matches()
                && !KUBERNETES_SERVICE.matcher(name).matches();
    }

    /** Returns the settings, and adds a line to the problems for each unknown variable. */
    static Map<Setting, RawSetting> read(Map<String, String> variables, List<String> problems) {
        Map<Setting, RawSetting> settings = new TreeMap<>();
        Map<String, String> unknown = new TreeMap<>(variables);
        unknown.keySet().removeIf(name -> !isSetting(name, variables.get(name)));
        for (Setting setting : Setting.values()) {
            String value = unknown.remove(setting.variable());
            if (value != null) settings.put(setting, new RawSetting(value, setting.variable()));
        }
        for (String name : unknown.keySet()) {
            String hint = NameSuggestions.hint(name, Setting.names(Setting::variable));
            problems.add("unknown environment variable " + quoted(name) + hint);
        }
        return settings;
    }
}
