package io.quorate.cli.move;

import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.cli.move.source.EtcdHistory;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.cli.output.Json;
import io.quorate.client.KeyspaceState;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Runs {@code kvctl import --keep-revisions}, and prints how it goes. */
final class RevisionImportReport implements RevisionImport.Listener {

    sealed interface Goal {
        record Follow() implements Goal {}

        /**
         * Finish the import, and open the keyspace to clients. The applications must have stopped
         * writing to etcd.
         *
         * @param quiet how long etcd must go without a put, to show that the writes have stopped
         */
        record Finish(Duration quiet) implements Goal {}
    }

    private final MoveCommand command;
    private final String keyspace;

    RevisionImportReport(MoveCommand command) {
        this.command = command;
        this.keyspace = command.keyspace();
    }

    /** Runs the import from etcd, prints its progress and result, and returns the exit code. */
    int run(Keyspaces keyspaces, EtcdAccess access, Goal goal) throws IOException {
        KeyspaceState state = keyspaces.state(keyspace);
        Optional<RevisionImport> begun = Optional.empty();
        try {
            RevisionImport.checkFits(state);
            try (var etcd = new EtcdHistory(access, command.globals().timeout())) {
                var run = new RevisionImport(keyspaces, state, etcd, command.interruption(), this);
                begun = Optional.of(run);
                if (goal instanceof Goal.Follow) run.follow();
                Optional<RevisionImport.Finished> finished =
                        goal instanceof Goal.Finish(Duration quiet)
                                ? run.finish(quiet)
                                : Optional.empty();
                if (finished.isPresent()) return print(finished.get());
                return command.print(
                        "the import is finished, and the keyspace " + keyspace + " is open",
                        json -> json.field("loading", false));
            }
        } catch (KvException | MoveException failure) {
            boolean isLoading =
                    state.loading().isPresent()
                            || begun.filter(RevisionImport::isLoading).isPresent();
            if (goal instanceof Goal.Follow && isLoading && command.wasInterrupted()) {
                return command.print(
                        "the keyspace "
                                + keyspace
                                + " is still loading. To finish, stop etcd's writers and"
                                + " run this command without --follow",
                        json -> json.field("loading", true));
            }
            if (failure instanceof OutcomeUnknownException
                    && (!isLoading || begun.filter(RevisionImport::isFinishSent).isPresent()))
                return command.failed(
                        failure,
                        Outcome.UNKNOWN,
                        "'kvctl keyspace describe " + keyspace + "' shows whether it is loading");
            return command.failed(
                    failure, Outcome.NOT_DONE, isLoading ? wayOn(failure) : "nothing was changed");
        }
    }

    private String wayOn(RuntimeException failure) {
        Optional<Why> why =
                failure instanceof MoveException own ? Optional.of(own.why()) : Optional.empty();
        boolean isDeleted =
                why.equals(Optional.of(Why.KEYSPACE_NOT_FOUND))
                        || (failure instanceof KvException refused
                                && refused.reason() == Reason.KEYSPACE_NOT_FOUND);
        if (isDeleted) return "etcd is unchanged";
        String stays = "the keyspace stays loading";
        if (why.equals(Optional.of(Why.UNFIT_KEYSPACE))) return stays;
        String when = why.equals(Optional.of(Why.ETCD_UNREACHABLE)) ? " when etcd is back" : "";
        return stays + ". Run the command again" + when + ", or delete the keyspace";
    }

    private int print(RevisionImport.Finished done) throws IOException {
        String text =
                ("imported %s and %s up to revision %s; watches resume from %s on, and the"
                                + " revision is now %s")
                        .formatted(
                                MoveCommand.keys(done.keys()),
                                done.leases() + (done.leases() == 1 ? " lease" : " leases"),
                                done.revision(),
                                done.baseRevision() + 1,
                                done.newRevision());
        return command.print(
                text,
                json ->
                        json.field("loading", false)
                                .field("keys", done.keys())
                                .field("leases", done.leases())
                                .field("base_revision", done.baseRevision())
                                .field("revision", done.revision())
                                .field("new_revision", done.newRevision()));
    }

    @Override
    public void lag(long revision, long newest) throws IOException {
        long behind = Math.max(0, newest - revision);
        command.print(
                "at revision " + revision + ", " + behind + " behind",
                json -> json.field("revision", revision).field("behind", behind));
        command.streams().flush();
    }

    @Override
    public void note(String text) {
        command.printToStderr(
                command.wantsJson()
                        ? Json.of(json -> json.field("warning", text))
                        : "kvctl import: " + text + ".");
    }
}
