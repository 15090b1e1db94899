package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvException;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Saves a backup whenever the cluster's newest backup reaches the age {@code interval}. That age is
 * read from the backup storage, so restarting this process neither skips nor repeats a backup.
 * Backups from before the cluster was last restored or wiped do not count.
 */
record BackupSchedule(Subcommand command, Duration interval, BackupMetrics metrics) {

    /** Lists the backups at the destination, and finds out which of them belong to this cluster. */
    interface Survey {
        Retention run() throws IOException;
    }

    interface Save {
        Entry run() throws IOException;
    }

    /**
     * The first delay before a retry. It doubles after each failure, because every attempt puts
     * load on the cluster.
     */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

    /**
     * The longest sleep before the destination is checked again, since the clock may jump or
     * somebody may delete backups in the meantime.
     */
    private static final Duration WAIT_MAX = Duration.ofMinutes(15);

    /** Runs until Ctrl-C or SIGTERM. */
    void run(Survey survey, Save save) throws Streams.BrokenStream {
        Optional<Entry> saved = Optional.empty();
        Duration pause = PAUSE_MIN;
        Duration wait = Duration.ZERO;
        while (!command.interruption().await(wait)) {
            try {
                wait = Collections.min(List.of(timeUntilDue(survey.run(), saved), WAIT_MAX));
                if (!wait.isPositive()) saved = Optional.of(save.run());
                pause = PAUSE_MIN;
            } catch (Streams.BrokenStream broken) {
                throw broken;
            } catch (IOException | RuntimeException failed) {
                if (command.wasInterrupted()) return;
                metrics.countFailure();
                report(failed, pause);
                wait = pause;
                pause = Collections.min(List.of(pause.multipliedBy(2), interval, WAIT_MAX));
            }
        }
    }

    /**
     * The time until the next backup is due. Ignores backups dated in the future, since one wrong
     * clock would otherwise stop all backups until that date.
     *
     * <p>Counts from the newest backup that has the cluster's current timeline id (an id that
     * changes when the cluster is restored or wiped). If the cluster has no such id yet, counts
     * from the last backup that this process saved.
     */
    private Duration timeUntilDue(Retention found, Optional<Entry> saved) {
        metrics.setForeign(found.foreign().size());
        List<Entry> backups = new ArrayList<>(found.current());
        saved.filter(backup -> !found.hasId() && found.foreign().contains(backup))
                .ifPresent(backups::add);
        Instant now = Instant.now();
        Instant newest = Instant.EPOCH;
        for (Entry backup : backups) {
            if (!backup.time().isAfter(now) && backup.time().isAfter(newest))
                newest = backup.time();
        }
        metrics.setNewest(newest);
        if (newest.equals(Instant.EPOCH)) return Duration.ZERO;
        return Duration.between(now, newest.plus(interval));
    }

    private void report(Exception failed, Duration pause) {
        String next = "; trying again in " + pause.toSeconds() + " s";
        switch (failed) {
            case KvException why ->
                    command.printError(
                            ErrorMessages.reasonName(why.reason()),
                            ErrorMessages.cause(why) + next);
            case BackupError why -> command.printError(why.reason(), why.getMessage() + next);
            case IOException why -> command.printError("FILE", FileErrors.message(why) + next);
            default -> command.printError("FAILED", failed + next);
        }
    }
}
