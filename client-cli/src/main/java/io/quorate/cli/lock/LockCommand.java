package io.quorate.cli.lock;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.HeldLock;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

@Command(
        name = "lock",
        customSynopsis = {
            "kvctl lock [OPTIONS] NAME -- COMMAND [ARGUMENT...]",
            "       kvctl lock [OPTIONS] NAME"
        },
        description = "Holds a lock while a command runs, or until Ctrl-C.",
        footer = {
            "",
            "Clients get the lock in the order in which they ask for it. Without COMMAND, kvctl",
            "prints the key and the fence of the lock, and holds it until Ctrl-C.",
            "",
            "COMMAND finds the fence in QUORATE_FENCE. Give it to 'kvctl put', 'delete' and 'txn'",
            "as --fence: the cluster then refuses the write if the lock was lost. This matters",
            "because a process that was paused does not know that it has lost its lock. For other",
            "systems, QUORATE_LOCK_REVISION has a number that is higher for each later holder.",
            "",
            "The exit code is that of COMMAND, or:",
            "  127  kvctl could not start COMMAND.",
            "    9  kvctl lost the lock while COMMAND ran. It sends SIGTERM to COMMAND and to all",
            "       processes that COMMAND started, and SIGKILL after --grace.",
            "    1  Another client held the lock for all of --wait.",
            "",
            "Examples:",
            "  kvctl lock nightly -- ./backup.sh",
            "  kvctl lock jobs -- sh -c 'kvctl put --fence $QUORATE_FENCE last-run today'",
            "  kvctl lock --wait 5s jobs            prints key and fence, holds until Ctrl-C"
        })
public final class LockCommand extends KeyspaceScopedCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The command to run while kvctl holds the lock.")
    private List<String> command = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "15s",
            description = "How long the lock stays taken if kvctl dies. Default: ${DEFAULT-VALUE}")
    private Duration ttl;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for the lock. Default: without limit")
    private Optional<Duration> waitLimit;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "5s",
            description =
                    "If the lock is lost: how long COMMAND may take to end by itself. Default:"
                            + " ${DEFAULT-VALUE}")
    private Duration grace;

    @Override
    protected int run(KvClient client) throws IOException {
        if (command.isEmpty()) rejectOptions("without COMMAND", "--grace");
        interruption().onInterrupt(Thread.currentThread()::interrupt);
        var locks = client.locks().withTtl(ttl);
        Optional<HeldLock> held =
                waitLimit.isPresent()
                        ? locks.tryLock(bytes(name), waitLimit.get())
                        : Optional.of(locks.lock(bytes(name)));
        if (held.isEmpty()) {
            String why = "another client still holds the lock '" + name + "'";
            printNote(why + "; nothing was changed. Try again, or give a longer --wait.");
            return ExitCode.NOT_FOUND_OR_REFUSED;
        }
        HeldLock lock = held.get();
        var holding = new LockRunner(this, "the lock", lock::isHeld, lock.lost(), lock::release);
        if (!command.isEmpty()) return holding.run(command, lock.fence(), grace);
        return holding.untilInterrupted(lock.fence());
    }
}
