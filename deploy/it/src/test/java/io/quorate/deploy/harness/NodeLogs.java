package io.quorate.deploy.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;

import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.log.LogLayout;
import io.quorate.boot.log.Logging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the lines of each node in this JVM to its own file, as its process would. Other lines go
 * to standard error. The service loader creates it.
 */
public final class NodeLogs extends ContextAwareBase implements Configurator {

    /** Each thread of a node descends from the one that has started the node. */
    private static final ThreadLocal<Path> FILE = new InheritableThreadLocal<>();

    /** Threads that begin during the start, and their descendants, log to the file. */
    static void startWith(Path file, Runnable start) {
        FILE.set(file);
        try {
            start.run();
        } finally {
            FILE.remove();
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        Logging.configure(context, KvdConfig.LogLevel.INFO);
        context.getLogger(Logger.ROOT_LOGGER_NAME)
                .iteratorForAppenders()
                .forEachRemaining(appender -> appender.addFilter(new NodeFilter()));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static final class NodeFilter extends Filter<ILoggingEvent> {

        private final LogLayout layout = new LogLayout();

        @Override
        public FilterReply decide(ILoggingEvent event) {
            Path file = FILE.get();
            // Clients share gRPC's own threads with the nodes.
            if (file == null || event.getLoggerName().startsWith("io.quorate.client"))
                return FilterReply.NEUTRAL;
            try {
                Files.writeString(file, layout.doLayout(event), CREATE, APPEND);
                return FilterReply.DENY;
            } catch (IOException cannotWrite) {
                return FilterReply.NEUTRAL;
            }
        }
    }
}
