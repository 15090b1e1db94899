package io.quorate.cli.verify;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.TenantSettings;

import java.util.List;
import java.util.Optional;

/** Creates a partitioned keyspace, runs a {@link PartitionWorkload} there, and deletes it. */
final class PartitionWorkloadRun extends WorkloadDriver<List<Finding>> {

    private static final int PARTITIONS = 4;

    private final String keyspace;
    private volatile Optional<PartitionWorkload> workload = Optional.empty();

    PartitionWorkloadRun(KvClient client, String keyspace, WorkloadRun.Settings settings) {
        super(client, settings);
        this.keyspace = keyspace;
    }

    @Override
    public long soFar() {
        return workload.map(PartitionWorkload::operations).orElse(0L);
    }

    @Override
    public List<Finding> run() {
        try {
            create(keyspace, this::createPartitioned);
            try (var partitionWorkload =
                    new PartitionWorkload(
                            client, keyspace, settings.addresses(), settings.keys())) {
                workload = Optional.of(partitionWorkload);
                runClients(partitionWorkload::newClient);
                return partitionWorkload.check();
            }
        } finally {
            deleteKeyspaces();
        }
    }

    private KeyspaceResult createPartitioned() {
        KeyspaceState made =
                client.keyspaces()
                        .createPartitioned(
                                keyspace,
                                KeyspaceLimits.NONE,
                                PARTITIONS,
                                0,
                                TenantSettings.DEFAULT);
        return new KeyspaceResult(made.header(), made.keyspace());
    }
}
