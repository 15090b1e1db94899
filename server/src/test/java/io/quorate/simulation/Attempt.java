package io.quorate.simulation;

import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;

import java.util.function.Consumer;

/**
 * One attempt to send a request to one node, from the connection to the response or the failure.
 *
 * @param <T> the type of the response
 */
final class Attempt<T> implements SimulatedHost.Caller {

    /** Is notified of how the attempt ended. */
    interface Owner<T> {

        /** The node has answered. */
        void answered(Attempt<T> attempt, T reply);

        /** The attempt ended otherwise. */
        void ended(Attempt<T> attempt, Input input);
    }

    private final ClientLink link;
    private final Question<T> question;
    private final Owner<T> owner;
    private Sent sent;
    private boolean isOver;
    private long arrivedNanos;

    Attempt(ClientLink link, Question<T> question, Owner<T> owner) {
        this.link = link;
        this.question = question;
        this.owner = owner;
        sent = link.isConnected() ? Sent.MAYBE : Sent.NEVER;
    }

    /** Whether the request may have reached the node. */
    Sent sent() {
        return sent;
    }

    /** How long the request has been at the node. */
    long waitedNanos() {
        return link.nowNanos() - arrivedNanos;
    }

    SimulatedHost host() {
        return link.host();
    }

    /** The replica that answers. */
    SimulatedReplica replica() {
        return link.replica().orElseThrow();
    }

    void saw(Situation situation) {
        link.saw(situation);
    }

    void begin() {
        if (sent == Sent.MAYBE) link.toNode(this::arrive, this::connectionClosed);
        else link.connect(this::connected, this::refused);
    }

    private void connected() {
        if (isOver) return;
        sent = Sent.MAYBE;
        link.toNode(this::arrive, this::connectionClosed);
    }

    private void refused() {
        end(new Input.Broken(Sent.NEVER, "connection refused"));
    }

    private void arrive() {
        if (isOver) link.saw(Situation.LATE_REQUEST_ARRIVED);
        arrivedNanos = link.nowNanos();
        boolean isTaken = host().request(link.group(), this, () -> question.request(this));
        if (!isTaken) connectionClosed();
    }

    /** The node answers. */
    void reply(T reply) {
        back(attempt -> attempt.succeed(reply));
    }

    /** The node says that it does not. */
    void refuse(Input refusal) {
        back(attempt -> attempt.end(refusal));
    }

    private void back(Consumer<Attempt<T>> what) {
        host().forget(this);
        link.toClient(() -> what.accept(this), this::connectionClosed);
    }

    private void succeed(T reply) {
        if (isOver) return;
        isOver = true;
        owner.answered(this, reply);
    }

    private void end(Input input) {
        if (isOver) return;
        isOver = true;
        owner.ended(this, input);
    }

    @Override
    public void connectionClosed() {
        link.closed();
        if (isOver) return;
        link.inAMoment(() -> end(new Input.Broken(sent, "connection reset")));
    }

    /** The caller waits no more; the node may still take what was sent. */
    void abandon() {
        if (isOver) return;
        host().forget(this);
        end(new Input.Broken(sent, "given up by the caller"));
    }
}
