/**
 * Conventions that client and server share besides the protocol's messages: which addresses are
 * valid, how durations are written, which headers a call can have, the commit of the build, the
 * frame of a backup, files with a secret, and the files and failures of TLS. This package knows
 * neither the client nor the server. Start reading at {@link io.quorate.wire.Address}.
 */
package io.quorate.wire;
