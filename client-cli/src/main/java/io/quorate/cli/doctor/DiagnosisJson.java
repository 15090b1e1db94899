package io.quorate.cli.doctor;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;

/** Writes a diagnosis as JSON. */
record DiagnosisJson(Json json, ActionFormatter actions) {

    void write(Diagnosis diagnosis) {
        ClusterView cluster = diagnosis.cluster();
        json.field("healthy", diagnosis.isHealthy())
                .objects("members", cluster.nodes(), node -> write(cluster, node))
                .objects("findings", diagnosis.findings(), this::write);
        Restores.choose(cluster)
                .ifPresent(backup ->
                        json.object("backup")
                                .field("name", backup.name())
                                .field("time", backup.time().toString())
                                .end());
    }

    private void write(ClusterView cluster, Node node) {
        json.field("id", node.id())
                .field("state", Text.lowerCase(node.state()))
                .field("voter", node.isVoter())
                .field("site", cluster.siteOf(node))
                .field("address", node.address())
                .field("version", node.facts().getStatus().getVersion());
    }

    private void write(Finding finding) {
        json.field("kind", Text.lowerCase(finding.kind()))
                .field("severity", finding.isFault() ? "fault" : "warning")
                .field("cause", finding.cause())
                .field("cost", finding.cost())
                .field("members", finding.members())
                .field("keyspaces", finding.keyspaces())
                .objects("steps", finding.steps(), this::write);
    }

    private void write(Step step) {
        json.field("kind", Text.lowerCase(step.kind()))
                .field("summary", step.summary())
                .objects("losses", step.losses(), this::write)
                .field("torn", step.torn())
                .objects("actions", step.actions(), action -> actions.fields(json, action));
    }

    private void write(Loss loss) {
        json.field("keyspace", loss.keyspace()).field("extent", Text.lowerCase(loss.extent()));
        if (loss.extent() == Loss.Extent.KNOWN) json.field("changes", loss.changes());
    }
}
