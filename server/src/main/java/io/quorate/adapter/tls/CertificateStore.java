package io.quorate.adapter.tls;

import io.quorate.wire.CertificateFileException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * The certificates loaded from one directory. If new files are invalid, the old ones stay in use.
 * Safe to share between threads.
 */
final class CertificateStore {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateStore.class);

    /** An extra check that a valid certificate must pass before it is used. */
    interface Check {
        void require(TlsContext next, Optional<TlsContext> before) throws CertificateFileException;
    }

    private record Failure(Optional<CertificateFiles> files, String message) {}

    private final CertificateFiles.Source source;
    private final Check check;
    private volatile TlsContext current;
    private volatile Optional<Failure> failure = Optional.empty();
    private volatile long failures;

    CertificateStore(CertificateFiles.Source source, Check check) throws CertificateFileException {
        this.source = source;
        this.check = check;
        this.current = TlsContext.load(source.read());
        check.require(current, Optional.empty());
    }

    TlsContext current() {
        return current;
    }

    /** How many different sets of certificate files the reloads have rejected. */
    long failures() {
        return failures;
    }

    /** Whether the last reload rejected the files on disk. */
    boolean isFailing() {
        return failure.isPresent();
    }

    /** Reloads changed files. Retries rejected ones, as they may become valid with time. */
    synchronized void reload() {
        Optional<CertificateFiles> read = Optional.empty();
        try {
            read = Optional.of(source.read());
            if (!read.get().equals(current.files())) take(TlsContext.load(read.get()));
            failure = Optional.empty();
        } catch (CertificateFileException refused) {
            var now = Optional.of(new Failure(read, refused.getMessage()));
            if (now.equals(failure)) return;
            failure = now;
            failures = failures + 1;
            LOG.warn("the old certificates stay in use: {}", refused.getMessage());
        }
    }

    private void take(TlsContext next) throws CertificateFileException {
        check.require(next, Optional.of(current));
        current = next;
        LOG.info(
                "certificates reloaded: file={} expires={} sha256={}",
                next.files().certificate().path(),
                next.certificate().getNotAfter().toInstant(),
                Fingerprints.of(next.certificate()));
    }
}
