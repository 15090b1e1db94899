package io.quorate.boot;

import io.quorate.api.inspect.Inspection;
import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.ExitCode;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.inspect.DirectoryInspector;
import io.quorate.boot.log.Logging;
import io.quorate.boot.recovery.BackupChecker;
import io.quorate.boot.recovery.KeyspaceExtractor;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.wire.FileFailures;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/** {@code kvd}: reads its command line, and runs a node until it is told to stop. */
public final class Main {

    private Main() {}

    /** Runs {@code kvd}. The process ends with an {@link ExitCode}. */
    public static void main(String[] arguments) {
        DnsCache.shortenTtl();
        // Ignore SNI: a node does not need it, and the JDK rejects many names that clients send.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");
        switch (KvdCommandLine.read(List.of(arguments), System.getenv())) {
            case KvdCommandLine.Action.Print print -> {
                System.out.print(print.text());
                System.out.flush();
                System.err.print(print.note());
                System.exit(
                        (System.out.checkError() ? ExitCode.CANNOT_START : ExitCode.DONE).code());
            }
            case KvdCommandLine.Action.UsageError refused -> {
                System.err.print(refused.text());
                System.exit(refused.exitCode().code());
            }
            case KvdCommandLine.Action.MakeSoleSurvivor(var config) -> makeSoleSurvivor(config);
            case KvdCommandLine.Action.Inspect wanted -> inspect(wanted);
            case KvdCommandLine.Action.ExtractKeyspace wanted -> extract(wanted);
            case KvdCommandLine.Action.CheckBackup wanted -> checkBackup(wanted);
            case KvdCommandLine.Action.Run run -> run(run.config());
        }
    }

    private static void makeSoleSurvivor(KvdConfig config) {
        Logging.start(config.operation().logLevel());
        try {
            String result = SoleSurvivor.recover(config, Main::printNow);
            Logging.flush();
            System.out.println(result);
            System.exit(ExitCode.DONE.code());
        } catch (StartupException why) {
            cannotStart(why);
        }
    }

    private static void inspect(KvdCommandLine.Action.Inspect wanted) {
        // The dry run of a start would log repairs that it does not make.
        Logging.silence();
        try {
            Inspection inspection = DirectoryInspector.inspect(wanted);
            System.out.print(inspection.text());
            System.out.flush();
            System.err.print(inspection.summary());
            if (System.out.checkError())
                throw new StartupException("cannot write the report: save it on another disk");
            System.exit(ExitCode.DONE.code());
        } catch (StartupException why) {
            System.err.println("kvd: " + why.getMessage());
            System.exit(ExitCode.CANNOT_START.code());
        }
    }

    private static void printNow(String line) {
        Logging.print(line);
        Logging.flush();
    }

    private static void extract(KvdCommandLine.Action.ExtractKeyspace wanted) {
        Logging.start(KvdConfig.LogLevel.WARN);
        try {
            KeyspaceExtractor.run(wanted.backup(), wanted.keyspace(), wanted.file());
            Logging.flush();
            System.exit(ExitCode.DONE.code());
        } catch (StartupException why) {
            cannotStart(why);
        }
    }

    private static void checkBackup(KvdCommandLine.Action.CheckBackup wanted) {
        Logging.start(KvdConfig.LogLevel.ERROR);
        try {
            BackupChecker.run(wanted.config(), wanted.founders(), System.out::println);
            Logging.flush();
            System.exit(ExitCode.DONE.code());
        } catch (StartupException why) {
            cannotStart(why);
        }
    }

    private static void cannotStart(StartupException why) {
        Logging.print("kvd: " + why.getMessage());
        Logging.print(ExitCode.CANNOT_START.nextStep());
        Logging.flush();
        System.exit(ExitCode.CANNOT_START.code());
    }

    private static void run(KvdConfig config) {
        Logging.start(config.operation().logLevel());
        Logger log = LoggerFactory.getLogger(Main.class);
        // Log uncaught exceptions, because the JVM's default handler can block on standard error.
        Thread.setDefaultUncaughtExceptionHandler((_, failure) ->
                log.error("a thread has ended: {}", FileFailures.message(failure), failure));
        try {
            var host = HostProcess.dedicated(failure -> halt(log, failure));
            var node = NodeSupervisor.start(config, host);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "stop"));
            reportUnusedClassArchive(log);
        } catch (StartupException why) {
            log.debug("cannot start", why);
            cannotStart(why);
        } catch (RuntimeException | Error failure) {
            // Halt, because threads that have already started would keep the process alive.
            halt(log, failure);
        }
    }

    /**
     * Logs a hint if the JVM does not use the launcher's class data sharing (CDS) archive. It is
     * enough to check whether CDS is on, because the bundled JVM has no other archive.
     */
    private static void reportUnusedClassArchive(Logger log) {
        if (System.getProperty("java.vm.info", "").contains("sharing")) return;
        log.info(
                "the class archive lib/kvd.jsa is not used, so starts and first elections are"
                        + " slower: it must be intact, the jars need their original times (cp -a),"
                        + " and it does not fit ZGC or a heap of 32 GiB and more");
    }

    /** Shuts down and exits with 0. The JVM's default after SIGTERM, 143, looks like a failure. */
    private static void stop(NodeSupervisor node) {
        node.close();
        Logging.flush();
        Runtime.getRuntime().halt(ExitCode.DONE.code());
    }

    /** Ends the process without flushing the stores: after a fatal error, memory is not trusted. */
    private static void halt(Logger log, Throwable failure) {
        log.error("halted: {}", FileFailures.message(failure), failure);
        Logging.print(ExitCode.of(failure).nextStep());
        Logging.flush();
        Runtime.getRuntime().halt(ExitCode.of(failure).code());
    }
}
