package io.quorate.spring;

import io.quorate.client.KvClient;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

import java.util.ArrayList;
import java.util.List;

/** Up while each of the application's clients gets the answer to a linearizable read. */
final class QuorateHealthIndicator extends AbstractHealthIndicator {

    private final List<KvClient> clients;

    QuorateHealthIndicator(List<KvClient> clients) {
        super("Quorate's health check failed");
        this.clients = clients;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        List<String> members = new ArrayList<>();
        // This read needs a quorum and valid credentials, but no right on any key.
        for (KvClient client : clients) members.add(client.keyspaces().list().header().node());
        health.up().withDetail("answeredBy", members);
    }
}
