/**
 * {@code kvctl cert}: a certificate authority for development and tests. It never contacts a
 * cluster. No other package may use Bouncy Castle. Start reading at {@link
 * io.quorate.cli.cert.CertificateAuthority}.
 */
package io.quorate.cli.cert;
