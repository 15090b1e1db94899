package io.quorate.boot;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Configures logging in code, because reading an XML file would double the time until the first log
 * line. {@code -Dlogback.configurationFile=FILE} still replaces this. The service loader creates
 * it.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class Logging extends ContextAwareBase implements Configurator {

    /** The level of this project's classes until the settings are read, for tests and tools. */
    static final String LEVEL_PROPERTY = "quorate.log.level";

    private static final String OURS = "io.quorate";

    /**
     * These loggers report at length every call whose client left before the answer, every request
     * that is too long, and every try to reach a peer whose name has no address. The references
     * keep their levels from being lost.
     */
    private static final List<java.util.logging.Logger> OF_CALLS =
            Stream.of(
                            "io.grpc.netty.NettyServerHandler",
                            "io.grpc.netty.NettyServerStream",
                            "io.grpc.internal.ManagedChannelImpl")
                    .map(java.util.logging.Logger::getLogger)
                    .toList();

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        OF_CALLS.forEach(logger -> logger.setLevel(java.util.logging.Level.SEVERE));
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(standardError(context));
        Level level = Level.toLevel(System.getProperty(LEVEL_PROPERTY), Level.INFO);
        context.getLogger(OURS).setLevel(level);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static ConsoleAppender<ILoggingEvent> standardError(LoggerContext context) {
        var layout = new LogLine();
        layout.setContext(context);
        layout.start();
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setTarget(ConsoleTarget.SystemErr.getName());
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    /** Sets the level of this project's classes. Libraries log only warnings. */
    public static void setLevel(KvdConfig.LogLevel level) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getLogger(OURS).setLevel(Level.toLevel(level.name()));
    }
}
