package io.quorate.deploy.chaos;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A cluster of its own for one round, all of whose members are ready when it is handed out. */
interface ChaosTarget extends AutoCloseable {

    /** Makes a cluster for a round, of so many members. */
    @FunctionalInterface
    interface Factory {

        /**
         * @param name distinct for each round of a test
         */
        ChaosTarget create(String name, int members);
    }

    /** The ports of a member that has an address to itself. */
    int CLIENTS = 7101;

    int PEERS = 7201;
    int HTTP = 7301;

    /** These processes live for seconds, so the optimizing compiler would not pay off. */
    Map<String, String> FAST_START_OPTIONS =
            Map.of("KVD_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:CompilerThreadPriority=0");

    /** Its members; always the same. */
    List<ChaosMember> members();

    /** The fault types that this target supports. */
    Set<FaultType> faultTypes();

    /** The clients' addresses of all members. */
    default List<String> addresses() {
        return members().stream().map(ChaosMember::clientAddress).collect(Collectors.toList());
    }

    /** Ends all that it has started. */
    @Override
    void close();
}
