/**
 * {@code kvctl cert}: a certificate authority for development and tests. It asks no cluster, and
 * only this package knows Bouncy Castle. Start reading at {@link
 * io.quorate.cli.cert.CertificateAuthority}.
 */
package io.quorate.cli.cert;
