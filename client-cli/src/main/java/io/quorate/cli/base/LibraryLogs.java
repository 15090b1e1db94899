package io.quorate.cli.base;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;

import java.util.logging.Level;
import java.util.logging.Logger;

/** Keeps libraries from writing logs between kvctl's lines. */
public final class LibraryLogs {

    /**
     * Netty's loggers are below it: the client's Netty is in packages of gRPC. In a field, because
     * the logging framework forgets the level of a logger that nobody references.
     */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private LibraryLogs() {}

    /** Takes effect for the whole process. Every failure still reaches its caller. */
    public static void silence() {
        // The client logs by SLF4J, which else writes that it has nothing to log to.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        GRPC.setLevel(Level.OFF);
    }
}
