package io.quorate.simulation;

import java.lang.reflect.Proxy;

/** The listeners that are notified of what {@link TrueState} does. */
record Audience(TrueListener writes, TrueClients.Listener numbered, TrueLeases.Listener leased) {

    /** For commands whose callers belong to an earlier run. */
    static final Audience NOBODY =
            new Audience(
                    deaf(TrueListener.class),
                    deaf(TrueClients.Listener.class),
                    deaf(TrueLeases.Listener.class));

    private static <T> T deaf(Class<T> listener) {
        Class<?>[] types = {listener};
        return listener.cast(
                Proxy.newProxyInstance(listener.getClassLoader(), types, (_, _, _) -> null));
    }
}
