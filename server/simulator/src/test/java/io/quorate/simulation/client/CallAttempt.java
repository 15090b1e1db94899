package io.quorate.simulation.client;

import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.node.SimulatedReplica;
import io.quorate.simulation.world.Situation;

import java.util.function.Consumer;

/**
 * One attempt to send a request to one node, from the connection to the response or the failure.
 *
 * @param <T> the type of the response
 */
public final class CallAttempt<T> implements SimulatedHost.Caller {

    /** Is notified of how the attempt ended. */
    public interface Owner<T> {

        /** The node has answered. */
        void answered(CallAttempt<T> attempt, T reply);

        /** The attempt ended otherwise. */
        void ended(CallAttempt<T> attempt, Input input);
    }

    private final ClientLink link;
    private final ClientRequest<T> question;
    private final Owner<T> owner;
    private Sent sent;
    private boolean isOver;
    private long arrivedNanos;

    public CallAttempt(ClientLink link, ClientRequest<T> question, Owner<T> owner) {
        this.link = link;
        this.question = question;
        this.owner = owner;
        sent = link.isConnected() ? Sent.MAYBE : Sent.NEVER;
    }

    /** Whether the request may have reached the node. */
    public Sent sent() {
        return sent;
    }

    /** Whether the caller no longer waits for this attempt. */
    boolean isOver() {
        return isOver;
    }

    /** How long the request has been at the node. */
    public long waitedNanos() {
        return link.nowNanos() - arrivedNanos;
    }

    public SimulatedHost host() {
        return link.host();
    }

    /** The replica that answers. */
    public SimulatedReplica replica() {
        return link.replica().orElseThrow();
    }

    void hit(Situation situation) {
        link.hit(situation);
    }

    public void begin() {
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
        if (isOver) link.hit(Situation.LATE_REQUEST_ARRIVED);
        arrivedNanos = link.nowNanos();
        boolean isTaken = host().request(link.group(), this, () -> question.request(this));
        if (!isTaken) connectionClosed();
    }

    /** The node answers. */
    public void reply(T reply) {
        sendToClient(attempt -> attempt.succeed(reply));
    }

    /** The node says that it does not. */
    public void refuse(Input refusal) {
        sendToClient(attempt -> attempt.end(refusal));
    }

    private void sendToClient(Consumer<CallAttempt<T>> what) {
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
    public void abandon() {
        if (isOver) return;
        host().forget(this);
        end(new Input.Broken(sent, "given up by the caller"));
    }
}
