package io.quorate.spring;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the imported prefixes current while the context runs, with a thread for each. Thread-safe.
 *
 * <p>A watch only says when to read the whole prefix again. So one path serves a change, a
 * compaction, a restore, and a cluster that was away when the application started.
 */
final class PrefixWatcher implements SmartLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(PrefixWatcher.class);

    /** The pause after a failure, so that a refusal does not become a busy loop. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /** The most updates that one read stands for, so that steady writes cannot put it off. */
    private static final int UPDATES_PER_READ_MAX = 1_000;

    /** From one start to its stop. Spring stops and starts the contexts that tests share. */
    private record Run(KvClient client, CountDownLatch stopped) {

        boolean isStopped() {
            return stopped.getCount() == 0;
        }
    }

    private final Supplier<KvClient> clients;
    private final ImportedSources sources;
    private final ApplicationEventPublisher events;
    private Optional<Run> current = Optional.empty();

    PrefixWatcher(
            Supplier<KvClient> clients, ImportedSources sources, ApplicationEventPublisher events) {
        this.clients = clients;
        this.sources = sources;
        this.events = events;
    }

    @Override
    public synchronized void start() {
        List<PrefixProperties> prefixes = sources.all();
        if (prefixes.isEmpty() || isRunning()) return;
        var run = new Run(clients.get(), new CountDownLatch(1));
        current = Optional.of(run);
        for (PrefixProperties prefix : prefixes) {
            var thread = new Thread(() -> follow(prefix.imported, run), prefix.imported.toString());
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public synchronized void stop() {
        current.ifPresent(run -> {
            run.stopped().countDown();
            run.client().close();
        });
        current = Optional.empty();
    }

    @Override
    public synchronized boolean isRunning() {
        return current.isPresent();
    }

    private void follow(PrefixImport imported, Run run) {
        boolean hasWarned = false;
        try {
            do {
                try (Watch watch =
                        run.client().watch(WatchQuery.prefix(Bytes.utf8(imported.prefix)))) {
                    // This update says that the watch has begun, so it misses nothing after the
                    // read.
                    watch.next();
                    while (true) {
                        refresh(imported, run);
                        if (hasWarned) LOG.info("Following {} again", imported);
                        hasWarned = false;
                        awaitChange(watch);
                    }
                } catch (RuntimeException why) {
                    if (!hasWarned && !run.isStopped()) {
                        LOG.warn(
                                "Cannot follow {}, which keeps its values meanwhile: {}",
                                imported,
                                why.getMessage());
                    }
                    hasWarned = true;
                }
            } while (!run.stopped().await(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitChange(Watch watch) {
        boolean isChanged = false;
        while (!isChanged) isChanged = !watch.next().isMark();
        for (int taken = 1; taken < UPDATES_PER_READ_MAX; taken++) {
            if (watch.poll(Duration.ZERO).isEmpty()) return;
        }
    }

    private void refresh(PrefixImport imported, Run run) {
        Map<String, Object> fresh = sources.of(imported).read(run.client());
        PrefixProperties prefix = sources.of(imported);
        Set<String> names = prefix.namesThatDifferFrom(fresh);
        if (names.isEmpty() || run.isStopped()) return;
        Set<String> unseen = sources.update(prefix, fresh);
        if (!unseen.isEmpty()) {
            LOG.warn(
                    "The Environment does not show the change of {} in {}. Another library may have"
                            + " removed or copied its property source, or may cache its values.",
                    unseen,
                    imported);
            names.removeAll(unseen);
            if (names.isEmpty()) return;
        }
        try {
            events.publishEvent(new QuoratePropertiesChangedEvent(imported.prefix, names));
        } catch (RuntimeException thrown) {
            LOG.error("A listener failed on a change of {}", imported, thrown);
        }
    }
}
