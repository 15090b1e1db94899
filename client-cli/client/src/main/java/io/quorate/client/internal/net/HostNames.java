package io.quorate.client.internal.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Looks host names up. */
public interface HostNames {

    /** All addresses of a name, the best first. */
    List<InetAddress> find(String host) throws UnknownHostException;

    /** Looks a name up bypassing caches, after its known addresses have failed. */
    default List<InetAddress> findAnew(String host) throws UnknownHostException {
        return find(host);
    }
}
