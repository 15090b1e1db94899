package io.quorate.adapter.tls;

import io.quorate.core.NodeId;
import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * Checks that a node's certificate has the names that others will look for, and works.
 *
 * @param clientHost the host that clients are told to dial, if they may speak TLS
 */
record OwnCertificateCheck(CertificateNames names, NodeId node, Optional<String> clientHost)
        implements CertificateStore.Check {

    private static final Logger LOG = LoggerFactory.getLogger(OwnCertificateCheck.class);

    @Override
    public void require(TlsContext next, Optional<TlsContext> before)
            throws CertificateFileException {
        PemFile file = next.files().certificate();
        if (!names.node(next.certificate()).equals(Optional.of(node.name()))) {
            List<String> uris = CertificateNames.uris(next.certificate());
            throw file.problem(
                    "the certificate must name the URI %s and no other node, but names %s"
                            .formatted(
                                    names.uriOf(node),
                                    uris.isEmpty() ? "no URI" : String.join(", ", uris)));
        }
        TrialHandshake.run(next);
        if (clientHost.isEmpty() || hasHost(next)) return;
        CertificateFileException missing =
                file.problem(
                        "the certificate does not name the host "
                                + clientHost.get()
                                + " of --advertise-client, so clients that dial it will refuse"
                                + " this node");
        // A missing host name is only a warning, as clients may all use a load balancer. But refuse
        // a reload that drops a name which the old certificate had.
        if (before.filter(this::hasHost).isPresent()) throw missing;
        LOG.warn("{}", missing.getMessage());
    }

    private boolean hasHost(TlsContext context) {
        return CertificateNames.hasHost(context.certificate(), clientHost.orElseThrow());
    }
}
