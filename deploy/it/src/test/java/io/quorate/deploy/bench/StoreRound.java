package io.quorate.deploy.bench;

import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.client.Bytes;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** One round of {@link EtcdComparison} on one store, in a new JVM. */
@Command(name = "store-round", hidden = true)
final class StoreRound implements Callable<Integer> {

    /** The names are those of the options and the output. */
    enum Store {
        quorate,
        etcd
    }

    private static final int VALUE_BYTES = 256;
    private static final int CLIENTS = 256;

    @Parameters(index = "0")
    Store store;

    @Parameters(index = "1", split = ",")
    List<String> endpoints;

    @Parameters(index = "2")
    int keys;

    @Parameters(index = "3")
    long warmupSeconds;

    @Parameters(index = "4")
    long seconds;

    @Parameters(index = "5")
    boolean etcdApi;

    @Override
    public Integer call() throws InterruptedException {
        List<Phase> phases = new ArrayList<>();
        if (store == Store.etcd || etcdApi) {
            try (var etcd = new EtcdTarget(endpoints)) {
                etcd.followLeader();
                phases.addAll(measure(etcd.puts(keys, VALUE_BYTES), etcd.gets(keys)));
                long nanos = TimeUnit.SECONDS.toNanos(seconds);
                if (etcdApi)
                    phases.add(
                            Phase.of(
                                    "page_1",
                                    new ClosedLoop(etcd.firstPages(keys), 1, keys)
                                            .run(nanos, nanos)));
            }
        } else {
            try (var client = PhasedLoad.unbatchedClient(endpoints, Duration.ofSeconds(10))) {
                client.put(Bytes.utf8("bench/leader"), Bytes.EMPTY); // A write finds who leads.
                var target = new KvTarget(client, VALUE_BYTES);
                phases.addAll(measure(target.puts(), target.gets()));
            }
        }
        Phase.printJson(phases);
        return 0;
    }

    /**
     * Every key is put first, so that every get finds one. One client comes last, when all is warm.
     */
    private List<Phase> measure(Target puts, Target gets) throws InterruptedException {
        long warmupNanos = TimeUnit.SECONDS.toNanos(warmupSeconds);
        long nanos = TimeUnit.SECONDS.toNanos(seconds);
        return List.of(
                Phase.of("load", new ClosedLoop(puts, CLIENTS, keys).once()),
                Phase.of("put_256", new ClosedLoop(puts, CLIENTS, keys).run(warmupNanos, nanos)),
                Phase.of("get_256", new ClosedLoop(gets, CLIENTS, keys).run(warmupNanos, nanos)),
                Phase.of("put_1", new ClosedLoop(puts, 1, keys).run(warmupNanos / 2, nanos)));
    }
}
