package io.quorate.cli.base;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Keeps libraries from writing logs between kvctl's lines. */
public final class LibraryLogs {

    /**
     * The parent logger of gRPC and its shaded Netty. It is kept in a field, because the logging
     * framework forgets the level of a logger that nobody references.
     */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private LibraryLogs() {}

    /** Turns library logs off for the whole process. Every failure still reaches its caller. */
    public static void silence() {
        // The client logs through SLF4J, which would otherwise warn that it has no provider.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        GRPC.setLevel(Level.OFF);
    }
}
