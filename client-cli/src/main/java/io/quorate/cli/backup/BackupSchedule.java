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
import java.util.Collections;
import java.util.List;

/**
 * Saves a backup whenever the newest one at the destination is an interval old. It has no state of
 * its own, so a restart neither skips nor repeats a backup.
 */
record BackupSchedule(
        Subcommand command, BackupStore store, Duration interval, BackupMetrics metrics) {

    interface Save {
        void run() throws IOException;
    }

    /** The pause after a failure doubles from this, because each attempt loads the cluster. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

    /** The longest wait. Meanwhile the clock may jump, or somebody may delete the backups. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(15);

    /** Runs until Ctrl-C or SIGTERM. */
    void run(Save save) throws Streams.BrokenStream {
        Duration pause = PAUSE_MIN;
        Duration wait = Duration.ZERO;
        while (!command.interruption().await(wait)) {
            try {
                wait = Collections.min(List.of(timeUntilDue(), WAIT_MAX));
                if (!wait.isPositive()) save.run();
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

    /** Ignores backups from the future: one wrong clock would stop all backups until that time. */
    private Duration timeUntilDue() throws IOException {
        store.destination().create();
        List<Entry> backups = store.list();
        Instant now = Instant.now();
        Instant newest = Instant.EPOCH;
        for (Entry backup : backups) if (!backup.time().isAfter(now)) newest = backup.time();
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
            case Refusal why -> command.printError(why.reason(), why.getMessage() + next);
            case IOException why -> command.printError("FILE", FileErrors.message(why) + next);
            default -> command.printError("FAILED", failed + next);
        }
    }
}
