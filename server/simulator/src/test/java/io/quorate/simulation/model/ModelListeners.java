package io.quorate.simulation.model;

import java.lang.reflect.Proxy;

/** The listeners that are notified of what {@link StateModel} does. */
record ModelListeners(
        ModelWriteListener writes, ClientTableModel.Listener numbered, LeaseModel.Listener leased) {

    /** For commands whose callers belong to an earlier run. */
    static final ModelListeners NONE =
            new ModelListeners(
                    noOp(ModelWriteListener.class),
                    noOp(ClientTableModel.Listener.class),
                    noOp(LeaseModel.Listener.class));

    private static <T> T noOp(Class<T> listener) {
        Class<?>[] types = {listener};
        return listener.cast(
                Proxy.newProxyInstance(listener.getClassLoader(), types, (_, _, _) -> null));
    }
}
