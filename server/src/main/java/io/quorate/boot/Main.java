package io.quorate.boot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Locale;

/** {@code kvd}: reads its command line, and runs a node until it is told to stop. */
public final class Main {

    private Main() {}

    /** Ends the process with an {@link ExitCode}. */
    public static void main(String[] arguments) {
        Names.forgetSoon();
        switch (Kvd.read(List.of(arguments), System.getenv())) {
            case Kvd.Wish.Print print -> {
                System.out.print(print.text());
                System.out.flush();
                System.exit(
                        (System.out.checkError() ? ExitCode.CANNOT_START : ExitCode.DONE).code());
            }
            case Kvd.Wish.Refused refused -> {
                System.err.print(refused.text());
                System.exit(ExitCode.USAGE.code());
            }
            case Kvd.Wish.Survive survive -> survive(survive.config());
            case Kvd.Wish.Run run -> run(run.config());
        }
    }

    private static void survive(KvdConfig config) {
        try {
            String result = SoleSurvivor.make(config);
            Logging.flush();
            System.out.println(result);
            System.exit(ExitCode.DONE.code());
        } catch (CannotStart why) {
            cannotStart(why);
        }
    }

    private static void cannotStart(CannotStart why) {
        Logging.print("kvd: " + why.getMessage());
        Logging.flush();
        System.exit(ExitCode.CANNOT_START.code());
    }

    private static void run(KvdConfig config) {
        // The first logger reads this property, so it has to be set before.
        System.setProperty(
                "quorate.log.level", config.operation().logLevel().name().toLowerCase(Locale.ROOT));
        Logger log = LoggerFactory.getLogger(Main.class);
        // The JVM's own handler would wait for standard error.
        Thread.setDefaultUncaughtExceptionHandler(
                (_, broken) -> log.error("a thread has ended: {}", broken.getMessage(), broken));
        try {
            var node = Restarting.start(ItsCluster.of(config), broken -> halt(log, broken));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "stop"));
        } catch (CannotStart why) {
            log.debug("cannot start", why);
            cannotStart(why);
        } catch (RuntimeException | Error broken) {
            // Threads that have started already would keep the process alive.
            halt(log, broken);
        }
    }

    /** A JVM that is told to stop exits with 143 by default, which looks like a failure. */
    private static void stop(Restarting node) {
        node.close();
        Logging.flush();
        Runtime.getRuntime().halt(ExitCode.DONE.code());
    }

    /** Ends the process at once. The memory can no longer be trusted, but the disk can. */
    private static void halt(Logger log, Throwable broken) {
        log.error("halted: {}", broken.getMessage(), broken);
        Logging.flush();
        Runtime.getRuntime().halt(ExitCode.of(broken).code());
    }
}
