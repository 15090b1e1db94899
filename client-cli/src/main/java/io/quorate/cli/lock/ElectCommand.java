package io.quorate.cli.lock;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.ElectionListener;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Leader;
import io.quorate.client.Leadership;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "elect",
        customSynopsis = {
            "kvctl elect [OPTIONS] NAME VALUE",
            "       kvctl elect [OPTIONS] --listen NAME"
        },
        description = "Stands for election and leads until Ctrl-C, or shows who leads.",
        footer = {
            "",
            "With VALUE, kvctl waits until it has won the election. It then prints the key and the",
            "fence of its leadership, and leads until Ctrl-C. Give the fence to 'kvctl put',",
            "'delete' and 'txn' as --fence: the cluster then refuses the write if another client",
            "leads. If the leadership is lost, the exit code is 9.",
            "",
            "With --listen, kvctl prints a line for the leader and for each later one: the",
            "revision at which it was elected, its key and its VALUE. The line is '-' while there",
            "is no leader. With --listen --once it prints only the first line. The exit code is",
            "then 1 if there is no leader.",
            "",
            "Examples:",
            "  kvctl elect scheduler \"$(hostname)\"",
            "  kvctl elect --listen scheduler",
            "  kvctl elect --listen --once scheduler"
        })
public final class ElectCommand extends KeyspaceScopedCommand {

    /** The capacity of the queue of leader changes that have not been printed yet. */
    private static final int NOTIFICATIONS_MAX = 64;

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the election.")
    private String name;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "What others see of the leader, such as its address.")
    private Optional<String> value;

    @Option(names = "--listen", description = "Show who leads, and do not stand for election.")
    private boolean listen;

    @Option(names = "--once", description = "With --listen: show only the current leader.")
    private boolean once;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "15s",
            description =
                    "With VALUE: how long others wait for a new election if this kvctl dies."
                            + " Default: 15s")
    private Duration ttl;

    @Override
    protected int run(KvClient client) throws IOException {
        if (listen == value.isPresent()) throw usageError("give either VALUE or --listen");
        if (once && !listen) throw usageError("--once needs --listen");
        if (!listen) return campaign(client);
        rejectOptions("with --listen", "--ttl");
        if (!once) return observe(client);
        Optional<Leader> leader = client.elections().leader(bytes(name)).leader();
        printLeader(leader);
        return leader.isPresent() ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private int campaign(KvClient client) throws IOException {
        interruption().onInterrupt(Thread.currentThread()::interrupt);
        Leadership won =
                client.elections().withTtl(ttl).campaign(bytes(name), bytes(value.orElseThrow()));
        return new LockRunner(this, "the leadership", won::isLeading, won.lost(), won::resign)
                .untilInterrupted(won.fence());
    }

    private int observe(KvClient client) throws IOException {
        interruption().interruptWhenReaderExits();
        var notifications =
                new ArrayBlockingQueue<CompletableFuture<Optional<Leader>>>(NOTIFICATIONS_MAX);
        var listener =
                new ElectionListener() {
                    @Override
                    public void leads(Optional<Leader> leader) {
                        addLast(notifications, CompletableFuture.completedFuture(leader));
                    }

                    @Override
                    public void ended(KvException why) {
                        addLast(notifications, CompletableFuture.failedFuture(why));
                    }
                };
        try (var _ = client.elections().observe(bytes(name), listener)) {
            while (true) {
                try {
                    printLeader(Futures.await(notifications.take()));
                    streams().flush();
                } catch (KvException ended) {
                    if (ended.reason() != Reason.CANCELLED || !wasInterrupted()) throw ended;
                    return interruption().exitCodeOfPrinting();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return ExitCode.DONE;
        }
    }

    /**
     * Appends a leader change to the queue. If the queue is full, drops the oldest change, since
     * only the latest leader matters.
     */
    private static <T> void addLast(BlockingQueue<T> all, T latest) {
        while (!all.offer(latest)) all.poll();
    }

    private void printLeader(Optional<Leader> leader) throws IOException {
        print(
                leader.map(ElectCommand::text).orElse("-"),
                json -> leader.ifPresent(who -> fields(json, who)));
    }

    private static String text(Leader leader) {
        return leader.fence().createRevision()
                + "\t"
                + Text.pair(leader.fence().key(), leader.value());
    }

    private static void fields(Json json, Leader leader) {
        json.field("create_revision", leader.fence().createRevision())
                .field("key", leader.fence().key())
                .field("value", leader.value());
    }
}
