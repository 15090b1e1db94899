package io.quorate.boot;

import io.quorate.adapter.grpc.asking.ClusterIds;
import io.quorate.core.Bytes;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds a node's cluster id: from its settings, from a restored backup, or by asking members. */
final class ItsCluster {

    private ItsCluster() {}

    /**
     * Returns the configuration with the right cluster id. With {@code --restore-from}, this restores the backup first.
     *
     * @throws CannotStart if nothing can be restored, no member responds, or the id cannot be read
     */
    static KvdConfig of(KvdConfig config) throws CannotStart {
        if (config.isJoining()) return joining(config);
        if (config.cluster().restoreFrom().isPresent())
            Restoration.run(config, config.cluster().restoreFrom().get());
        try {
            Optional<Bytes> restored = DataDirectory.restored(config.node().dataDir());
            return restored.map(name -> Restoration.clusterId(config.cluster().id(), name))
                    .map(config::inCluster)
                    .orElse(config);
        } catch (DataDirectoryRefused refused) {
            throw new CannotStart(refused.getMessage(), refused);
        }
    }

    /** A joining node asks for the cluster id only once. Later it reads it from its directory. */
    private static KvdConfig joining(KvdConfig config) throws CannotStart {
        try {
            OptionalLong known = DataDirectory.clusterId(config.node().dataDir());
            if (known.isPresent()) return config.inCluster(known.getAsLong());
            List<String> members =
                    config.cluster().join().stream().map(HostPort::toString).toList();
            return config.inCluster(ClusterIds.ask(members, config.consensus().engine()));
        } catch (IOException refused) {
            throw new CannotStart("cannot join: " + refused.getMessage(), refused);
        }
    }
}
