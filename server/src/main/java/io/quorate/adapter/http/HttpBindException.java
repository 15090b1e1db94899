package io.quorate.adapter.http;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The server cannot listen on the HTTP address, because it is in use, privileged or not an address
 * of this machine.
 */
public final class HttpBindException extends IOException {

    private static final long serialVersionUID = 1L;

    HttpBindException(InetSocketAddress address, Throwable cause) {
        super(
                "cannot listen for HTTP on "
                        + address.getHostString()
                        + ":"
                        + address.getPort()
                        + ": "
                        + cause.getMessage(),
                cause);
    }
}
