package io.quorate.client.internal.net;

import io.quorate.wire.PemFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The paths of a client's CA certificates and, if it has them, its own certificate and key. */
public record TlsFiles(Path ca, Optional<Identity> identity) {

    public record Identity(Path certificate, Path key) {}

    /** The contents of the files when they were read. */
    record Content(PemFile ca, Optional<IdentityContent> identity) {}

    record IdentityContent(PemFile certificate, PemFile key) {}

    Content read() throws IOException {
        PemFile trusted = PemFile.read(ca);
        if (identity.isEmpty()) return new Content(trusted, Optional.empty());
        PemFile certificate = PemFile.read(identity.get().certificate());
        PemFile key = PemFile.read(identity.get().key());
        return new Content(trusted, Optional.of(new IdentityContent(certificate, key)));
    }
}
