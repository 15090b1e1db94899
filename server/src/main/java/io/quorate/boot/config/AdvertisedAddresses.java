package io.quorate.boot.config;

import io.quorate.core.engine.Members;
import io.quorate.wire.Address;

import java.util.ArrayList;
import java.util.List;

/** Checks whether other machines can reach the addresses that this node advertises. */
public final class AdvertisedAddresses {

    private AdvertisedAddresses() {}

    /** Warnings for the operator; empty if there are none. */
    public static List<String> warnings(KvdConfig config) {
        List<String> warnings = new ArrayList<>();
        Address client = config.addresses().advertiseClient();
        Address peer = config.advertisePeer();
        if (client.isLoopback() && !peer.isLoopback()) {
            warnings.add(
                    ("CLIENTS ON OTHER MACHINES CANNOT REACH THIS NODE: it tells them to dial %s,"
                                    + " which is their own machine, while its peers dial %s. Set"
                                    + " --client-listen or --advertise-client to an address that"
                                    + " they reach")
                            .formatted(client, peer));
        }
        if (config.isJoining()
                && config.addresses().peerListen().isWildcard()
                && peer.isLoopback()) {
            warnings.add(
                    ("OTHER MACHINES ARE TOLD THE WRONG ADDRESS FOR THIS NODE: it listens on all"
                                    + " interfaces, but tells members to dial %s, which is their"
                                    + " own machine, and clients to dial %s. Set --advertise-peer"
                                    + " (KVD_ADVERTISE_PEER) to this node's address in"
                                    + " 'kvctl member add'")
                            .formatted(peer, client));
        }
        for (Address each : List.of(client, peer)) {
            if (Address.isValid(each.toString())) continue;
            warnings.add(
                    "this node tells others to dial %s, which is no valid address: change it"
                            .formatted(each));
        }
        return warnings;
    }

    /** Warnings about ids in {@code --moved-to} that are not members. */
    public static List<String> unknownMovedMembers(KvdConfig config, Members members) {
        if (members.isEmpty()) return List.of();
        return config.addresses().movedTo().keySet().stream()
                .filter(id -> members.find(id).isEmpty())
                .map(id -> "--moved-to names " + id + ", which is not a member: " + members.ids())
                .toList();
    }
}
